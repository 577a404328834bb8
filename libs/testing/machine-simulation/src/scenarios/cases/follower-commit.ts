import assert from 'node:assert/strict';
import { describeCall } from '../../clients/call.ts';
import { clientAt, cut, delay, expectReply, isolate } from '../cast.ts';
import type { Cast } from '../cast.ts';
import type { Stage } from '../../stage/stage.ts';
import type { Scenario } from '../run-scenario.ts';

/** The follower acknowledges a command that the others cannot commit for a while. */
async function commitAtFollower(stage: Stage, { leader, follower, third }: Cast, command: string) {
  const writer = await clientAt(stage, follower);
  await expectReply(writer, 'SET key old', 'OK');
  await stage.scheduler.sleep(100);
  third.machine.disk.stall(600);
  follower.machine.disk.stall(100);
  const write = expectReply(writer, command, 'OK');
  await stage.scheduler.sleep(50);
  stage.scheduler.after(500, cut(stage, follower, leader));
  await write;
  const [behind = 0, ahead = 0] = [leader, follower].map(
    ({ server }) => server?.components.raft.status.commitIndex,
  );
  assert.ok(behind < ahead, 'the follower has waited for the leader');
}

/** Every member reads a write of which only one follower knows that it is committed. */
export const readsAfterFollowerCommit: Scenario = {
  async play(stage, cast) {
    const readers = [await clientAt(stage, cast.leader), await clientAt(stage, cast.third)];
    await commitAtFollower(stage, cast, 'SET key new');
    await Promise.all(readers.map((reader) => expectReply(reader, 'GET key', 'new')));
  },
};

/** A follower acknowledges no write that is only on its own disk. */
export const followerCommitNeedsLeader: Scenario = {
  async play(stage, { leader, follower, third }) {
    const writer = await clientAt(stage, follower);
    await expectReply(writer, 'SET key old', 'OK');
    for (const { machine } of [leader, third]) machine.disk.stall(500);
    const sentMs = stage.scheduler.now;
    await expectReply(writer, 'SET key new', 'OK');
    assert.ok(stage.scheduler.now - sentMs >= 500, 'a write is acknowledged with one synced copy');
  },
};

/** The leader does not confirm the end of a link that it has yet to learn of. */
export const takeoverAfterFollowerCommit: Scenario = {
  async play(stage, cast) {
    const operator = await clientAt(stage, cast.leader);
    await commitAtFollower(stage, cast, 'REPLICAOF 127.0.0.1 1');
    const expected = /has just changed/;
    const call = await operator.send(['REPLICAOF', 'NO', 'ONE'], { expected });
    assert.match(describeCall(call), expected);

    await expectReply(operator, 'REPLICAOF NO ONE', 'OK');
    await stage.scheduler.sleep(1_000);
    await expectReply(operator, 'MULTI', 'OK');
    await expectReply(operator, 'REPLICAOF NO ONE', 'QUEUED');
    await commitAtFollower(stage, cast, 'REPLICAOF 127.0.0.1 1');
    assert.match(describeCall(await operator.send(['EXEC'], { expected })), expected);
  },
};

/** The same holds for each shard. The link begins in shard 0, whose leader hears of it last. */
export const takeoverWithLaggingShard: Scenario = {
  shards: 2,
  async play(stage, { leader, follower, third }) {
    const writer = await clientAt(stage, follower);
    const operator = await clientAt(stage, leader);
    third.machine.disk.stall(600);
    follower.machine.disk.stall(100);
    const begun = writer.send(['REPLICAOF', '127.0.0.1', '1']);
    await stage.scheduler.sleep(50);
    stage.scheduler.after(500, cut(stage, follower, leader));
    await stage.scheduler.sleep(100);
    const expected = /has just changed/;
    const call = await operator.send(['REPLICAOF', 'NO', 'ONE'], { expected });
    assert.match(describeCall(call), expected);
    await begun;
  },
};

/** A member that is cut off cannot know whether the cluster follows a Redis. */
export const takeoverWithoutQuorum: Scenario = {
  async play(stage, { leader, follower }) {
    const operator = await clientAt(stage, follower);
    await expectReply(operator, 'REPLICAOF NO ONE', 'OK');
    isolate(stage, follower);
    await expectReply(await clientAt(stage, leader), 'REPLICAOF 127.0.0.1 1', 'OK');
    assert.match(describeCall(await operator.send(['REPLICAOF', 'NO', 'ONE'])), /CLUSTERDOWN/);
  },
};

/** WAIT at a follower counts the third member, which only a far leader knows about. */
export const waitFarFromLeader: Scenario = {
  async play(stage, { leader, follower }) {
    const client = await clientAt(stage, follower);
    delay(stage, leader, follower, 100);
    await expectReply(client, 'SET key value', 'OK');
    await expectReply(client, 'WAIT 2 2000', 2);
  },
};
