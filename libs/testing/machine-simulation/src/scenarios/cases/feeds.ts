import assert from 'node:assert/strict';
import { describeOutcome } from '../../clients/call.ts';
import { demanded } from '../../clients/simulated-client.ts';
import type { SimulatedClient } from '../../clients/simulated-client.ts';
import { mayBeTrimmed, recordsOf, trimmedAt } from '../../workloads/feeds/records.ts';
import { withRestored } from '../../workloads/restore/restored-node.ts';
import { clientAt, expectReply, keyOf } from '../cast.ts';
import { before, completeBackup, settings } from '../restoring.ts';
import type { Scenario } from '../run-scenario.ts';

const hourMs = 3_600_000;

async function readAfter(client: SimulatedClient, id: string) {
  const call = await client.send(['XREAD', 'STREAMS', '__feed__:f', id], mayBeTrimmed);
  demanded(call);
  return call;
}

/** Checks the keys of the records after an id, or `TRIMMED`. Returns the ids of the records. */
async function expectAfter(client: SimulatedClient, id: string, expected: string) {
  const call = await readAfter(client, id);
  const records = recordsOf(call);
  const found = trimmedAt(call) === null ? records.map(({ key }) => key).join() : 'TRIMMED';
  assert.equal(found, expected, `a reader at ${id} gets [${found}], not [${expected}]`);
  return records.map((record) => record.id);
}

/** A reader that has missed one record is told, and one that has missed none goes on. */
export const readersAtTheFloor: Scenario = {
  machines: 1,
  async play(stage, { leader }) {
    const client = await clientAt(stage, leader);
    await expectReply(client, 'FEED CREATE f MAXBYTES 120', 'OK');
    await expectReply(client, 'MSET a 1 b 2', 'OK');
    const [below = '', floor = ''] = await expectAfter(client, '0', 'a,b');
    await expectReply(client, 'SET c 3', 'OK');
    await expectAfter(client, below, 'TRIMMED');
    await expectAfter(client, floor, 'c');
  },
};

/** A reader goes on after a clock that was far ahead has been corrected. */
export const feedOfWrongClock: Scenario = {
  machines: 1,
  async play(stage, { leader }) {
    const client = await clientAt(stage, leader);
    await expectReply(client, 'FEED CREATE f', 'OK');
    leader.machine.clock.stepMs = hourMs;
    await expectReply(client, 'SET early value', 'OK');
    const [last = ''] = await expectAfter(client, '0', 'early');
    leader.machine.clock.correct();
    await stage.scheduler.sleep(1_000);
    await expectReply(client, 'SET late value', 'OK');
    await expectAfter(client, last, 'late');
  },
};

/** The feed names exactly the keys that were evicted. */
export const evictedKeys: Scenario = {
  settings: { 'server-maxmemory-policy': 'allkeys-random' },
  async play(stage, { leader, follower }) {
    const client = await clientAt(stage, leader);
    const reader = await clientAt(stage, follower);
    const keys = Array.from({ length: 20 }, (_, i) => `key:${i}`);
    await expectReply(client, 'FEED CREATE f VALUES 0', 'OK');
    for (const key of keys) await client.demand(['SET', key, 'x'.repeat(20_000)]);
    // An empty node counts 1 MiB, so about half of the keys fit.
    await expectReply(client, 'CONFIG SET maxmemory 1250kb', 'OK');
    await expectReply(client, 'SET last value', 'OK');
    await stage.scheduler.sleep(1_000);
    const left = (await reader.demand(['KEYS', '*'])) as string[];
    const gone = [...keys, 'last'].filter((key) => !left.includes(key)).sort();
    const records = recordsOf(await readAfter(reader, '0'));
    const told = records.flatMap(({ op, key }) => (op === 'evicted' ? [key] : [])).sort();
    assert.notEqual(gone.length, 0, 'no key was evicted');
    assert.deepEqual(told, gone, `the feed names [${told.join()}], not [${gone.join()}]`);
  },
};

/** The records of one busy key would fill a cache. The feed gives way in each shard. */
export const feedOfSmallCache: Scenario = {
  machines: 1,
  shards: 2,
  settings: { 'server-maxmemory-policy': 'allkeys-random', 'server-maxmemory-bytes': '3mb' },
  async play(stage, { leader }) {
    const client = await clientAt(stage, leader);
    await expectReply(client, 'FEED CREATE f VALUES 64kb', 'OK');
    for (let i = 0; i < 100; i++)
      await client.demand(['SET', keyOf(i < 50 ? 0 : 1), 'x'.repeat(60_000)]);
    await stage.scheduler.sleep(1_000);
    assert.equal(await client.demand(['DBSIZE']), 2, 'keys were evicted');
  },
};

/** A shard whose clock is behind adds no record below the position of a reader. */
export const shardWithLowerClock: Scenario = {
  machines: 1,
  shards: 2,
  async play(stage, { leader }) {
    const client = await clientAt(stage, leader);
    await expectReply(client, 'FEED CREATE f', 'OK');
    // Shard 1 logs nothing meanwhile, so only the feed clock of shard 0 stays ahead.
    leader.machine.clock.stepMs = hourMs;
    await expectReply(client, `SET ${keyOf(0)} value`, 'OK');
    leader.machine.clock.correct();
    const [last = ''] = await expectAfter(client, '0', keyOf(0));
    await expectReply(client, `SET ${keyOf(1)} value`, 'OK');
    await expectAfter(client, last, keyOf(1));
  },
};

/** A reader of all shards learns that its node stops, and does not take that for a time-out. */
export const readerAtShutdown: Scenario = {
  machines: 1,
  shards: 2,
  async play(stage, { leader }) {
    const client = await clientAt(stage, leader);
    await expectReply(client, 'FEED CREATE f', 'OK');
    const waiting = client.send(['XREAD', 'BLOCK', '0', 'STREAMS', '__feed__:f', '$']);
    await stage.scheduler.sleep(300);
    void leader.machine.stop();
    assert.match(describeOutcome((await waiting).outcome), /This node is shutting down/);
  },
};

/** A reader has seen a write that a restore undoes. It is told, and the feed goes on. */
export const restoredFeed: Scenario = {
  machines: 1,
  settings,
  async play(stage, { leader }) {
    const client = await clientAt(stage, leader);
    await completeBackup(stage);
    await expectReply(client, 'FEED CREATE f', 'OK');
    await expectReply(client, 'SET kept value', 'OK');
    await expectReply(client, 'SET undone value', 'OK');
    const [, last = ''] = await expectAfter(client, '0', 'kept,undone');
    const store = await completeBackup(stage);
    for (const shards of [1, 2]) {
      await withRestored(stage, store, before(['SET', 'undone']), shards, async (reader) => {
        // The old cluster serves until its clients move.
        await expectReply(client, 'SET later value', 'OK');
        const later = recordsOf(await readAfter(client, last)).at(-1)?.id ?? '';
        await stage.scheduler.sleep(100);
        await expectReply(reader, 'SET new value', 'OK');
        await expectAfter(reader, later, 'TRIMMED');
        await expectAfter(reader, last, 'TRIMMED');
        const [own = ''] = await expectAfter(reader, '0', 'new');
        await expectAfter(reader, own, '');
        await expectAfter(reader, String(parseInt(own)), 'new');
        await expectAfter(client, own, 'TRIMMED');
      });
    }
  },
};
