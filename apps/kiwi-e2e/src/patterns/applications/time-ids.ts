import { exactly } from '../driver/pattern.ts';
import type { Outcome, Pattern } from '../driver/pattern.ts';
import { countOf } from '../driver/pool.ts';
import { longestMs, shortestMs, timed } from '../driver/timing.ts';
import type { Span } from '../driver/timing.ts';

/** The counter tells the order in which the server has issued the ids. */
const nextId = `
  local time = redis.call('TIME')
  return { redis.call('INCR', KEYS[1]), time[1] * 1e6 + time[2] }`;

interface Issue extends Span {
  readonly id: number;
}

/** Ids that are the microseconds of TIME are unique and ascending, and tell the time. */
export const timeIds: Pattern = async (clients) => {
  const pool = await clients.ioredis();
  const { requests } = clients.load;
  const issues: Issue[] = [];
  await pool.run(requests, async (redis) => {
    const span = await timed(() => redis.eval(nextId, 1, clients.key('issued')));
    const [place, id] = span.reply as [number, number];
    issues[place - 1] = { ...span, id };
  });
  return outcomesOf(issues, requests);
};

function outcomesOf(issues: readonly Issue[], requests: number): Outcome[] {
  const first = issues[0] as Issue;
  const descending = countOf(issues, ({ id }, i) => id < (issues[i - 1]?.id ?? 0));
  const drifted = countOf(issues, (issue) => {
    const elapsedMs = (issue.id - first.id) / 1000;
    return elapsedMs < shortestMs(first, issue) || elapsedMs > longestMs(first, issue);
  });
  return [
    exactly('different ids', new Set(issues.map(({ id }) => id)).size, requests),
    exactly('descending', descending, 0),
    exactly('off the clock', drifted, 0),
  ];
}
