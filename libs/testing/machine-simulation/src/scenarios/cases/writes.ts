import assert from 'node:assert/strict';
import { checkKeyListing } from '../../run/key-listing.ts';
import { checkMembersAgree } from '../../run/members-agree.ts';
import {
  all,
  castOf,
  catchUpBySnapshot,
  clientAt,
  cut,
  delaySyncs,
  expectReply,
  isolate,
  shortLog,
  stallDisks,
} from '../cast.ts';
import type { Scenario } from '../run-scenario.ts';

const shortTimeOut = { 'server-request-timeout-ms': 1_000 };

/** Scripts run after a restart, although a dead member cannot say that it supports them. */
export const restartWithoutMember: Scenario = {
  async play(stage, { leader, follower, third }) {
    for (const { machine } of [leader, follower, third]) machine.kill();
    for (const { machine } of [leader, follower]) machine.start();
    const client = await clientAt(stage, (await castOf(stage)).leader);
    await expectReply(client, 'EVAL return(1) 0', 1);
  },
};

/** A write runs once, although the old leader and the new one have both appended its batch. */
export const resentBatch: Scenario = {
  async play(stage, { leader, follower, third }) {
    const clients = [await clientAt(stage, follower), await clientAt(stage, third)];
    // The batches reach all logs, but the leader dies before it can commit them.
    delaySyncs(stage, 200);
    const writes = clients.map((client, i) => expectReply(client, `INCR key${i}`, 1));
    await stage.scheduler.sleep(100);
    leader.machine.kill();
    await Promise.all(writes);
    await stage.scheduler.sleep(1_000);
    for (const client of clients) await expectReply(client, 'MGET key0 key1', ['1', '1']);
  },
};

/** A write that is in the log at its time-out has an unknown outcome. */
export const lateCommit: Scenario = {
  settings: shortTimeOut,
  async play(stage, { leader }) {
    const client = await clientAt(stage, leader);
    stallDisks(stage, 2_500);
    const { outcome } = await client.send(['SET', 'key', 'value']);
    await checkMembersAgree(stage);
    await expectReply(client, 'GET key', 'value');
    assert.equal(outcome.kind, 'unknown', 'a write that took effect was refused');
  },
};

/** A member that is cut off answers no read with an old value. */
export const readWhileCutOff: Scenario = {
  settings: shortTimeOut,
  async play(stage, { leader, follower }) {
    const inside = await clientAt(stage, leader);
    const outside = await clientAt(stage, follower);
    isolate(stage, follower);
    await expectReply(inside, 'SET key new', 'OK');
    const { outcome } = await outside.send(['GET', 'key']);
    assert.equal(outcome.kind, 'refused', 'a read sees the old value');
  },
};

/** A refused write has no effect, although a later one of its batch gets through. */
export const writeWithoutLeader: Scenario = {
  async play(stage, { leader, follower, third }) {
    const early = await clientAt(stage, follower);
    const late = await clientAt(stage, follower);
    for (const { machine } of [leader, third]) machine.kill();
    await stage.scheduler.sleep(3_000);
    const refused = early.send(['SET', 'key', 'refused']);
    await stage.scheduler.sleep(9_000);
    const accepted = expectReply(late, 'SET other value', 'OK');
    assert.equal((await refused).outcome.kind, 'refused');
    for (const { machine } of [leader, third]) machine.start();
    await accepted;
    await expectReply(early, 'GET key', null);
  },
};

/** A node goes on writing after a new leader has refused a batch that the old one had appended. */
export const refusedBatchIsCommitted: Scenario = {
  settings: { 'raft-entry-bytes-max': '1kb' },
  async play(stage, { follower, third }) {
    // The next leader has no room for both batches.
    for (const { machine } of [follower, third]) {
      machine.kill();
      machine.settings['raft-inflight-bytes-max'] = '1kb';
      machine.settings['raft-uncommitted-bytes-max'] = '1kb';
      machine.start();
      await castOf(stage);
    }
    const { leader } = await castOf(stage);
    delaySyncs(stage, 300);
    stage.scheduler.after(200, () => leader.machine.kill());
    const writes = [];
    for (const process of [follower, third, follower, third]) {
      const client = await clientAt(stage, process);
      const write = () => client.demand(['SET', 'key', 'x'.repeat(700)]);
      writes.push(write().then(write));
      await stage.scheduler.sleep(30);
    }
    await Promise.all(writes);
  },
};

/** A write whose entry a snapshot skips is not reported as refused. */
export const writeInSnapshot: Scenario = {
  settings: { ...shortLog, 'server-request-timeout-ms': 30_000 },
  async play(stage, cast) {
    const client = await clientAt(stage, cast.follower);
    await expectReply(client, 'INCR key', 1);
    await stage.scheduler.sleep(50);
    const heal = cut(stage, all, cast.follower);
    const write = client.send(['INCR', 'key']);
    await stage.scheduler.sleep(200);
    await expectReply(await clientAt(stage, cast.leader), 'GET key', '2');
    await catchUpBySnapshot(stage, cast, heal);
    assert.equal((await write).outcome.kind, 'unknown', 'a write that took effect was refused');
    await expectReply(client, 'GET key', '2');
  },
};

/** A read sees the write that its connection has sent a moment earlier. */
export const readAfterWrite: Scenario = {
  async play(stage, { leader }) {
    const client = await clientAt(stage, leader);
    stallDisks(stage, 300);
    const write = expectReply(client, 'SET key value', 'OK');
    await stage.scheduler.sleep(50);
    await Promise.all([write, expectReply(client, 'GET key', 'value')]);
  },
};

/** A read does not see the write that its connection sends after it. */
export const readBeforeWrite: Scenario = {
  async play(stage, { follower }) {
    const client = await clientAt(stage, follower);
    // The read index comes after the write, as it does when its first request is lost.
    const raft = follower.server?.components.raft;
    assert.ok(raft);
    const readIndex = raft.readIndex.bind(raft);
    raft.readIndex = () => stage.scheduler.sleep(300).then(() => readIndex());
    const read = expectReply(client, 'GET key', null);
    await stage.scheduler.sleep(20);
    await Promise.all([read, expectReply(client, 'SET key value', 'OK')]);
  },
};

/** Every kind of client lists each key of two shards once. */
export const keysOfShards: Scenario = {
  shards: 2,
  machines: 1,
  async play(stage) {
    await expectReply(await clientAt(stage, (await castOf(stage)).leader), 'MSET a 1 b 2', 'OK');
    await checkKeyListing(stage);
  },
};

/** JSON.MSET sets each of its values, also where an earlier one has replaced the parent. */
export const dependentJsonPaths: Scenario = {
  machines: 1,
  async play(stage, { leader }) {
    const client = await clientAt(stage, leader);
    await expectReply(client, 'JSON.SET document $ {"a":{"b":1}}', 'OK');
    await expectReply(client, 'JSON.MSET document $.a {} document $.a.b 2', 'OK');
    await expectReply(client, 'JSON.GET document', '{"a":{"b":2}}');
  },
};
