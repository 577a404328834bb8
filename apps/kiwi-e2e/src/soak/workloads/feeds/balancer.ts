import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import type { AddressInfo } from 'node:net';
import { pipeline } from 'node:stream';
import type { KiwiProcess } from '@kiwi/test-cluster';

/** A load balancer for one client. It sends each connection to the next node that runs. */
export class Balancer {
  connections = 0;
  readonly #server = createServer({ noDelay: true });

  /** @param first the index of the node for the first connection */
  constructor(nodes: readonly KiwiProcess[], first: number) {
    let at = first;
    this.#server.on('connection', (client) => {
      const turn = nodes.map((_, i) => nodes[(at + i) % nodes.length] as KiwiProcess);
      const node = turn.find(({ running }) => running) ?? (turn[0] as KiwiProcess);
      at = nodes.indexOf(node) + 1;
      const port = node.ports[(first + this.connections++) % node.ports.length] as number;
      const server = connect({ host: '127.0.0.1', port, noDelay: true });
      pipeline(client, server, client, () => void [client.destroy(), server.destroy()]);
    });
  }

  /** Resolves with its port. */
  async listen(signal: AbortSignal): Promise<number> {
    await once(this.#server.listen({ host: '127.0.0.1', port: 0, signal }), 'listening');
    return (this.#server.address() as AddressInfo).port;
  }
}
