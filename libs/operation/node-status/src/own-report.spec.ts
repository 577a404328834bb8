import { setImmediate } from 'node:timers/promises';
import { expect, it } from '@jest/globals';
import type { Condition, NodeStatus } from '@kiwi/admin-api';
import { labelledMetrics, summedMetrics } from '@kiwi/admin-api/health';
import { ManualClock } from '@kiwi/kernel/testing';
import { metricTable } from '@kiwi/observability';
import { OwnReport } from './own-report.ts';

it('a node has every metric that the health rules read', () => {
  const ofPromClient = ['process_max_fds', 'process_open_fds', 'process_resident_memory_bytes'];
  const known = new Set([...metricTable.map(({ name }) => name), ...ofPromClient]);
  expect([...summedMetrics, ...labelledMetrics].filter((name) => !known.has(name))).toEqual([]);
});

it('a report has the result of the last probe, unless that is old', async () => {
  const clock = new ManualClock();
  const failed: Condition = { ok: false, reason: 'no read index' };
  const own = new OwnReport({
    admin: { status: () => ({ role: 'follower' }) as NodeStatus, members: () => [] },
    readiness: { estimate: () => ({ ok: true, reason: null }), probe: async () => failed },
    metrics: {
      *figures() {
        yield ['kiwi_raft_term', '', 1];
      },
      descriptors: async () => [['process_open_fds', '', 7]],
    },
    clock,
  });
  expect(own.take().readiness).toEqual({ status: 'ready' });
  await setImmediate();
  expect(own.take()).toMatchObject({
    readiness: { status: 'not_ready', reason: 'no read index' },
    metrics: new Map([['process_open_fds', 7]]),
  });
  await setImmediate();
  await clock.advance(60_000);
  expect(own.take().readiness).toEqual({ status: 'ready' });
});
