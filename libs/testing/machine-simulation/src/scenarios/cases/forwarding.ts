import assert from 'node:assert/strict';
import { receiptsKeptMs } from '@kiwi/state-machine';
import { replyOf } from '../../clients/call.ts';
import type { SimulatedProcess } from '../../machines/simulated-process.ts';
import { checkMembersAgree } from '../../run/members-agree.ts';
import type { Stage } from '../../stage/stage.ts';
import {
  all,
  clientAt,
  cut,
  delay,
  expectReply,
  isForwarder,
  keyOf,
  longTimeOut,
  neighbourOf,
  reset,
  restartFromCheckpoint,
  withForwarder,
} from '../cast.ts';
import type { Scenario } from '../run-scenario.ts';

const key = keyOf(0);
const otherKey = keyOf(1);
const oneMachine = { shards: 2, machines: 1 };

/** A write to another machine runs once, although its reply is lost and it is repeated. */
export const forwardedReplyIsLost: Scenario = {
  ...withForwarder,
  settings: longTimeOut,
  async play(stage, { forwarder }) {
    const client = await clientAt(stage, forwarder);
    await expectReply(client, `INCR ${key}`, 1);
    const heal = cut(stage, all, forwarder);
    stage.scheduler.after(5_000, heal);
    await expectReply(client, `INCR ${key}`, 2);
    await expectReply(client, `GET ${key}`, '2');
  },
};

/** A transaction from another machine notices that a watched key has changed. */
export const forwardedWatch: Scenario = {
  ...withForwarder,
  async play(stage, { leader, forwarder }) {
    const client = await clientAt(stage, forwarder);
    await expectReply(client, `WATCH ${key}`, 'OK');
    await expectReply(await clientAt(stage, leader), `SET ${key} 1`, 'OK');
    assert.equal(replyOf(await client.transaction([['INCR', key]])), null, 'the transaction runs');
  },
};

/** A write within one machine is in doubt when its process dies, and it is not repeated. */
export const neighbourDies: Scenario = {
  shards: 2,
  async play(stage, { follower }) {
    const client = await clientAt(stage, neighbourOf(follower));
    await expectReply(client, `INCR ${key}`, 1);
    const heal = cut(stage, all, follower);
    const write = client.send(['INCR', key]);
    await stage.scheduler.sleep(200);
    follower.loop.end();
    heal();
    assert.equal((await write).outcome.kind, 'unknown', 'the outcome of a lost write is known');
    await expectReply(client, `GET ${key}`, '2');
  },
};

/** A write that a lost process still holds does not follow the next one of its client. */
export const neighbourHoldsWrite: Scenario = {
  shards: 2,
  // When all links have failed, the first machine is tried first. So the paused one is another.
  async play(stage, { leader, third: follower }) {
    const client = await clientAt(stage, neighbourOf(follower));
    await expectReply(client, `SET ${key} first`, 'OK');
    const heal = cut(stage, follower, all);
    const held = client.send(['SET', key, 'held']);
    await stage.scheduler.sleep(50);
    follower.loop.pause();
    reset(stage, follower, all);
    heal();
    assert.equal((await held).outcome.kind, 'unknown');
    await expectReply(client, `SET ${key} last`, 'OK');
    follower.loop.resume();
    await stage.scheduler.sleep(5_000);
    await expectReply(await clientAt(stage, leader), `GET ${key}`, 'last');
  },
};

