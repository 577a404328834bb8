import { randomBytes } from 'node:crypto';
import { Redis } from 'ioredis';
import type { RedisOptions } from 'ioredis';
import { createClient } from 'redis';
import type { Load } from './loads.ts';
import { Pool } from './pool.ts';

type Options = Pick<
  RedisOptions,
  'db' | 'enableAutoPipelining' | 'maxRetriesPerRequest' | 'retryStrategy'
>;

/** What one run of a pattern may use. Its connections go to the addresses in turn. */
export class Clients {
  readonly load: Load;
  readonly #urls: readonly string[];
  readonly #id = randomBytes(6).toString('hex');
  readonly #closers: (() => unknown)[] = [];
  #turn = 0;

  constructor(urls: readonly string[], load: Load) {
    this.#urls = urls;
    this.load = load;
  }

  /** A key or channel that no other run has. Those with the same `tag` share a hash slot. */
  key(tag: string | number, name = ''): string {
    return `pattern:{${this.#id}:${tag}}${name}`;
  }

  /** One connection of ioredis. */
  async connect(options: Options = {}): Promise<Redis> {
    const redis = new Redis(this.#nextUrl(), {
      lazyConnect: true,
      ...options,
    });
    redis.on('error', ignore);
    this.atEnd(() => redis.disconnect());
    await redis.connect();
    return redis;
  }

  /** The connections of the load, with ioredis. */
  ioredis(options: Options = {}): Promise<Pool<Redis>> {
    const enableAutoPipelining = this.load.depth > 1;
    return this.#pool(() => this.connect({ enableAutoPipelining, ...options }));
  }

  /** The connections of the load, with node-redis, which always pipelines. */
  nodeRedis(): Promise<Pool<unknown>> {
    return this.#pool(() => {
      const client = createClient({ url: this.#nextUrl() });
      client.on('error', ignore);
      this.atEnd(() => client.destroy());
      return client.connect();
    });
  }

  atEnd(close: () => unknown): void {
    this.#closers.push(close);
  }

  async close(): Promise<void> {
    await Promise.allSettled(this.#closers.toReversed().map(async (close) => close()));
  }

  async #pool<Client>(connect: () => Promise<Client>): Promise<Pool<Client>> {
    const { connections, depth } = this.load;
    return new Pool(await Promise.all(Array.from({ length: connections }, connect)), depth);
  }

  #nextUrl(): string {
    return this.#urls[this.#turn++ % this.#urls.length] as string;
  }
}

/** The libraries reconnect by themselves, and a command that fails ends its pattern. */
function ignore(): void {
  return undefined;
}
