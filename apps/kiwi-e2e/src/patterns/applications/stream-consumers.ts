import { sleep } from '@kiwi/test-cluster';
import type { Redis } from 'ioredis';
import { exactly } from '../driver/pattern.ts';
import type { Pattern } from '../driver/pattern.ts';
import { longestMs, timed } from '../driver/timing.ts';
import type { Span } from '../driver/timing.ts';

const group = 'workers';
const idleMs = 300;

type Entry = [id: string, fields: [name: string, value: string]];

/** A consumer group, and what its consumers have seen. */
class Consumers {
  readonly processed = new Set<string>();
  acknowledged = 0;
  earlyClaims = 0;
  readonly #key: string;
  readonly #deliveries = new Map<string, Span>();

  constructor(key: string) {
    this.#key = key;
  }

  /** Reads one new entry. A consumer that `dies` neither processes nor acknowledges it. */
  async read(redis: Redis, consumer: string, dies: boolean): Promise<void> {
    const read = await timed(() =>
      redis.xreadgroup('GROUP', group, consumer, 'COUNT', 1, 'STREAMS', this.#key, '>'),
    );
    const entries = (read.reply as [string, Entry[]][] | null)?.[0]?.[1] ?? [];
    this.#noteDelivery(entries, read);
    if (!dies) await this.#process(redis, entries);
  }

  async claim(redis: Redis, consumer: string): Promise<void> {
    const claim = await timed(() => redis.xautoclaim(this.#key, group, consumer, idleMs, '0'));
    const [, entries] = claim.reply as [string, Entry[]];
    this.#noteDelivery(entries, claim);
    await this.#process(redis, entries);
  }

  /** Trims what the group no longer needs. Returns the number of pending entries. */
  async trim(redis: Redis): Promise<number> {
    const [info] = (await redis.xinfo('GROUPS', this.#key)) as [string[]];
    const lastDelivered = info[info.indexOf('last-delivered-id') + 1] as string;
    const [pending, oldest] = (await redis.xpending(this.#key, group)) as [number, string | null];
    // An entry that was delivered between the two reads is later than both ids.
    const bounds = [lastDelivered, oldest ?? lastDelivered];
    await redis.xtrim(this.#key, 'MINID', bounds.sort(byId)[0] as string);
    return pending;
  }

  #noteDelivery(entries: readonly Entry[], span: Span): void {
    for (const [id] of entries) {
      // The replies of different connections arrive in any order.
      const other = this.#deliveries.get(id);
      if (other && Math.max(longestMs(other, span), longestMs(span, other)) < idleMs) {
        this.earlyClaims++;
      }
      this.#deliveries.set(id, span);
    }
  }

  async #process(redis: Redis, entries: readonly Entry[]): Promise<void> {
    if (entries.length === 0) return;
    for (const [, [, event]] of entries) this.processed.add(event);
    const acknowledged = await redis.xack(this.#key, group, ...entries.map(([id]) => id));
    this.acknowledged += acknowledged;
  }
}

const byId = (a: string, b: string): number => a.localeCompare(b, 'en', { numeric: true });

/** Every tenth consumer dies with an entry. The others claim these entries, and trim the stream. */
export const streamConsumers: Pattern = async (clients) => {
  const pool = await clients.ioredis();
  const key = clients.key('events');
  const events = clients.load.requests / 2;
  const consumers = new Consumers(key);
  await pool.first.xgroup('CREATE', key, group, '$', 'MKSTREAM');
  await pool.run(events, async (redis, i) => {
    const consumer = `consumer-${i % 50}`;
    await redis.xadd(key, '*', 'event', i);
    await consumers.read(redis, consumer, i % 10 === 0);
    if (i % 20 !== 1) return;
    await consumers.claim(redis, consumer);
    await consumers.trim(redis);
  });
  while ((await consumers.trim(pool.first)) > 0) {
    await Promise.all([consumers.claim(pool.first, 'last'), sleep(50)]);
  }
  return [
    exactly('events processed', consumers.processed.size, events),
    exactly('acknowledged', consumers.acknowledged, events),
    exactly('claimed early', consumers.earlyClaims, 0),
    // MINID keeps the last delivered entry.
    exactly('entries left', await pool.first.xlen(key), 1),
  ];
};
