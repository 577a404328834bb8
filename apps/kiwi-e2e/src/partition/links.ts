import { once } from 'node:events';
import { createConnection, createServer } from 'node:net';
import type { AddressInfo, Socket } from 'node:net';
import { fileURLToPath } from 'node:url';
import type { KiwiProcess } from '@kiwi/test-cluster';

const preload = fileURLToPath(new URL('../../src/partition/reroute.cjs', import.meta.url));

/** The connections that one node dials to one port of another. */
interface Link {
  readonly from: number;
  readonly to: number;
  readonly sockets: Set<Socket>;
  state: 'open' | 'dropping' | 'holding';
}

/** Proxies between nodes, which can fail without notice to either side. Nodes go by their ids. */
export class Links {
  /** Sees each connection that a node dials. */
  onDial: (from: number, socket: Socket) => void = () => undefined;
  /** How long the bytes of a link travel in each direction. */
  delayMsOf: (from: number, to: number) => number = () => 0;
  readonly #links: Link[] = [];
  readonly #servers: { close(): unknown }[] = [];

  /** Returns the port that `from` must dial in place of `targetPort`. */
  async add(from: number, to: number, targetPort: number): Promise<number> {
    const link: Link = { from, to, sockets: new Set(), state: 'open' };
    const server = createServer((dialer) => {
      const target = createConnection(targetPort, '127.0.0.1');
      this.onDial(from, dialer);
      pair(link, dialer, target);
      pair(link, target, dialer);
      const delayMs = this.delayMsOf(from, to);
      const later = (pass: () => unknown) => (delayMs === 0 ? pass() : setTimeout(pass, delayMs));
      dialer.on('data', (bytes) => later(() => link.state === 'dropping' || target.write(bytes)));
      target.on('data', (bytes) => later(() => dialer.write(bytes)));
    });
    this.#links.push(link);
    this.#servers.push(server);
    await once(server.listen(0, '127.0.0.1'), 'listening');
    return (server.address() as AddressInfo).port;
  }

  /**
   * Puts proxies between all processes of machines that have not started yet. Shards spread their
   * addresses by gossip, so no setting could give each machine its own address for a peer.
   * @param isWanted tells by their ids whether two machines need a proxy
   */
  async reroute(
    machines: readonly KiwiProcess[],
    isWanted = (from: number, to: number) => from !== to,
  ): Promise<void> {
    for (const [from, machine] of machines.entries()) {
      const routes: Record<number, number> = {};
      for (const [to, { ports }] of machines.entries()) {
        if (isWanted(from + 1, to + 1))
          for (const port of ports) routes[port] = await this.add(from + 1, to + 1, port);
      }
      machine.variables = {
        NODE_OPTIONS: `${process.env['TEST_NODE_OPTIONS'] ?? ''} --require=${JSON.stringify(preload)}`,
        TEST_ROUTES: JSON.stringify(routes),
      };
    }
  }

  /** Drops one direction: a node sends its Raft messages over the connections that it dialed. */
  drop(matches: (from: number, to: number) => boolean): void {
    for (const link of this.#links) if (matches(link.from, link.to)) link.state = 'dropping';
  }

  /** Holds back everything from and to a node, as TCP does while packets are lost. */
  isolate(id: number): void {
    for (const link of this.#links.filter(({ from, to }) => from === id || to === id)) {
      link.state = 'holding';
      for (const socket of link.sockets) socket.cork();
    }
  }

  /** Closes the connections of the failed links, unless what they hold is to arrive late. */
  heal({ deliversLate = false } = {}): void {
    for (const link of this.#links.filter(({ state }) => state !== 'open')) {
      for (const socket of link.sockets) {
        if (deliversLate && link.state === 'holding') socket.uncork();
        else socket.destroy();
      }
      link.state = 'open';
    }
  }

  close(): void {
    for (const server of this.#servers) server.close();
    for (const { sockets } of this.#links) for (const socket of sockets) socket.destroy();
  }
}

function pair(link: Link, one: Socket, other: Socket): void {
  link.sockets.add(one);
  if (link.state === 'holding') one.cork();
  one.setNoDelay(true).on('error', () => undefined);
  // Ending a socket would flush what it holds.
  one.on('end', () => link.state === 'holding' && one.destroy());
  one.on('close', () => {
    link.sockets.delete(one);
    other.destroy();
  });
}
