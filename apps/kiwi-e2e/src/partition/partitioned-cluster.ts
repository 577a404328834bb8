import { mkdtemp } from 'node:fs/promises';
import { createConnection, createServer } from 'node:net';
import type { Server, Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts, KiwiCluster, KiwiProcess, waitUntil } from '@kiwi/test-cluster';

const recordedBytesMax = 1024 * 1024;

/**
 * A proxy between a node and a peer that it dials. A node sends its messages to a peer over the
 * connections that it dialed. So a proxy that drops the data of the dialing side creates a link
 * that works in one direction only.
 */
class LinkProxy {
  readonly port: number;
  /** What the dialing side has sent, for each connection. */
  readonly sent: Buffer[][] = [];
  readonly #targetPort: number;
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();
  #swallows = false;

  private constructor(port: number, targetPort: number) {
    this.port = port;
    this.#targetPort = targetPort;
    this.#server = createServer((dialer) => this.#connect(dialer));
  }

  static async start(port: number, targetPort: number): Promise<LinkProxy> {
    const proxy = new LinkProxy(port, targetPort);
    await new Promise<void>((resolve, reject) => {
      proxy.#server.once('error', reject);
      proxy.#server.listen(port, '127.0.0.1', resolve);
    });
    return proxy;
  }

  /**
   * Drops all further data of the dialing side. Neither side is notified, and new connections still
   * succeed.
   */
  swallow(): void {
    this.#swallows = true;
  }

  /**
   * Repairs the link. Its connections have lost data, so they are closed and must be established
   * again.
   */
  heal(): void {
    if (!this.#swallows) return;
    this.#swallows = false;
    for (const socket of this.#sockets) socket.destroy();
  }

  async close(): Promise<void> {
    const closed = new Promise((resolve) => this.#server.close(resolve));
    for (const socket of this.#sockets) socket.destroy();
    await closed;
  }

  #connect(dialer: Socket): void {
    const target = createConnection(this.#targetPort, '127.0.0.1');
    this.#pair(dialer, target);
    this.#pair(target, dialer);
    const sent: Buffer[] = [];
    this.sent.push(sent);
    dialer.on('data', (bytes) => {
      if (dialer.bytesRead <= recordedBytesMax) sent.push(bytes);
      if (!this.#swallows) target.write(bytes);
    });
    target.on('data', (bytes) => dialer.write(bytes));
  }

  #pair(one: Socket, other: Socket): void {
    this.#sockets.add(one);
    one.setNoDelay(true);
    one.on('error', () => undefined);
    one.on('close', () => {
      this.#sockets.delete(one);
      other.destroy();
    });
  }
}

interface Link {
  readonly from: number;
  readonly to: number;
  readonly proxy: LinkProxy;
}

/**
 * Nodes in their own processes whose links can fail, each direction separately. Nodes are numbered
 * from 1, like their ids.
 */
export class PartitionedCluster {
  readonly #cluster: KiwiCluster;
  readonly #links: readonly Link[];

  private constructor(cluster: KiwiCluster, links: readonly Link[]) {
    this.#cluster = cluster;
    this.#links = links;
  }

  static async start(count: number, flags: readonly string[] = []): Promise<PartitionedCluster> {
    const directory = await mkdtemp(join(tmpdir(), 'kiwi-e2e-'));
    const ports = await freePorts(count * count);
    const ids = Array.from({ length: count }, (_, i) => i + 1);
    const own = (id: number): number => ports[id - 1] ?? 0;
    const links: Link[] = [];
    let next = count;
    for (const from of ids) {
      for (const to of ids) {
        if (from === to) continue;
        links.push({ from, to, proxy: await LinkProxy.start(ports[next++] ?? 0, own(to)) });
      }
    }
    const nodes = ids.map((id) => {
      const portOf = (to: number): number =>
        links.find((link) => link.from === id && link.to === to)?.proxy.port ?? own(id);
      return new KiwiProcess(own(id), [
        `--port=${own(id)}`,
        '--binding=127.0.0.1',
        `--cluster-data-dir=${directory}`,
        '--cluster-enabled=true',
        `--cluster-node-id=${id}`,
        // Each node has its own address for the same peer: that of its link to it.
        `--cluster-members=${ids.map((to) => `${to}:127.0.0.1:${portOf(to)}`).join(',')}`,
        ...flags,
      ]);
    });
    const cluster = new PartitionedCluster(new KiwiCluster(nodes, directory), links);
    try {
      await cluster.#cluster.launch();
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
  leader(): Promise<number> {
    return waitUntil('the nodes agree on a leader', async () => {
      const statuses = await Promise.all(this.#cluster.nodes.map((node) => node.status()));
      const ids = new Set(statuses.map((status) => status.leader_id));
      const [id] = ids;
      return ids.size === 1 && typeof id === 'number' ? id : null;
    });
  }

  /** The first bytes that this node has sent on each connection that it has dialed. */
  sentBy(id: number): Buffer[] {
    const links = this.#links.filter(({ from }) => from === id);
    return links.flatMap(({ proxy }) => proxy.sent.map((chunks) => Buffer.concat(chunks)));
  }

  /** Drops everything that this node sends. */
  mute(id: number): void {
    for (const { from, proxy } of this.#links) if (from === id) proxy.swallow();
  }

  /** Drops everything that is sent to this node. */
  deafen(id: number): void {
    for (const { to, proxy } of this.#links) if (to === id) proxy.swallow();
  }

  /** Drops everything between these two nodes. */
  cut(one: number, other: number): void {
    const ends = [one, other];
    for (const { from, to, proxy } of this.#links) {
      if (ends.includes(from) && ends.includes(to)) proxy.swallow();
    }
  }

  heal(): void {
    for (const { proxy } of this.#links) proxy.heal();
  }

  async destroy(): Promise<void> {
    await this.#cluster.destroy();
    await Promise.all(this.#links.map(({ proxy }) => proxy.close()));
  }
}
