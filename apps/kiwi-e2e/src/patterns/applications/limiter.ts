import { sleep } from '@kiwi/test-cluster';
import type { Redis } from 'ioredis';
import { between } from '../driver/pattern.ts';
import type { Outcome, Pattern } from '../driver/pattern.ts';
import { countOf } from '../driver/pool.ts';
import { clockSlackMs, longestMs, timed } from '../driver/timing.ts';

const hourMs = 3_600_000;
const secondMs = 1000;

export interface Rule {
  readonly key: string;
  readonly limit: number;
  readonly windowMs: number;
}

export interface Limiter {
  /** Returns a function that asks whether one request is admitted. */
  create(redis: Redis, rule: Rule): () => Promise<boolean>;
  /** The most requests that a rested limiter may admit in this time. */
  most(rule: Rule, elapsedMs: number): number;
}

export const limitPerWindow = ({ limit, windowMs }: Rule, elapsedMs: number): number =>
  limit * (1 + Math.floor(elapsedMs / windowMs));

/** A burst gets its limit and no more. After a rest of one window, the next burst gets it again. */
export function limiterPattern(limiter: Limiter): Pattern {
  return async (clients) => {
    const pool = await clients.ioredis();
    const { requests } = clients.load;
    const burst = async (name: string, rule: Rule, count: number): Promise<Outcome> => {
      const limiters = pool.map((redis) => limiter.create(redis, rule));
      const span = await timed(() => limiters.run(count, (admits) => admits()));
      const most = limiter.most(rule, longestMs(span, span));
      return between(name, countOf(span.reply, Boolean), rule.limit, most);
    };

    const hourly = { key: clients.key('hourly'), limit: 100, windowMs: hourMs };
    const brief = { key: clients.key('brief'), limit: 10, windowMs: secondMs };
    const outcomes = [
      await burst('admitted at 100 an hour', hourly, requests),
      await burst('at 10 a second', brief, requests / 10),
    ];
    await sleep(brief.windowMs + clockSlackMs);
    return [...outcomes, await burst('after a rest', brief, requests / 10)];
  };
}
