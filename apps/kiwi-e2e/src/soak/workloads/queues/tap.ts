import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import type { AddressInfo, Socket } from 'node:net';
import { jobsIn } from './queue-kind.ts';

/** The requests of a connection since its last reply, and the replies to them so far. */
interface Exchange {
  request: string;
  reply: string;
  sentAt: number;
}

export interface TapOptions {
  /** The port of the node. */
  readonly target: number;
  /** Matches the requests of interest. */
  readonly watched: RegExp;
  /** Hears of each job in such a request, just before the node gets it. */
  readonly onSent?: (job: string) => void;
  /** Hears of each job in the reply to such a request. */
  readonly onReceived?: (job: string) => void;
}

/**
 * Passes the connections of one client to its node, and sees which jobs go by. That tells a job
 * that Kiwi never handed out from one that a library dropped, without changing the library. It
 * also puts pushes, deliveries and kills into one order, because one thread sees them all.
 */
export class Tap {
  /** When the client has last sent a watched request. */
  watchedAt = performance.now();
  readonly #options: TapOptions;
  readonly #server = createServer({ noDelay: true }, (client) => this.#pass(client));
  readonly #exchanges = new Map<Socket, Exchange>();

  private constructor(options: TapOptions) {
    this.#options = options;
  }

  static async open(options: TapOptions): Promise<Tap> {
    const tap = new Tap(options);
    await once(tap.#server.listen(0, '127.0.0.1'), 'listening');
    return tap;
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port;
  }

  /** The number of connections that await the reply to a watched request. */
  get unanswered(): number {
    return [...this.#exchanges.values()].filter(
      ({ request, reply }) => reply === '' && this.#options.watched.test(request),
    ).length;
  }

  /** The requests of any kind that have had no reply for this long. */
  overdue(ms: number): string[] {
    return [...this.#exchanges.values()]
      .filter(({ request, reply }) => request !== '' && reply === '')
      .filter(({ sentAt }) => performance.now() - sentAt > ms)
      .map(({ request }) => request);
  }

  close(): void {
    this.#server.close();
    for (const client of this.#exchanges.keys()) client.destroy();
  }

  #pass(client: Socket): void {
    const { target, watched, onSent, onReceived } = this.#options;
    const node = connect({ port: target, host: '127.0.0.1', noDelay: true });
    const exchange = { request: '', reply: '', sentAt: 0 };
    this.#exchanges.set(client, exchange);
    client.on('data', (chunk) => {
      if (exchange.reply !== '') exchange.request = exchange.reply = '';
      if (exchange.request === '') exchange.sentAt = performance.now();
      exchange.request += chunk.toString('latin1');
      if (watched.test(exchange.request)) this.watchedAt = performance.now();
      if (watched.test(exchange.request)) jobsIn(exchange.request).forEach((job) => onSent?.(job));
      node.write(chunk);
    });
    node.on('data', (chunk) => {
      // A subscriber receives without end, so only the replies of interest add up.
      const isWatched = watched.test(exchange.request);
      exchange.reply = (isWatched ? exchange.reply : '') + chunk.toString('latin1');
      if (isWatched) jobsIn(exchange.reply).forEach((job) => onReceived?.(job));
      client.write(chunk);
    });
    // 'close' follows every error. The client still gets what its node has sent.
    node.on('error', () => undefined).on('close', () => client.destroySoon());
    client
      .on('error', () => undefined)
      .on('close', () => {
        this.#exchanges.delete(client);
        node.destroy();
      });
  }
}
