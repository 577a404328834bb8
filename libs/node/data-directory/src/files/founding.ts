import { join } from 'node:path';
import type { RaftNode } from '@kiwi/raft-core';
import { ClusterError } from '@kiwi/admin-api';
import { exists } from '../disk/disk.ts';
import type { DataWorld } from '../disk/disk.ts';
import { dataFiles } from '../layout.ts';

/** Time for the reply to the request before the connections close. */
const answerMs = 50;

/**
 * Records whether a node that started without members has created its own cluster. The record is a
 * file next to the log. It takes effect when the node is assembled again.
 */
export class Founding {
  readonly isFounder: boolean;
  readonly #world: DataWorld;
  readonly #path: string;

  private constructor(world: DataWorld, path: string, isFounder: boolean) {
    this.#world = world;
    this.#path = path;
    this.isFounder = isFounder;
  }

  static async open(dataDirectory: string, world: DataWorld): Promise<Founding> {
    const path = join(dataDirectory, dataFiles.founded);
    return new Founding(world, path, await exists(world.disk, path));
  }

  /**
   * Makes the node the first member of a new cluster.
   * @param onFounded is called when the node must be stopped and assembled again
   * @throws ClusterError when it already knows a cluster
   */
  async found(raft: RaftNode, onFounded: () => void): Promise<void> {
    const { membership, lastIndex, id } = raft.status;
    if (membership.members.length > 0 || lastIndex > 0) {
      throw new ClusterError('already_member', `node ${id} is in a cluster already`);
    }
    await this.#world.disk.replaceFile(this.#path, `node ${id} founded its cluster\n`);
    this.#world.clock.schedule(answerMs, onFounded);
  }
}
