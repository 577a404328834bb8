// Scenarios about queries that must be neither stale nor partial.
import assert from 'node:assert/strict';
import { replyOf } from '../../clients/call.ts';
import type { SimulatedClient } from '../../clients/simulated-client.ts';
import { untilServing } from '../../stage/waiting.ts';
import { clientAt, delay, expectReply, keyOf, neighbourOf } from '../cast.ts';
import { endMoves, growing, keepTable, movingCastOf, smallMoves } from '../moving-cast.ts';
import { beginResharding, reshard } from '../resharding-cast.ts';
import type { Scenario } from '../run-scenario.ts';

const creation = 'FT.CREATE i SCHEMA n NUMERIC text TEXT';

const writes = (count: number) =>
  Array.from({ length: count }, (_, n) => ['HSET', `k${n}`, 'n', `${n}`, 'text', `w${n % 3} all`]);

const expectCount = (client: SimulatedClient, count: number, query = '*') =>
  expectReply(client, `FT.SEARCH i ${query} LIMIT 0 0`, [count]);

/** A follower that hears late of a write must wait for it. */
export const queryAtLateFollower: Scenario = {
  async play(stage, { leader, follower }) {
    const writer = await clientAt(stage, leader);
    const reader = await clientAt(stage, follower);
    await expectReply(writer, creation, 'OK');
    await stage.scheduler.sleep(100);
    await expectCount(reader, 0);
    delay(stage, leader, follower, 100);
    await writer.pipeline(writes(1));
    await expectCount(reader, 1);
  },
};

/** The query comes before the upkeep has seen the keys of its own pipeline. */
export const queryBehindWrites: Scenario = {
  machines: 1,
  async play(stage, { leader }) {
    const client = await clientAt(stage, leader);
    await expectReply(client, creation, 'OK');
    await expectCount(client, 0);
    const calls = await client.pipeline([...writes(500), 'FT.SEARCH i * LIMIT 0 0'.split(' ')]);
    assert.deepEqual(calls.map(replyOf).at(-1), [500], 'the query sees all earlier writes');
  },
};

/** An index gets the keys that were there before it, also after a restart. */
export const indexOfOlderKeys: Scenario = {
  machines: 1,
  async play(stage, { leader }) {
    const client = await clientAt(stage, leader);
    await client.pipeline(writes(500));
    await expectReply(client, creation, 'OK');
    await expectCount(client, 500);
    const scored = 'FT.SEARCH i w1|all WITHSCORES'.split(' ');
    const before = await client.demand(scored);
    leader.machine.kill();
    leader.machine.start();
    await untilServing(stage);
    client.close();
    assert.deepEqual(replyOf(await client.insist(scored)), before, 'the reply stays the same');
  },
};

/** A cursor loads its documents page by page, also from another shard, after they have changed. */
export const cursorBehindWrites: Scenario = {
  machines: 1,
  shards: 2,
  async play(stage, { leader }) {
    const client = await clientAt(stage, leader);
    const pad = '\xff'.repeat(100_000);
    await expectReply(client, creation, 'OK');
    await client.pipeline(writes(30).map((write) => [...write, 'pad', pad]));
    let page = await client.demand('FT.AGGREGATE i * LOAD 1 pad WITHCURSOR COUNT 4'.split(' '));
    await client.pipeline(writes(30).map((write) => [...write, 'pad', 'new']));
    let unchanged = 0;
    for (;;) {
      const [[, ...rows], id] = page as [[number, ...string[][]], number];
      unchanged += rows.filter(([, value]) => value === pad).length;
      if (id === 0) break;
      page = await client.demand(['FT.CURSOR', 'READ', 'i', String(id)]);
    }
    assert.equal(unchanged, 30, 'all pages are of the moment of the query');
  },
};

/** Queries follow each other while one shard becomes two. No reply may change. */
export const queriesWhileSlotsMove: Scenario = {
  ...growing,
  ...smallMoves,
  async play(stage, { leader }) {
    const scored = 'FT.SEARCH i w1|all WITHSCORES LIMIT 0 20';
    const first = await clientAt(stage, leader);
    await expectReply(first, creation, 'OK');
    await first.pipeline(writes(11));
    const expected = await first.demand(scored.split(' '));
    const { source, target, bystander } = await movingCastOf(stage);
    let isOver = false;
    const queries = [source, target, bystander].map(async (process) => {
      const client = await clientAt(stage, process);
      while (!isOver) await expectReply(client, scored, expected);
    });
    const change = beginResharding(stage, 2).then(() => endMoves(stage));
    await Promise.all([...queries, change.finally(() => (isOver = true))]);
    await expectReply(await clientAt(stage, source), scored, expected);
  },
};

/** A process that has not heard of the second shard must not take the first for all. */
export const queryWithOldTable: Scenario = {
  ...growing,
  async play(stage) {
    const { bystander } = await movingCastOf(stage);
    const client = await clientAt(stage, bystander);
    await expectReply(client, creation, 'OK');
    await client.pipeline(writes(20));
    const learn = keepTable(stage, bystander);
    await reshard(stage, 2);
    stage.scheduler.after(200, learn);
    await expectCount(client, 20);
  },
};

/** The second shard misses a new definition under the old name, and gets it after a restart. */
export const shardWithOldDefinition: Scenario = {
  machines: 1,
  shards: 2,
  async play(stage, { leader }) {
    const client = await clientAt(stage, leader);
    await expectReply(client, 'FT.CREATE i PREFIX 1 other SCHEMA n NUMERIC', 'OK');
    await client.demand(['HSET', keyOf(1), 'n', '1']);
    await expectCount(client, 0);
    const { machine } = neighbourOf(leader);
    const copies = leader.server?.components.shard?.catalogCopies;
    assert.ok(copies !== undefined);
    copies.give = () => Promise.reject(new Error('the call is lost'));
    await expectReply(client, 'FT.DROPINDEX i', 'OK');
    await expectReply(client, creation, 'OK');
    const { outcome } = await client.send('FT.SEARCH i * LIMIT 0 0'.split(' '));
    assert.equal(outcome.kind, 'refused', 'a shard with an old definition gives no answer');
    machine.kill();
    machine.start();
    await untilServing(stage);
    client.close();
    await expectCount(client, 1);
  },
};
