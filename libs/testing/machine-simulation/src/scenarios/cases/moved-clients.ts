// What a client has left in a shard when its slot moves: waits, watches, cached keys and scripts.
import assert from 'node:assert/strict';
import { replyOf } from '../../clients/call.ts';
import type { SimulatedProcess } from '../../machines/simulated-process.ts';
import { all, clientAt, cut, expectReply } from '../cast.ts';
import {
  endMoves,
  expectReplies,
  growing,
  holdEarlierMove,
  interceptCalls,
  keepTable,
  moveUntil,
  movingCastOf,
  shrinking,
  smallMoves,
} from '../moving-cast.ts';
import { reshard, untilStep } from '../resharding-cast.ts';
import type { Scenario } from '../run-scenario.ts';

/** Waits go on in the new shard, a reader keeps its position, and a cached key is given up. */
export const waitsFollowTheirKeys: Scenario = {
  ...shrinking,
  async play(stage) {
    const { source, target, bystander } = await movingCastOf(stage);
    let isCached = true;
    const caching = await clientAt(stage, source, {
      protocol: 3,
      onPush: () => (isCached = false),
    });
    await expectReply(caching, 'CLIENT TRACKING ON', 'OK');
    await caching.demand(['GET', '{a}cached']);
    const calls = [];
    for (const process of [source, bystander]) {
      for (const command of ['BRPOP a 3', 'XREAD BLOCK 3000 STREAMS {a}s $'])
        calls.push((await clientAt(stage, process)).send(command.split(' ')));
    }
    const writer = await clientAt(stage, target);
    await moveUntil(stage, 'ACTIVATE');
    // The waits begin again only after the writes.
    for (const { loop } of [source, bystander]) {
      loop.pause();
      stage.scheduler.after(200, () => loop.resume());
    }
    await expectReply(writer, 'XADD {a}s 1-1 f v', '1-1');
    await expectReply(writer, 'LPUSH a job job', 2);
    await expectReply(writer, 'SET {a}cached new', 'OK');
    // Later, the end of the emptied shard invalidates everything anyway.
    assert.ok(!isCached, 'the client keeps an outdated value');
    const served = [['a', 'job'], [['{a}s', [['1-1', ['f', 'v']]]]]];
    await expectReplies(calls, [...served, ...served]);
  },
};

/** A watched key changes while it is in another shard, and returns before EXEC. */
export const watchedKeyReturns: Scenario = {
  ...shrinking,
  async play(stage) {
    const { source, bystander } = await movingCastOf(stage);
    const early = await clientAt(stage, source);
    const late = await clientAt(stage, bystander);
    await expectReply(early, 'WATCH a', 'OK');
    const learn = keepTable(stage, bystander);
    await reshard(stage, 1);
    await expectReply(late, 'WATCH a', 'OK');
    learn();
    await expectReply(await clientAt(stage, source), 'SET a changed', 'OK');
    await reshard(stage, 2);
    await endMoves(stage);
    assert.equal(stage.cluster.slots.ownerOf('a'), 1);
    for (const client of [early, late])
      assert.equal(replyOf(await client.transaction([['SET', 'a', '1']])), null, 'EXEC runs');
  },
};

/**
 * A job whose worker has left returns to its queue, which is in another shard by then. It returns
 * once, although the first answer of that shard is lost.
 */
export const jobReturnsToMovedQueue: Scenario = {
  shards: 2,
  ...smallMoves,
  async play(stage, { leader }) {
    const { cluster, scheduler } = stage;
    const source = cluster.leaderOf(1) as SimulatedProcess;
    const leading = [leader.machine, source.machine];
    const follower = cluster.processes.find(
      ({ shard, machine }) => shard === 1 && !leading.includes(machine),
    ) as SimulatedProcess;
    const producer = await clientAt(stage, source);
    const worker = await clientAt(stage, follower);
    let answers = 0;
    interceptCalls(source, 'receiveStray', async (send) => {
      const answer = await send();
      if (++answers === 1) throw new Error('the connection was lost');
      return answer;
    });
    const goOn = await holdEarlierMove(stage, producer);
    await expectReply(producer, 'LPUSH a job', 1);
    const heal = cut(stage, all, follower);
    void worker.send(['BRPOP', 'a', '0']);
    await scheduler.sleep(50);
    await expectReply(producer, 'LLEN a', 0);
    worker.close();
    goOn();
    await untilStep(stage, 'ACTIVATE', 'a');
    heal();
    await expectReply(producer, 'BRPOP a 5', ['a', 'job']);
    await endMoves(stage);
    await expectReply(producer, 'LLEN a', 0);
  },
};

/** A new shard has the scripts and functions, also those that release 1.1 has loaded. */
export const scriptsFollowTheirKeys: Scenario = {
  ...growing,
  async play(stage) {
    const { source } = await movingCastOf(stage);
    const loader = await clientAt(stage, source);
    const caller = await clientAt(stage, source);
    const library = "#!lua name=l\nredis.register_function('f', function() return 2 end)";
    const sha = await loader.demand(['SCRIPT', 'LOAD', 'return 1']);
    await loader.demand(['FUNCTION', 'LOAD', library]);
    const { applier, stateMachine } = source.server?.components.coordinator ?? assert.fail();
    applier.load(stateMachine.appliedIndex, { ...applier.save(), libraryChanges: null });
    await moveUntil(stage, 'FREEZE');
    await endMoves(stage);
    await expectReply(caller, `EVALSHA ${String(sha)} 1 a`, 1);
    await expectReply(caller, 'FCALL f 1 a', 2);
  },
};
