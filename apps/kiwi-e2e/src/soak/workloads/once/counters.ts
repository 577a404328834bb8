import { sleep } from '@kiwi/test-cluster';
import { Redis } from 'ioredis';

const counterCount = 300;
const patienceMs = 120_000;

interface Counter {
  readonly key: string;
  sent: number;
  /** The increments that got an error, and may have run. */
  failed: number;
  wrongReplies: number;
}

/** Clients with the default options of ioredis. Each counter has one increment in flight. */
export class Counters {
  answered = 0;
  readonly #usesOnce: boolean;
  readonly #port: number;
  readonly #counters: readonly Counter[];

  constructor(port: number, usesOnce: boolean) {
    this.#port = port;
    this.#usesOnce = usesOnce;
    this.#counters = Array.from({ length: counterCount }, (_, i) => {
      return { key: `${usesOnce ? 'once' : 'plain'}:${i}`, sent: 0, failed: 0, wrongReplies: 0 };
    });
  }

  /** Sends increments over new connections, which the load balancer spreads over all nodes. */
  async add(count: number): Promise<void> {
    const clients = Array.from({ length: 6 }, () => this.#connect());
    let left = count;
    const work = async (counter: Counter, i: number) => {
      while (left-- > 0) await this.#increment(clients[i % clients.length] as Redis, counter);
    };
    await Promise.all(this.#counters.map(work));
    for (const client of clients) client.disconnect();
  }

  /** Compares the counters with what was sent. */
  async totals() {
    const client = this.#connect();
    const totals = { sent: 0, failed: 0, counted: 0, twice: 0, lost: 0, wrongReplies: 0 };
    for (const { key, sent, failed, wrongReplies } of this.#counters) {
      const counted = Number(await client.get(key));
      totals.sent += sent;
      totals.failed += failed;
      totals.counted += counted;
      totals.twice += Math.max(0, counted - sent);
      totals.lost += Math.max(0, sent - failed - counted);
      totals.wrongReplies += wrongReplies;
    }
    client.disconnect();
    return totals;
  }

  #connect(): Redis {
    return new Redis(this.#port, '127.0.0.1').on('error', () => undefined);
  }

  /** Only with a token can an application repeat an increment that got an error. */
  async #increment(client: Redis, counter: Counter): Promise<void> {
    const { key } = counter;
    const number = ++counter.sent;
    const send = () =>
      this.#usesOnce ? client.call('ONCE', `${key}/${number}`, 'INCR', key) : client.incr(key);
    const endMs = Date.now() + (this.#usesOnce ? patienceMs : 0);
    let reply = await send().catch(() => null);
    while (reply === null && Date.now() < endMs)
      reply = await sleep(100)
        .then(send)
        .catch(() => null);
    if (reply === null) counter.failed++;
    else if (reply !== number) counter.wrongReplies++;
    this.answered++;
  }
}
