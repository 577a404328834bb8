import assert from 'node:assert/strict';
import { join } from 'node:path';
import { dataFiles } from '@kiwi/data-directory';
import { replyOf } from '../../clients/call.ts';
import { isOfStorage } from '../../faults/storage/damaged-runs.ts';
import { Operator } from '../../operator/operator.ts';
import { EventLoop } from '../../time/event-loop.ts';
import { eventually, untilServing } from '../../stage/waiting.ts';
import {
  checkpoint,
  checkpointAtFounding,
  clientAt,
  expectReply,
  keyOf,
  moveToDisk,
  noMemory,
  restartFromCheckpoint,
} from '../cast.ts';
import type { Scenario } from '../run-scenario.ts';

/** A comparison of digests would read the keys into the cache, which hides a damaged file. */
const uncached = { ...noMemory, 'cluster-digest-interval-ms': 0 };

export const deletedKeyOnDisk: Scenario = {
  machines: 1,
  settings: noMemory,
  async play(stage, { leader }) {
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
  settings: noMemory,
  async play(stage, { leader }) {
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

/** The record of a key answers for a value that has changed and then left memory. */
export const answersFromRecord: Scenario = {
  machines: 1,
  settings: noMemory,
  async play(stage, { leader }) {
    const client = await clientAt(stage, leader);
    await client.demand(['SADD', 'set', ...Array.from({ length: 600 }, (_, i) => `name-${i}`)]);
    await moveToDisk(stage, leader);
    await expectReply(client, 'SADD set new', 1);
    await moveToDisk(stage, leader);
    await expectReply(client, 'SCARD set', 601);
    await expectReply(client, 'TYPE set', 'set');
  },
};

/** While a budget begins, listings and checkpoints have the keys that still wait for their turn. */
export const budgetInSteps: Scenario = {
  machines: 1,
  async play(stage, { leader }) {
    const client = await clientAt(stage, leader);
    // Each of these slots takes a step, and that of the last key comes after them.
    for (const tag of ['b', 'c']) {
      const keys = Array.from({ length: 16_400 }, (_, i) => `{${tag}}${i}`);
      await client.demand(['MSET', ...keys.flatMap((key) => [key, '1'])]);
    }
    await expectReply(client, 'SET {a}last 1', 'OK');
    await expectReply(client, 'CONFIG SET kiwi-storage-memory-bytes 64mb', 'OK');
    await expectReply(client, 'INCR {a}last', 2);
    await expectReply(client, 'CLUSTER GETKEYSINSLOT 15495 9', ['{a}last']);
    assert.ok(leader.server?.components.keyspace.disk?.isMoving, 'the move has ended too soon');
    await checkpoint(leader);
    await restartFromCheckpoint(stage, leader);
    await expectReply(await clientAt(stage, leader), 'MGET {b}0 {a}last', ['1', '2']);
  },
};

/** A key that has left memory is removed when it expires, although nobody reads it. */
export const expiryOnDisk: Scenario = {
  machines: 1,
  settings: noMemory,
  async play(stage, { leader }) {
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
  settings: uncached,
  async play(stage, { leader }) {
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
  settings: uncached,
  async play(stage, { leader, follower }) {
    const client = await clientAt(stage, leader);
    await expectReply(client, 'SET key 1', 'OK');
    await moveToDisk(stage, follower);
    follower.machine.tolerateExits(isOfStorage);
    const mend = follower.machine.disk.failReads('checkpoint-segment');
    const events: string[] = [];
    stage.cluster.onLog(({ event }) => events.push(event));
    await expectReply(client, 'INCR key', 2);
    await stage.scheduler.sleep(500);
    // The repair that follows would hide a skipped write.
    assert.ok(events.includes('node_failed'), 'the member has gone on without the write');
    mend();
    await stage.scheduler.sleep(3_000);
    await untilServing(stage);
    await expectReply(await clientAt(stage, follower), 'GET key', '2');
  },
};

/** A node that cannot apply a write stops at once, although its client waits for the reply. */
export const failureWithWaitingClient: Scenario = {
  settings: uncached,
  async play(stage, { follower }) {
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

/** A member whose disk reads again is soon sound, although its next repair is an hour away. */
export const recoveryAfterManyRepairs: Scenario = {
  settings: uncached,
  async play(stage, { follower }) {
    const client = await clientAt(stage, follower);
    await client.demand(['SET', 'key', 'v'.repeat(3_000)]);
    await moveToDisk(stage, follower);
    const { machine } = follower;
    machine.kill();
    const note = JSON.stringify({ damage: null, peers: [], recentRepairs: 12, repairs: 12 });
    const path = join(machine.configuration.dataDirectory, dataFiles.damage);
    await machine.disk.attach(new EventLoop(stage.scheduler)).replaceFile(path, Buffer.from(note));
    machine.start();
    await untilServing(stage);
    const [restarted] = machine.processes;
    const repair = restarted?.server?.components.diskWatch.repair;
    assert.ok(restarted !== undefined && repair !== undefined);
    const end = machine.disk.failReads('checkpoint-segment');
    await (await clientAt(stage, restarted)).send(['GET', 'key']);
    const damage = () => repair.damage?.message ?? null;
    assert.notEqual(damage(), null, 'the read has not failed');
    end();
    await stage.scheduler.sleep(35_000);
    assert.equal(damage(), null, 'the member still counts as damaged');
  },
};

/** A damaged member repairs itself although the checkpoint of its peer precedes the cluster id. */
export const repairFromFirstCheckpoint: Scenario = {
  beforeStart: checkpointAtFounding,
  settings: uncached,
  async play(stage, { leader, follower, third }) {
    const { machine } = follower;
    // Only the leader is sure to have applied the first entries before the id.
    third.machine.kill();
    await (await clientAt(stage, leader)).demand(['SET', 'key', 'v'.repeat(3_000)]);
    await moveToDisk(stage, follower);
    for (let i = 0; i < 10; i++) machine.disk.flipBit('checkpoint-segment');
    await (await clientAt(stage, follower)).send(['GET', 'key']);
    const repairs = () => machine.processes[0]?.server?.components.diskWatch.repair.repairs;
    await eventually(stage, () => (repairs() === 1 ? null : 'the member is not repaired'));
  },
};

/** A member leaves its shard while a client of another machine waits for keys on disk. */
export const removalWithKeyOnDisk: Scenario = {
  shards: 2,
  settings: noMemory,
  async play(stage, { leader, follower }) {
    const client = await clientAt(stage, leader);
    // They do not all fit into the caches.
    const keys = Array.from({ length: 500 }, (_, i) => `{${keyOf(0)}}${i}`.padEnd(800, 'k'));
    await client.pipeline(keys.map((key) => ['XADD', key, '*', 'field', 'value']));
    void client.send(['XREAD', 'BLOCK', '0', 'STREAMS', ...keys, ...keys.map(() => '$')]);
    await moveToDisk(stage, follower);
    const operator = new Operator(stage);
    await operator.add();
    await operator.remove(follower.machine);
  },
};
