import { expect, test } from '@jest/globals';
import type { ShardEvent } from '../shards-data.ts';
import { tellShards } from './shard-events.ts';

const election = (atMs: number, node: number, shard: number, leader: number | null, term = 2) => ({
  atMs,
  node,
  shard,
  name: 'leader_changed',
  fields: { leader, term },
});

const texts = (events: readonly ShardEvent[]) => tellShards(events, 4).map(({ text }) => text);

test('the failure of a machine is a few lines, however many processes report it', () => {
  const failure = { name: 'member_health_changed', fields: { member: 2, to: 'failed' } };
  const reports = [0, 1, 2, 3].flatMap((shard) =>
    [1, 3].map((node) => ({ ...failure, atMs: 100, node, shard })),
  );
  const elections = [election(200, 1, 1, 3), election(201, 3, 1, 3), election(300, 1, 3, 3)];
  expect(texts([...reports, ...elections])).toEqual([
    'Machine 3 was elected leader of shards 1 and 3',
    'Machine 2 is unreachable in all shards',
  ]);
});

test('a member that returns does not make an old election new', () => {
  expect(texts([election(0, 1, 0, 1), election(60_000, 2, 0, 1)])).toHaveLength(1);
});

test('a time without a leader is told, unless it was only a moment', () => {
  const lost = election(0, 1, 0, null);
  expect(texts([lost])).toEqual(['Members lost the leader of shard 0']);
  expect(texts([lost, election(5_000, 1, 0, 3)])).toHaveLength(2);
  expect(texts([lost, election(20, 1, 0, 3)])).toEqual(['Machine 3 was elected leader of shard 0']);
});

test('a new member does not make the old ones join again', () => {
  const joined = (node: number, member: number) => ({
    atMs: 100,
    node,
    shard: 0,
    name: 'member_joined',
    fields: { member },
  });
  const events = [election(0, 1, 0, 1), joined(1, 4), election(100, 4, 0, 1), joined(4, 2)];
  expect(texts(events)).toEqual([
    'Machine 4 joined shard 0',
    'Machine 1 was elected leader of shard 0',
  ]);
});
