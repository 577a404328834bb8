import type { Keyspace, RunsCut } from '@kiwi/keyspace';
import { revision } from '@kiwi/keyspace';
import { MemoryRuns, onDisk } from '@kiwi/keyspace/testing';
import { MemoryCluster } from './memory-cluster.ts';
import type { MemoryNode } from './memory-cluster.ts';

/** The runs of one member. Reads that do not block take virtual time, and can be held. */
export class SlowRuns {
  readMs = 1;
  isHeld = false;
  readonly #runs = new MemoryRuns();
  readonly #keyspace: Keyspace;
  readonly #cluster: MemoryCluster;

  constructor(cluster: MemoryCluster, keyspace: Keyspace) {
    this.#cluster = cluster;
    this.#keyspace = keyspace;
  }

  get blockingReads(): number {
    return this.#keyspace.disk?.records.statistics.blockingReads ?? 0;
  }

  set isQuick(isQuick: boolean) {
    this.#runs.isQuick = isQuick;
  }

  get reads(): number {
    return this.#keyspace.disk?.records.statistics.reads ?? 0;
  }

  async write(cut: RunsCut): Promise<void> {
    await this.#runs.write(cut);
    const { pages } = this.#runs;
    pages.read = async (page, offset, target) => {
      await this.#cluster.sleep(this.readMs);
      await this.#cluster.until(() => !this.isHeld);
      pages.readSync(page, offset, target);
    };
  }

  /** Writes a checkpoint and opens it, so that nothing is in memory. */
  async chill(): Promise<void> {
    await this.write(this.#keyspace.beginRunsCut() as RunsCut);
    this.#runs.loadInto(this.#keyspace);
  }
}

/** A cluster whose members keep their data on disk. */
export class DiskCluster {
  readonly cluster: MemoryCluster;
  readonly leader: MemoryNode;
  readonly followers: readonly MemoryNode[];
  readonly #runs: Map<MemoryNode, SlowRuns>;

  private constructor(cluster: MemoryCluster, leader: MemoryNode) {
    this.cluster = cluster;
    this.leader = leader;
    this.followers = cluster.nodes.filter((node) => node !== leader);
    this.#runs = new Map(cluster.nodes.map((one) => [one, new SlowRuns(cluster, one.keyspace)]));
  }

  static async start(...given: Parameters<typeof MemoryCluster.start>): Promise<DiskCluster> {
    const cluster = await MemoryCluster.start(...given);
    const { nodes } = cluster;
    await cluster.until(() => nodes.every(({ keyspace }) => keyspace.revision >= revision.third));
    for (const { keyspace } of nodes) keyspace.diskSettings = onDisk(2 << 20);
    await cluster.until(() => nodes.every(({ keyspace }) => keyspace.disk !== null));
    return new DiskCluster(cluster, await cluster.leader());
  }

  stop(): Promise<void> {
    for (const runs of this.#runs.values()) runs.isHeld = false;
    return this.cluster.stop();
  }

  runsOf(node: MemoryNode): SlowRuns {
    return this.#runs.get(node) as SlowRuns;
  }

  /** Runs the commands, and leaves their keys only on the disks. */
  async store(commands: readonly (readonly string[])[]): Promise<void> {
    const client = this.cluster.client(this.leader);
    for (const args of commands) client.submit(...args);
    await client.answers();
    await this.applied();
    for (const runs of this.#runs.values()) await runs.chill();
  }

  /** Waits until all members have applied what the leader has. */
  applied(): Promise<void> {
    const { appliedIndex } = this.leader.raft.status;
    const { nodes } = this.cluster;
    return this.cluster.until(() => nodes.every((n) => n.raft.status.appliedIndex >= appliedIndex));
  }
}
