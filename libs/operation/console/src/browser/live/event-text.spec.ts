import { expect, test } from '@jest/globals';
import type { ClusterEvent } from '../console-data.ts';
import { tell } from './event-text.ts';

const event = (
  atMs: number,
  node: number,
  name: string,
  fields: ClusterEvent['fields'],
): ClusterEvent => ({ atMs, node, name, fields });

test('a failover is told once, although every node reports it', () => {
  const told = tell([
    event(1_000, 1, 'leader_changed', { leader: null, term: 1 }),
    event(1_010, 3, 'leader_changed', { leader: null, term: 1 }),
    event(1_500, 1, 'leader_changed', { leader: '3', term: 2 }),
    event(1_510, 3, 'leader_changed', { leader: '3', term: 2 }),
    event(1_600, 1, 'member_health_changed', { member: '2', from: 'healthy', to: 'suspected' }),
    event(3_000, 1, 'member_health_changed', { member: '2', from: 'suspected', to: 'failed' }),
    event(3_100, 3, 'member_health_changed', { member: '2', from: 'suspected', to: 'failed' }),
  ]);
  expect(told.map(({ text }) => text)).toEqual([
    'Node 2 is unreachable',
    'Node 3 was elected leader in term 2',
    'There is no leader',
  ]);
});

test('the same event some time later is a new one', () => {
  const lost = { leader: null, term: 1 };
  const told = tell([
    event(1_000, 1, 'leader_changed', lost),
    event(60_000, 1, 'leader_changed', lost),
  ]);
  expect(told.map(({ atMs }) => atMs)).toEqual([60_000, 1_000]);
});

test('an event of a later release appears by its name', () => {
  expect(tell([event(0, 1, 'moon_full', {})])).toMatchObject([{ text: 'moon_full' }]);
});
