import assert from 'node:assert/strict';
import { ErrorReply } from '@kiwi/resp-protocol/testing';
import { describeCall, replyOf } from '../../clients/call.ts';
import type { Call } from '../../clients/call.ts';
import type { SimulatedClient } from '../../clients/simulated-client.ts';
import { checkMembersAgree } from '../../run/members-agree.ts';
import type { Stage } from '../../stage/stage.ts';
import { untilServing } from '../../stage/waiting.ts';
import {
  all,
  catchUpBySnapshot,
  clientAt,
  delay,
  expectReply,
  isolate,
  keyOf,
  longTimeOut,
  neighbourOf,
  shortLog,
} from '../cast.ts';
import type { Cast } from '../cast.ts';
import type { Scenario } from '../run-scenario.ts';

const createUser = 'ACL SETUSER alice on >secret ~* +@all';

async function expectRefusal(client: SimulatedClient, key: string): Promise<void> {
  const read = await client.send(['GET', key], { expected: /^NOPERM|^NOAUTH/ });
  assert.notEqual(replyOf(read), null, 'a user reads without the right to do so');
}

export const userInSnapshot: Scenario = {
  settings: shortLog,
  async play(stage, cast) {
    const heal = isolate(stage, cast.follower);
    await expectReply(await clientAt(stage, cast.leader), createUser, 'OK');
    await catchUpBySnapshot(stage, cast, heal);
    await expectReply(await clientAt(stage, cast.follower), 'AUTH alice secret', 'OK');
  },
};

export const loginAtLaggingMember: Scenario = {
  async play(stage, { leader, follower }) {
    const client = await clientAt(stage, follower);
    delay(stage, all, follower, 300);
    const operator = await clientAt(stage, leader);
    await expectReply(operator, createUser, 'OK');
    await expectReply(client, 'AUTH alice secret', 'OK');
    await expectReply(operator, 'ACL SETUSER alice resetpass', 'OK');
    expectNoData([await client.send(['AUTH', 'alice', 'secret'], denied)]);
  },
};

/** A right is gone in every shard as soon as its removal is confirmed. */
export const rightIsRemoved: Scenario = {
  shards: 2,
  machines: 1,
  async play(stage, { leader }) {
    const operator = await clientAt(stage, leader);
    const alice = await clientAt(stage, neighbourOf(leader));
    await expectReply(operator, createUser, 'OK');
    await expectReply(alice, 'AUTH alice secret', 'OK');
    await expectReply(operator, 'ACL SETUSER alice -get', 'OK');
    await expectRefusal(alice, keyOf(1));
  },
};

/** A restarted member may accept a revoked password, but only until it has caught up. */
export const loginBeforeCatchingUp: Scenario = {
  async play(stage, { leader, follower }) {
    const operator = await clientAt(stage, leader);
    await expectReply(operator, createUser, 'OK');
    await stage.scheduler.sleep(300);
    await follower.machine.stop();
    await expectReply(operator, 'ACL SETUSER alice resetpass >other', 'OK');
    const heal = isolate(stage, follower);
    follower.machine.start();
    await untilServing(stage);
    await stage.scheduler.sleep(300);
    const alice = await clientAt(stage, follower);
    await expectReply(alice, 'AUTH alice secret', 'OK');
    heal();
    await checkMembersAgree(stage);
    await stage.scheduler.sleep(1_000);
    assert.equal(alice.connection, null, 'a client stays logged in with a revoked password');
  },
};

const denied = { expected: /^NOPERM|^NOAUTH|^WRONGPASS|^EXECABORT/ };

async function loggedIn(stage: Stage, at: Cast['leader'], name: string): Promise<SimulatedClient> {
  const client = await clientAt(stage, at, { isDoomed: true });
  await expectReply(client, `AUTH ${name} secret`, 'OK');
  return client;
}

function expectNoData(calls: readonly Call[]): void {
  for (const call of calls) {
    const reply = replyOf(call);
    assert.ok(reply === undefined || reply instanceof ErrorReply, describeCall(call));
  }
}

