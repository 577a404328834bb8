import { sleep } from '@kiwi/test-cluster';
import { RedisStore } from 'connect-redis';
import { exactly } from '../driver/pattern.ts';
import type { Pattern } from '../driver/pattern.ts';
import { countOf } from '../driver/pool.ts';
import { clockSlackMs, longestMs, shortestMs, timed } from '../driver/timing.ts';
import type { Span } from '../driver/timing.ts';

const ttlMs = 2000;
const visitEveryMs = 400;
const data = { cookie: { originalMaxAge: null }, user: 'someone' };

/** A browser that makes the calls of express-session: `get` and then `touch` for each request. */
class Visitor {
  wasLoggedOutEarly = false;
  /** It has found its session at a time when only a renewal can have kept it. */
  hasOutlivedTtl = false;
  readonly id: string;
  #login: Span | null = null;
  /** The last write that has certainly found the session alive. */
  #renewal: Span | null = null;

  constructor(id: string) {
    this.id = id;
  }

  async visit(store: RedisStore): Promise<void> {
    const read = await timed(() => store.get(this.id));
    if (read.reply !== null && this.#login !== null) {
      this.hasOutlivedTtl ||= shortestMs(this.#login, read) > ttlMs;
      const touch = await timed(() => store.touch(this.id, data));
      if (this.#mustLiveAt(touch)) this.#renewal = touch;
      return;
    }
    this.wasLoggedOutEarly ||= this.#mustLiveAt(read);
    this.#login = await timed(() => store.set(this.id, data));
    this.#renewal = this.#login;
  }

  #mustLiveAt(request: Span): boolean {
    return this.#renewal !== null && longestMs(this.#renewal, request) < ttlMs;
  }
}

/** A session of connect-redis lives until one TTL after its last visit. */
export const sessions: Pattern = async (clients) => {
  const stores = (await clients.nodeRedis()).map(
    (client) => new RedisStore({ client, prefix: '', ttl: ttlMs / 1000 }),
  );
  const count = clients.load.requests / 20;
  const visitors = Array.from({ length: count }, (_, i) => new Visitor(clients.key(i)));
  const visitor = (i: number): Visitor => visitors[i] as Visitor;

  // A visitor that comes too late on a slow machine logs in again, and takes more rounds.
  while (!visitors.every((one) => one.hasOutlivedTtl || one.wasLoggedOutEarly)) {
    await Promise.all([
      stores.run(count, (store, i) => visitor(i).visit(store)),
      sleep(visitEveryMs),
    ]);
  }
  await sleep(ttlMs + clockSlackMs);
  const left = await stores.run(count, (store, i) => store.get(visitor(i).id));

  const kept = countOf(visitors, (one) => !one.wasLoggedOutEarly);
  return [
    exactly('active sessions kept', kept, count),
    exactly('idle sessions alive', countOf(left, Boolean), 0),
  ];
};
