import type { NodeId } from '../../core/types.ts';
import { MemoryLogStorage } from '../../memory/memory-log-storage.ts';
import type { NodeOptions } from '../raft-node-options.ts';
import type { RaftNode } from '../raft-node.ts';
import { TestCluster } from './test-cluster.ts';

export interface Directory {
  readonly id: number;
  readonly storage: MemoryLogStorage;
}

/** The members a, b and c, whose directories a spec can empty, copy and bring back. */
export class DirectoryCluster extends TestCluster {
  /** The directory in which each member runs, or has run last. */
  readonly directories = new Map<NodeId, Directory>();
  /** The options of the nodes that start from now on. */
  common: Partial<NodeOptions> = {};
  #lastId = 0;

  emptyDirectory(): Directory {
    return { id: ++this.#lastId, storage: new MemoryLogStorage() };
  }

  async startIn(id: NodeId, directory = this.directories.get(id) ?? this.emptyDirectory()) {
    this.directories.set(id, directory);
    const ownDirectory = { id: directory.id };
    const options = { storage: directory.storage, ownDirectory, ...this.common };
    return (await this.startNode(id, options)).node;
  }

  async startAll(ids: string): Promise<void> {
    for (const id of ids) await this.startIn(id);
  }

  async stopAll(ids: string): Promise<void> {
    for (const id of ids) await this.stopNode(id);
  }

  /** @throws unless the leader of the other nodes commits it */
  async write(text: string, except: readonly NodeId[] = []): Promise<void> {
    const { node } = await this.leader(except);
    const outcome = await this.wait(node.propose(new TextEncoder().encode(text)));
    if (outcome.type !== 'committed') throw new Error(`the write has ended as ${outcome.type}`);
  }

  async pass(ms: number): Promise<void> {
    await this.clock.reaches(() => false, ms);
  }

  get leaders(): RaftNode[] {
    return this.running.map(({ node }) => node).filter(({ role }) => role === 'leader');
  }

  /** Waits until all three vote with their present directories, and have applied these texts. */
  whole(...texts: string[]): Promise<void> {
    return this.clock.until(() =>
      this.running.every(({ node: { membership }, applied }) => {
        const recorded = (membership.directories?.records ?? []).filter(
          (one) => this.directories.get(one.member)?.id === one.directory,
        );
        const voters = membership.members.filter(({ role }) => role === 'voter');
        const isSettled = voters.length === 3 && membership.outgoing.length === 0;
        return isSettled && recorded.length === 3 && applied.join() === texts.join();
      }),
    );
  }

  /** A copy of the log of a member that has compacted nothing. */
  async copyOf(member: NodeId): Promise<Directory> {
    const { id, storage } = this.directories.get(member) as Directory;
    const isRunning = this.running.some(({ node }) => node.status.id === member);
    if (isRunning) await storage.close();
    const { hardState, lastIndex } = await storage.open();
    const entries = await storage.read(1, lastIndex, Infinity);
    if (!isRunning) await storage.close();
    const copy = new MemoryLogStorage();
    await copy.open();
    await copy.write({ hardState, reset: null, truncateFrom: null, entries });
    await copy.close();
    return { id, storage: copy };
  }
}
