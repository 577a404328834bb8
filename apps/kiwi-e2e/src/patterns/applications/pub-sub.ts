import { sleep } from '@kiwi/test-cluster';
import type { Clients } from '../driver/clients.ts';
import { exactly } from '../driver/pattern.ts';
import type { Pattern } from '../driver/pattern.ts';
import { countOf } from '../driver/pool.ts';

const subscribers = 3;
const connectionsEach = 5;
const pauseMs = 50;
const deliveryMs = 20_000;

/** A publisher's number, and the number of its message. */
type Message = `${number}:${number}`;

/** Publishers, and subscribers that come and go meanwhile. */
class Channel {
  missed = 0;
  disordered = 0;
  finishedConnections = 0;
  readonly #clients: Clients;
  readonly #name: string;
  #sent = 0;
  readonly #acknowledged: { readonly number: number; readonly message: Message }[] = [];

  constructor(clients: Clients) {
    this.#clients = clients;
    this.#name = clients.key('news');
  }

  async publish(until: AbortSignal): Promise<void> {
    const pool = (await this.#clients.ioredis()).map((redis, id) => ({ redis, id }));
    while (!until.aborted) {
      await pool.run(this.#clients.load.requests / 10, async ({ redis, id }) => {
        const number = this.#sent++;
        const message: Message = `${id}:${number}`;
        await redis.publish(this.#name, message);
        this.#acknowledged.push({ number, message });
      });
      await sleep(pauseMs);
    }
  }

  /** Subscribes on a new connection, and breaks it once it is owed nothing from a full burst. */
  async listen(): Promise<void> {
    const redis = await this.#clients.connect({ retryStrategy: () => null });
    const received = new Set<string>();
    const latest = new Map<number, number>();
    redis.on('message', (_, message) => {
      const [publisher, number] = message.split(':').map(Number) as [number, number];
      if (number <= (latest.get(publisher) ?? -1)) this.disordered++;
      latest.set(publisher, number);
      received.add(message);
    });
    await redis.subscribe(this.#name);
    // A subscriber that loses its connection knows it, and is owed nothing.
    const isClosed = (): boolean => redis.status === 'end';

    const firstOwed = this.#sent;
    while (this.#acknowledged.length < firstOwed + this.#clients.load.requests / 10) {
      if (isClosed()) return;
      await sleep(pauseMs);
    }
    const owed = this.#acknowledged.filter(({ number }) => number >= firstOwed);
    const missing = (): number => countOf(owed, ({ message }) => !received.has(message));
    for (let waitedMs = 0; missing() > 0 && waitedMs < deliveryMs; waitedMs += pauseMs) {
      if (isClosed()) return;
      await sleep(pauseMs);
    }
    this.missed += missing();
    this.finishedConnections++;
    redis.disconnect();
  }
}

/** While it is connected, a subscriber gets each message once, in the order of its publisher. */
export const pubSub: Pattern = async (clients) => {
  const channel = new Channel(clients);
  const end = new AbortController();
  const subscribe = async (): Promise<void> => {
    for (let i = 0; i < connectionsEach; i++) await channel.listen();
  };
  const listening = Promise.all(Array.from({ length: subscribers }, subscribe));
  await Promise.all([channel.publish(end.signal), listening.finally(() => end.abort())]);
  return [
    exactly('messages missed', channel.missed, 0),
    exactly('repeated or out of order', channel.disordered, 0),
    exactly('subscriptions kept', channel.finishedConnections, subscribers * connectionsEach),
  ];
};
