import { beforeEach, expect, it } from '@jest/globals';
import { feedEvents } from '@kiwi/keyspace';
import { MemoryProcess } from '@kiwi/rpc/testing';
import { SlotTable } from '@kiwi/sharding';
import type { FeedOutline } from '@kiwi/state-machine';
import type { ShardPeers } from '../shard-peers.ts';
import { attachListeners } from './feed-calls.ts';
import { FeedMoves } from './feed-moves.ts';

const limits = { valueBytesMax: 0, bytesMax: 1, ageMaxSeconds: 0, ttlSeconds: 0 };

function feedIn(db: number, otherGroups: string[] = []): FeedOutline {
  const definition = { name: `of${db}`, db, prefix: '', events: feedEvents, ...limits };
  const id = { ms: 1, seq: 0 };
  return { definition, floor: id, lastId: id, finishedGroups: [], otherGroups };
}

let changes: [shard: number, method: string, request: unknown][];
/** What the process of shard 1 says to each announcement. */
let answers: (string | null | Error)[];
let moves: FeedMoves;

beforeEach(() => {
  changes = [];
  const callLeader = async (
    shard: number,
    { name: method }: { name: string },
    request: unknown,
  ) => {
    if (method !== 'readFeeds') return void changes.push([shard, method, request]);
    const feeds = [feedIn(0, shard === 2 ? ['g'] : []), feedIn(1, ['g'])];
    return { epoch: 10 + shard, outlines: { position: { ms: shard + 5, seq: 0 }, mark: 0, feeds } };
  };
  const processes: MemoryProcess[] = [];
  for (const shard of [0, 1]) {
    new MemoryProcess({ machine: 1, shard }, processes).serve(attachListeners, () => {
      const answer = shard === 0 ? null : answers.shift();
      if (answer instanceof Error) throw answer;
      return answer ?? null;
    });
  }
  const peers = Object.assign(processes[0] ?? {}, { callLeader }) as unknown as ShardPeers;
  moves = new FeedMoves(peers, { table: SlotTable.founding(3, [1]) });
});

it('seeds a shard at its own epoch, without the feeds of pinned databases', async () => {
  await moves.seed(2);
  const outlines = { position: { ms: 5, seq: 0 }, mark: 0, feeds: [feedIn(0)] };
  expect(changes).toEqual([[2, 'seedFeeds', { epoch: 12, outlines }]]);
});

it('raises the clocks of the other shards to the position of shard 0', async () => {
  await moves.raiseClocks([0, 1, 2]);
  expect(changes).toEqual([1, 2].map((shard) => [shard, 'raiseFeedClock', { ms: 5, seq: 0 }]));
});

it('names a feed with a group in any shard, unless its database is pinned', async () => {
  expect(await moves.feedsWithGroups()).toEqual(['of0']);
});

it('holds a change up for a process that answers, but not for one that is lost', async () => {
  const silence = new Error('no answer');
  answers = [silence, 'not yet'];
  await expect(moves.announce()).rejects.toThrow('shard 1 of machine 1: not yet');
  answers = [silence, silence];
  await expect(moves.announce()).resolves.toBeUndefined();
});