/** Alice sends commands to a machine that has not heard of her deletion. Bob notices nothing. */
async function revokeBehindPartition(stage: Stage, { leader, follower }: Cast): Promise<void> {
  const key = keyOf(1);
  const operator = await clientAt(stage, leader);
  await expectReply(operator, createUser, 'OK');
  await expectReply(operator, createUser.replace('alice', 'bob'), 'OK');
  const pipelines = [
    [['GET', key]],
    [['DEL', key]],
    [['MULTI'], ['DEL', key], ['EXEC']],
    [['EVAL', "return redis.call('DEL', KEYS[1])", '1', key]],
    [['ONCE', 'token', 'DEL', key]],
    [['ACL', 'SETUSER', 'mallory']],
    [['CONFIG', 'SET', 'maxmemory-policy', 'allkeys-lru']],
  ];
  const alices = await Promise.all(pipelines.map(() => loggedIn(stage, follower, 'alice')));
  const bob = await loggedIn(stage, follower, 'bob');
  const heal = isolate(stage, follower);
  // The other shard may need a new leader first.
  await stage.scheduler.sleep(stage.cluster.hasShards ? 3_000 : 0);
  await expectReply(operator, 'ACL DELUSER alice', 1);
  await expectReply(operator, `SET ${key} later`, 'OK');
  const ofAlice = alices.map((alice, at) => alice.pipeline(pipelines[at] ?? [], denied));
  const ofBob = bob.pipeline([1, 2, 3].map(() => ['INCR', `{${key}}count`]));
  await stage.scheduler.sleep(200);
  heal();
  expectNoData((await Promise.all(ofAlice)).map((calls) => calls.at(-1) as Call));
  assert.deepEqual((await ofBob).map(replyOf), [1, 2, 3], 'another user notices a revocation');
  await expectReply(operator, `GET ${key}`, 'later');
  await expectReply(operator, 'ACL USERS', ['bob', 'default']);
  await checkMembersAgree(stage);
}

export const revokedBehindPartition: Scenario = {
  settings: longTimeOut,
  play: revokeBehindPartition,
};

export const revokedBehindPartitionWithShards: Scenario = {
  shards: 2,
  settings: { 'server-request-timeout-ms': 30_000 },
  play: revokeBehindPartition,
};

/** A connection without AUTH counts as a login too. */
export const passwordSetBehindPartition: Scenario = {
  settings: longTimeOut,
  async play(stage, { leader, follower }) {
    const operator = await clientAt(stage, leader);
    const established = await clientAt(stage, follower);
    await stage.scheduler.sleep(100);
    const heal = isolate(stage, follower);
    await expectReply(operator, 'ACL SETUSER default >secret', 'OK');
    const late = await clientAt(stage, follower, { isDoomed: true });
    const calls = [late.send(['SET', 'key', 'late'], denied), established.send(['INCR', 'count'])];
    heal();
    const [ofLate, ofEstablished] = (await Promise.all(calls)) as [Call, Call];
    expectNoData([ofLate]);
    assert.equal(replyOf(ofEstablished), 1, 'an established connection needs the new password');
    await expectReply(operator, 'ACL SETUSER default nopass', 'OK');
  },
};

/** A subscriber and a waiting client get nothing that is sent after their user has lost access. */
export const listenersBehindPartition: Scenario = {
  settings: longTimeOut,
  async play(stage, { leader, follower }) {
    const operator = await clientAt(stage, leader);
    await expectReply(operator, `${createUser} &*`, 'OK');
    const heard: string[] = [];
    for (const user of ['alice', 'default']) {
      const onPush = () => heard.push(user);
      const client = await clientAt(stage, follower, { isDoomed: true, onPush });
      if (user === 'alice') await expectReply(client, 'AUTH alice secret', 'OK');
      await client.demand(['SUBSCRIBE', 'news']);
    }
    const publisher = await loggedIn(stage, follower, 'alice');
    const pop = (await loggedIn(stage, follower, 'alice')).send(['BLPOP', 'jobs', '0'], denied);
    await stage.scheduler.sleep(100);
    const heal = isolate(stage, follower);
    await expectReply(operator, 'ACL SETUSER alice resetchannels resetkeys', 'OK');
    await operator.demand(['PUBLISH', 'news', 'secret']);
    await expectReply(operator, 'RPUSH jobs secret', 1);
    const published = publisher.send(['PUBLISH', 'news', 'forged'], denied);
    heal();
    expectNoData(await Promise.all([pop, published]));
    await stage.scheduler.sleep(2_000);
    assert.deepEqual(heard, ['default'], 'other subscribers or messages than the allowed ones');
    await expectReply(operator, 'LRANGE jobs 0 -1', ['secret']);
  },
};
