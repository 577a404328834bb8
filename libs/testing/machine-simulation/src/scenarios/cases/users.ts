import assert from 'node:assert/strict';
import { replyOf } from '../../clients/call.ts';
import type { SimulatedClient } from '../../clients/simulated-client.ts';
import { checkMembersAgree } from '../../run/members-agree.ts';
import { untilServing } from '../../stage/waiting.ts';
import {
  all,
  catchUpBySnapshot,
  clientAt,
  delay,
  expectReply,
  isolate,
  keyOf,
  neighbourOf,
  shortLog,
} from '../cast.ts';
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
    await expectReply(await clientAt(stage, leader), createUser, 'OK');
    await expectReply(client, 'AUTH alice secret', 'OK');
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
