import assert from 'node:assert/strict';
import { replyOf } from '../../clients/call.ts';
import { isOfStorage } from '../../faults/storage/damaged-runs.ts';
import type { SimulatedProcess } from '../../machines/simulated-process.ts';
import type { Stage } from '../../stage/stage.ts';
import { untilServing } from '../../stage/waiting.ts';
import { checkpoint, clientAt, expectReply } from '../cast.ts';
import type { Scenario } from '../run-scenario.ts';

const settings = { 'storage-memory-bytes': 0 };

/** With a budget of zero, the keys leave memory soon after their checkpoint. */
async function moveToDisk({ scheduler }: Stage, process: SimulatedProcess): Promise<void> {
  await scheduler.sleep(200);
  await checkpoint(process);
  await scheduler.sleep(500);
}

export const deletedKeyOnDisk: Scenario = {
  machines: 1,
  settings,
  async story(stage, { leader }) {
    const client = await clientAt(stage, leader);
    await expectReply(client, 'MSET {a}deleted value {a}kept value', 'OK');
    await moveToDisk(stage, leader);
    await expectReply(client, 'DEL {a}deleted', 1);
    await moveToDisk(stage, leader);
    await expectReply(client, 'GET {a}deleted', null);
  },
};

/** Collections on disk keep their elements and their order when they leave memory. */
export const elementsOnDisk: Scenario = {
  machines: 1,
  settings,
  async story(stage, { leader }) {
    const client = await clientAt(stage, leader);
    const names = Array.from({ length: 600 }, (_, i) => `name-${i}`);
    await client.demand(['ZADD', 'jobs', ...names.flatMap((name, i) => [`${i}`, name])]);
    await client.demand(['SADD', 'set', ...names]);
    await moveToDisk(stage, leader);
    await expectReply(client, 'ZADD jobs -1 name-300', 0);
    await expectReply(client, 'SREM set name-5', 1);
    await moveToDisk(stage, leader);
    await expectReply(client, 'ZRANK jobs name-299', 300);
    // It has taken the position of the removed member.
    await expectReply(client, 'SREM set name-599', 1);
    const members = JSON.stringify(await client.demand(['SMEMBERS', 'set']));
    const left = names.filter((name) => name !== 'name-5' && name !== 'name-599');
    assert.deepEqual(members.match(/name-\d+/g)?.sort(), left.sort());
  },
};

/** A key that has left memory is removed when it expires, although nobody reads it. */
export const expiryOnDisk: Scenario = {
  machines: 1,
  settings,
  async story(stage, { leader }) {
    const client = await clientAt(stage, leader);
    await moveToDisk(stage, leader);
    await expectReply(client, 'SET key value PX 2000', 'OK');
    await moveToDisk(stage, leader);
    await stage.scheduler.sleep(2_000);
    await expectReply(client, 'DBSIZE', 0);
  },
};

/** A read gets an error or the right value, but never one with a flipped bit. */
export const flippedBitInValue: Scenario = {
  machines: 1,
  settings,
  async story(stage, { leader }) {
    const client = await clientAt(stage, leader);
    // Nearly every bit of the file belongs to a value.
    const value = 'v'.repeat(3_000);
    const keys = Array.from({ length: 20 }, (_, i) => `key${i}`);
    await client.pipeline(keys.map((key) => ['SET', key, value]));
    await moveToDisk(stage, leader);
    for (let i = 0; i < 10; i++) leader.machine.disk.flipBit('checkpoint-segment');
    for (const call of await client.pipeline(keys.map((key) => ['GET', key]))) {
      assert.ok((replyOf(call) ?? value) === value, 'a read returns a damaged value');
    }
  },
};

/** A member that cannot read the key of a write does not go on without that write. */
export const writeToUnreadableKey: Scenario = {
  settings,
  async story(stage, { leader, follower }) {
    const client = await clientAt(stage, leader);
    await expectReply(client, 'SET key 1', 'OK');
    await moveToDisk(stage, follower);
    follower.machine.tolerateExits(isOfStorage);
    const mend = follower.machine.disk.failReads('checkpoint-segment');
    await expectReply(client, 'INCR key', 2);
    await stage.scheduler.sleep(500);
    mend();
    await stage.scheduler.sleep(3_000);
    await untilServing(stage);
    await expectReply(await clientAt(stage, follower), 'GET key', '2');
  },
};

/** A node that cannot apply a write stops at once, although its client waits for the reply. */
export const failureWithWaitingClient: Scenario = {
  settings,
  async story(stage, { follower }) {
    const client = await clientAt(stage, follower);
    await expectReply(client, 'SET key 1', 'OK');
    await moveToDisk(stage, follower);
    const events: string[] = [];
    stage.cluster.onLog(({ event }) => events.push(event));
    follower.machine.tolerateExits(isOfStorage);
    follower.machine.disk.failReads('checkpoint-segment');
    void client.send(['INCR', 'key']);
    await stage.scheduler.sleep(1_500);
    assert.ok(events.includes('node_failed'), 'the node has not failed');
    assert.ok(events.includes('node_stopped'), 'the failed node has not stopped');
  },
};
