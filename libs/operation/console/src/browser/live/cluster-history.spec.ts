import { expect, test } from '@jest/globals';
import type { ConsoleUpdate, LoadPoint } from '../console-data.ts';
import { ClusterHistory, seconds, sum } from './cluster-history.ts';

const nowMs = 1_000_000_000;

const point = (atMs: number, writes: number): LoadPoint => ({
  atMs,
  reads: 0,
  writes,
  others: 0,
  readMs: null,
  writeMs: null,
  diskMs: null,
  bytesIn: 0,
  bytesOut: 0,
  keys: 0,
  memoryBytes: 0,
});

const update = (points: ConsoleUpdate['points'], atMs = nowMs, isFirst = false): ConsoleUpdate => ({
  atMs,
  isFirst,
  term: 1,
  leaderId: 1,
  mode: 'cluster',
  members: [],
  findings: [],
  spareVoters: 0,
  points,
  events: [],
});

test('the load of the cluster is the sum of its nodes, second by second', () => {
  const history = new ClusterHistory();
  history.add(
    update({
      // Nodes measure at different times of a second, and never exactly once in each.
      1: [point(nowMs - 3_950, 10), point(nowMs - 2_050, 20), point(nowMs - 1_000, 30)],
      2: [point(nowMs - 2_500, 5), point(nowMs - 1_400, 5), point(nowMs - 400, 5)],
    }),
  );
  const writes = history.combined((one) => one.writes, sum);
  expect(writes).toHaveLength(seconds);
  expect(writes.slice(-4)).toEqual([10, 25, 25, 35]);
  expect(writes.at(-5)).toBeNull();
});

test('a node that has stopped leaves a gap', () => {
  const history = new ClusterHistory();
  history.add(update({ 1: [point(nowMs - 9_500, 10)] }));
  const series = history.series('1', ({ writes }) => writes);
  expect(series.slice(-10)).toEqual([10, 10, 10, ...new Array<null>(7).fill(null)]);
  expect(history.latest('1')).toBeNull();
});

test('a new connection begins again', () => {
  const history = new ClusterHistory();
  history.add(update({ 1: [point(nowMs, 10)] }));
  history.add(update({ 2: [point(nowMs, 10)] }, nowMs, true));
  expect(history.nodeIds).toEqual(['2']);
});