/** A write is not repeated after the shard has dropped its receipt. */
export const receiptIsDropped: Scenario = {
  shards: 2,
  machines: 5,
  async play(stage, { leader, forwarder }) {
    const other = stage.cluster.processes.find((one) => one !== forwarder && isForwarder(one));
    const client = await clientAt(stage, forwarder);
    await expectReply(client, `INCR ${key}`, 1);
    await stage.scheduler.sleep(50);
    const heal = cut(stage, all, forwarder);
    const write = client.send(['INCR', key]);
    await stage.scheduler.sleep(200);
    const reader = await clientAt(stage, leader);
    await expectReply(reader, `GET ${key}`, '2');
    // The receipt is old by the clock of the log, and the next forwarded write drops it.
    for (const { clock } of stage.cluster.machines) clock.stepMs = 2 * receiptsKeptMs;
    await stage.scheduler.sleep(500);
    await expectReply(
      await clientAt(stage, other as SimulatedProcess),
      `SET {${key}}other 1`,
      'OK',
    );
    reset(stage, forwarder, all);
    heal();
    await write;
    await expectReply(reader, `GET ${key}`, '2');
  },
};

/** A command for the own shard replies after a forwarded one before it. */
export const pipelineOfTwoShards: Scenario = {
  ...oneMachine,
  async play(stage, { leader }) {
    const client = await clientAt(stage, leader, { protocol: 3 });
    // Such a client takes no detour.
    await expectReply(client, 'CLIENT TRACKING ON', 'OK');
    const calls = await client.pipeline([
      ['INCR', otherKey],
      ['GET', key],
    ]);
    assert.deepEqual(calls.map(replyOf), [1, null], 'the replies are in another order');
  },
};

/** A divided transaction replies in the order of its commands. Half a write is in doubt. */
export const dividedWrites: Scenario = {
  shards: 2,
  settings: { 'server-cross-slot': 'divide-multi', 'server-request-timeout-ms': 1_000 },
  async play(stage, { leader, follower, third }) {
    const deletions = [key, otherKey, key].map((one) => ['DEL', one]);
    const client = await clientAt(stage, leader);
    await expectReply(client, `MSET ${key} 1 ${otherKey} 1`, 'OK');
    assert.deepEqual(
      replyOf(await client.transaction(deletions)),
      [1, 1, 0],
      'the replies are in another order',
    );
    // Shard 1 loses its majority.
    for (const process of [follower, third]) neighbourOf(process).loop.pause();
    await stage.scheduler.sleep(4_000);
    const first = await clientAt(stage, leader);
    const second = await clientAt(stage, leader);
    const halves = [first.send(['MSET', key, '5', otherKey, '5']), second.transaction(deletions)];
    for (const { command, outcome } of await Promise.all(halves)) {
      assert.equal(outcome.kind, 'unknown', `half of ${command[0]} ends as "${outcome.kind}"`);
    }
  },
};

/** Scripts and transactions find a pinned database in shard 0, also after a restart. */
export const pinnedDatabase: Scenario = {
  ...oneMachine,
  settings: { 'cluster-pinned-databases': '1' },
  async play(stage, { leader }) {
    const client = await clientAt(stage, neighbourOf(leader));
    await client.transaction([
      ['SELECT', '1'],
      ['SET', otherKey, 'value'],
    ]);
    await expectReply(client, `GET ${otherKey}`, 'value');
    await expectReply(client, `EVAL return(redis.call('GET',ARGV[1])) 0 ${otherKey}`, 'value');
    await restartFromCheckpoint(stage, leader);
    await expectReply(await clientAt(stage, leader, { database: 1 }), `GET ${otherKey}`, 'value');
    await checkMembersAgree(stage);
  },
};

/** Its commands do not wait for the present users, which would let the disturbance pass first. */
function promptOperatorAt(stage: Stage, process: SimulatedProcess) {
  const { catchUp } = process.server?.components.redis.context.access ?? {};
  Object.defineProperty(catchUp, 'isNeedless', { value: true });
  return clientAt(stage, process);
}

/** CLIENT UNBLOCK does not time out a pop that has not reached its shard, which may have a job. */
export const unblockBeforeWait: Scenario = {
  ...withForwarder,
  async play(stage, { leader, forwarder }) {
    const operator = await promptOperatorAt(stage, forwarder);
    const worker = await clientAt(stage, forwarder);
    const id = await worker.demand(['CLIENT', 'ID']);
    await expectReply(await clientAt(stage, leader), `LPUSH ${key} job`, 1);
    stage.scheduler.after(500, cut(stage, forwarder, all));
    const pop = expectReply(worker, `BRPOP ${key} 20`, [key, 'job']);
    await stage.scheduler.sleep(100);
    await Promise.all([expectReply(operator, `CLIENT UNBLOCK ${id}`, 0), pop]);
  },
};

