import { mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts, KiwiCluster, KiwiProcess, memberFlags } from '@kiwi/test-cluster';
import { Links } from './links.ts';

const recordedBytesMax = 1024 * 1024;

/**
 * Nodes in their own processes whose links can fail, each direction separately. Nodes are numbered
 * from 1, like their ids.
 */
export class PartitionedCluster {
  readonly #cluster: KiwiCluster;
  readonly #links: Links;
  readonly #sent: { from: number; chunks: Buffer[] }[] = [];

  private constructor(cluster: KiwiCluster, links: Links) {
    this.#links = links;
    this.#cluster = cluster;
    this.#links.onDial = (from, socket) => {
      const chunks: Buffer[] = [];
      this.#sent.push({ from, chunks });
      socket.on(
        'data',
        (bytes: Buffer) => socket.bytesRead <= recordedBytesMax && chunks.push(bytes),
      );
    };
  }

  static async start(count: number, flags: readonly string[] = []): Promise<PartitionedCluster> {
    const directory = await mkdtemp(join(tmpdir(), 'kiwi-e2e-'));
    const ports = await freePorts(count);
    const links = new Links();
    const nodes = ports.map(async (own, from) => {
      // Each node has its own address for the same peer: that of its link to it.
      const dialed = ports.map((port, to) =>
        to === from ? port : links.add(from + 1, to + 1, port),
      );
      const member = memberFlags(from + 1, await Promise.all(dialed), directory);
      return new KiwiProcess(own, [`--port=${own}`, '--binding=127.0.0.1', ...member, ...flags]);
    });
    const processes = new KiwiCluster(await Promise.all(nodes), directory);
    const cluster = new PartitionedCluster(processes, links);
    try {
      await processes.launch();
      return cluster;
    } catch (error) {
      await cluster.destroy();
      throw error;
    }
  }

  node(id: number): KiwiProcess {
    return this.#cluster.node(id - 1);
  }

  /** The id of the leader, when all nodes agree on it. */
  async leader(): Promise<number> {
    return this.#cluster.nodes.indexOf(await this.#cluster.leader()) + 1;
  }

  /** The first bytes that this node has sent on each connection that it has dialed. */
  sentBy(id: number): Buffer[] {
    return this.#sent.filter(({ from }) => from === id).map(({ chunks }) => Buffer.concat(chunks));
  }

  /** Drops everything that this node sends. */
  mute(id: number): void {
    this.#links.drop((from) => from === id);
  }

  /** Drops everything that is sent to this node. */
  deafen(id: number): void {
    this.#links.drop((_, to) => to === id);
  }

  /** Drops everything between these two nodes. */
  cut(one: number, other: number): void {
    const ends = [one, other];
    this.#links.drop((from, to) => ends.includes(from) && ends.includes(to));
  }

  heal(): void {
    this.#links.heal();
  }

  async destroy(): Promise<void> {
    await this.#cluster.destroy();
    this.#links.close();
  }
}
