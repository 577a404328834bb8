import { replyOf, violationBy } from '../../clients/call.ts';
import type { Call, Command } from '../../clients/call.ts';
import { ClientGroup } from '../../clients/client-group.ts';
import { running } from '../workload.ts';
import type { Workload } from '../workload.ts';

/** It writes its time, so members that disagree about it get different data. */
const script = `local t = redis.call('TIME')
return {redis.call('INCR', KEYS[1]), t[1], t[2], redis.call('SET', KEYS[2], t[1] .. '.' .. t[2])}`;

export function timedCall(key: string): Command {
  return ['EVAL', script, '2', `{${key}}`, `{${key}}time`];
}

/** It only reads. Its place is between those of two calls that write. */
export function timedRead(key: string): Command {
  const source = `local t = redis.call('TIME') return {redis.call('GET', KEYS[1]) or 0, t[1], t[2], 0}`;
  return ['EVAL_RO', source, '1', `{${key}}`];
}

/**
 * Each of these calls must have seen a later time than the one that ran before it.
 * @param gapUs by at least this much
 */
export function checkTimeAdvances(calls: readonly Call[], gapUs = 1): void {
  const seen = calls.map((call) => {
    const [count, seconds, microseconds, written] = replyOf(call) as unknown[];
    const place = Number(count) + (written === 0 ? 0.5 : 0);
    return { call, place, timeUs: Number(seconds) * 1e6 + Number(microseconds) };
  });
  seen.sort((a, b) => a.place - b.place || a.timeUs - b.timeUs);
  for (const [i, { call, timeUs }] of seen.entries()) {
    const before = seen[i - 1];
    if (before !== undefined && timeUs < before.timeUs + gapUs) {
      throw violationBy('expiry', 'TIME did not advance between two scripts', before.call, call);
    }
  }
}

/** Pipelines of scripts read TIME, as rate limiters do. Only a wrong clock may set it back. */
export const scriptTime: Workload = {
  name: 'script-time',
  suits: ({ hasWrongClocks }) => !hasWrongClocks,
  start(stage) {
    const group = new ClientGroup(stage, 'script-time');
    const calls: Call[] = [];
    for (let i = 0; i < 3; i++) {
      group.add(async (client) => {
        const length = 1 + stage.random.below(4);
        const sent = await client.pipeline(Array.from({ length }, () => timedCall('script-time')));
        calls.push(...sent.filter((call) => Array.isArray(replyOf(call))));
      });
    }
    return running(stage, group, {
      probe: async (client, key) => void (await client.demand(timedCall(key))),
      check: () => Promise.resolve(checkTimeAdvances(calls)),
    });
  },
};