/** CLIENT UNBLOCK of a forwarded pop answers 1 and leaves the job, or 0 if that is on its way. */
export const unblockAfterPop: Scenario = {
  ...withForwarder,
  async play(stage, { leader, forwarder }) {
    const operator = await promptOperatorAt(stage, forwarder);
    const worker = await clientAt(stage, forwarder);
    const id = await worker.demand(['CLIENT', 'ID']);
    const producer = await clientAt(stage, leader);
    const early = expectReply(worker, `BRPOP ${key} 20`, null);
    await stage.scheduler.sleep(300);
    stage.scheduler.after(500, cut(stage, all, forwarder));
    await expectReply(producer, `LPUSH ${key} job`, 1);
    await stage.scheduler.sleep(100);
    await Promise.all([expectReply(operator, `CLIENT UNBLOCK ${id}`, 1), early]);
    await expectReply(producer, `BRPOP ${key} 5`, [key, 'job']);

    const pop = expectReply(worker, `BRPOP ${key} 20`, [key, 'job']);
    await stage.scheduler.sleep(300);
    delay(stage, all, forwarder, 200);
    await expectReply(producer, `LPUSH ${key} job`, 1);
    while ((await producer.demand(['LLEN', key])) !== 0) await stage.scheduler.sleep(5);
    await Promise.all([expectReply(operator, `CLIENT UNBLOCK ${id}`, 0), pop]);
  },
};

/** XREAD with `$` skips no entry once it waits in its shard, even if that has not answered. */
export const readerIsNotAnswered: Scenario = {
  ...withForwarder,
  settings: longTimeOut,
  async play(stage, { leader, forwarder }) {
    const writer = await clientAt(stage, leader);
    const reader = await clientAt(stage, forwarder);
    stage.scheduler.after(5_000, cut(stage, all, forwarder));
    const read = reader.send(['XREAD', 'BLOCK', '20000', 'STREAMS', key, '$']);
    await stage.scheduler.sleep(200);
    const hasBegun = leader.server?.components.coordinator.stateMachine.waiters.size === 1;
    await expectReply(writer, `XADD ${key} 1-1 a b`, '1-1');
    await stage.scheduler.sleep(9_000);
    await expectReply(writer, `XADD ${key} 2-1 a b`, '2-1');
    const isFirstSkipped = String(replyOf(await read)).startsWith(`${key},2-1`);
    assert.ok(!(hasBegun && isFirstSkipped), 'a reader that waited has skipped an entry');
  },
};

/** Writes and reads in turn need few round trips, and a repeated read sees no later write. */
export const alternatingPipeline: Scenario = {
  ...withForwarder,
  settings: longTimeOut,
  async play(stage, { forwarder }) {
    const client = await clientAt(stage, forwarder);
    await expectReply(client, `SET ${key} 0`, 'OK');
    delay(stage, forwarder, all, 20);
    const counts = Array.from({ length: 100 }, (_, i) => i + 1);
    const send = async (from: number) => {
      const calls = await client.pipeline(
        counts.slice(50).flatMap(() => [
          ['INCR', key],
          ['GET', key],
        ]),
      );
      const expected = counts.slice(from, from + 50).flatMap((count) => [count, String(count)]);
      assert.deepEqual(calls.map(replyOf), expected, 'a read sees another write than its own');
    };
    const startMs = stage.scheduler.now;
    await send(0);
    assert.ok(stage.scheduler.now - startMs < 200, 'each pair takes a round trip');
    // The replies to most of the second pipeline are lost.
    stage.scheduler.after(25, () => stage.scheduler.after(4_000, cut(stage, all, forwarder)));
    await send(50);
  },
};
