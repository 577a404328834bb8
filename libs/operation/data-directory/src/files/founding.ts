import { open, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { RaftNode } from '@kiwi/raft-core';
import { ClusterError } from '@kiwi/admin-api';

const fileName = 'founded';
/** Time for the reply to the request before the connections close. */
const answerMs = 50;

/**
 * Records whether a node that started without members has created its own cluster. The record is a
 * file next to the log. It takes effect when the node is assembled again.
 */
export class Founding {
  /** Resolves when the node must be stopped and assembled again. */
  readonly requested: Promise<void>;
  readonly isFounder: boolean;
  readonly #path: string;
  #request: () => void = () => undefined;

  private constructor(path: string, isFounder: boolean) {
    this.#path = path;
    this.isFounder = isFounder;
    this.requested = new Promise((resolve) => (this.#request = resolve));
  }

  static async open(dataDirectory: string): Promise<Founding> {
    const path = join(dataDirectory, fileName);
    const isFounder = await readFile(path).then(
      () => true,
      (error: NodeJS.ErrnoException) => {
        if (error.code === 'ENOENT') return false;
        throw error;
      },
    );
    return new Founding(path, isFounder);
  }

  /**
   * Makes the node the first member of a new cluster. @throws ClusterError when it already knows a
   * cluster
   */
  async found(raft: RaftNode): Promise<void> {
    const { membership, lastIndex, id } = raft.status;
    if (membership.members.length > 0 || lastIndex > 0) {
      throw new ClusterError('already_member', `node ${id} is in a cluster already`);
    }
    const file = await open(this.#path, 'w');
    try {
      await file.writeFile(`node ${id} founded its cluster\n`);
      await file.sync();
    } finally {
      await file.close();
    }
    void pause(answerMs).then(this.#request);
  }
}
