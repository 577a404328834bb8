// Moves that are interrupted, and the keys that they carry.
import assert from 'node:assert/strict';
import { keySlot } from '@kiwi/keyspace';
import type { SimulatedClient } from '../../clients/simulated-client.ts';
import type { SimulatedProcess } from '../../machines/simulated-process.ts';
import { untilServing, within } from '../../stage/waiting.ts';
import { checkpoint, clientAt, expectReply } from '../cast.ts';
import {
  endMoves,
  growing,
  interceptCalls,
  moveUntil,
  movingCastOf,
  shrinking,
  smallMoves,
} from '../moving-cast.ts';
import { beginResharding, untilStep } from '../resharding-cast.ts';
import type { Scenario } from '../run-scenario.ts';

const manyKeys = Array.from({ length: 500 }, (_, i) => `{a}${i}`);

async function setMany(client: SimulatedClient): Promise<void> {
  await client.demand(['MSET', ...manyKeys.flatMap((key) => [key, 'value'])]);
}

async function expectMany(client: SimulatedClient): Promise<void> {
  assert.equal(await client.demand(['EXISTS', ...manyKeys]), manyKeys.length, 'keys are lost');
}

/** The keys arrive although the machine dies before the copy has begun. */
export const crashWhileFrozen: Scenario = {
  ...shrinking,
  async play(stage) {
    const { source } = await movingCastOf(stage);
    await expectReply(await clientAt(stage, source), 'SET a 1', 'OK');
    await moveUntil(stage, 'FREEZE');
    source.machine.kill();
    source.machine.start();
    await untilServing(stage);
    await stage.scheduler.sleep(1_000);
    await expectReply(await clientAt(stage, source), 'GET a', '1');
    await endMoves(stage);
  },
};

/** Nobody counts released keys, and both shards complete the move from their checkpoints. */
export const crashAfterRelease: Scenario = {
  ...shrinking,
  async play(stage) {
    const { source, target } = await movingCastOf(stage);
    const client = await clientAt(stage, source);
    await expectReply(client, 'SET a 1', 'OK');
    await moveUntil(stage, 'RELEASE');
    // ACTIVATE has not left the source yet.
    source.loop.pause();
    await checkpoint(target);
    target.loop.pause();
    source.loop.resume();
    await expectReply(client, `CLUSTER COUNTKEYSINSLOT ${keySlot('a')}`, 0);
    await checkpoint(source);
    source.machine.kill();
    source.machine.start();
    await untilServing(stage);
    await stage.scheduler.sleep(1_000);
    await expectReply(await clientAt(stage, source), 'GET a', '1');
    await endMoves(stage);
  },
};

/** A key that is deleted after a cancelled copy does not return with the next one. */
export const cancelledCopy: Scenario = {
  ...growing,
  ...smallMoves,
  async play(stage) {
    const { source, target } = await movingCastOf(stage);
    const client = await clientAt(stage, source);
    await setMany(client);
    await moveUntil(stage, 'FREEZE');
    target.loop.pause();
    stage.scheduler.after(1_500, () => target.loop.resume());
    await expectReply(client, `DEL ${manyKeys.join(' ')}`, manyKeys.length);
    await endMoves(stage);
    await expectReply(client, 'DBSIZE', 0);
  },
};

/** A first piece that arrives after the end of its move does not occupy the target for ever. */
export const pieceAfterDiscard: Scenario = {
  ...shrinking,
  async play(stage) {
    const { source, target } = await movingCastOf(stage);
    const client = await clientAt(stage, source);
    await expectReply(client, 'SET a 1', 'OK');
    const late: (() => Promise<unknown>)[] = [];
    interceptCalls(source, 'stagePieces', (send) => {
      if (late.length > 0) return send();
      late.push(send);
      return Promise.reject(new Error('it did not answer in time'));
    });
    interceptCalls(source, 'discardMove', async (send) => {
      const answer = await send();
      await Promise.allSettled(late.map((sendLate) => sendLate()));
      return answer;
    });
    await moveUntil(stage, 'CANCEL');
    await within(stage, 5_000, 'the next move', untilStep(stage, 'ACTIVATE', 'a'));
    await expectReply(await clientAt(stage, target), 'GET a', '1');
  },
};

/** A former leader, whose FREEZE comes late, adds no pieces to the copy of its successor. */
export const twoLeadersPlanOneMove: Scenario = {
  shards: 2,
  moveLimits: { ...smallMoves.moveLimits, keysMax: manyKeys.length },
  async play(stage, { leader }) {
    const { cluster, scheduler } = stage;
    const client = await clientAt(stage, leader);
    await setMany(client);
    const former = cluster.leaderOf(1) as SimulatedProcess;
    const coordinator = former.server?.components.coordinator;
    assert.ok(coordinator !== undefined);
    const commit = coordinator.commit.bind(coordinator);
    let hasLateFreeze = false;
    let lateCalls = 0;
    for (const process of cluster.processes.filter(({ shard }) => shard === 1)) {
      interceptCalls(process, 'stagePieces', async (send) => {
        if (process === former && !coordinator.isLeader) lateCalls++;
        // The successor's move stays frozen until the former leader has seen it.
        while (!hasLateFreeze) await scheduler.sleep(10);
        return send();
      });
    }
    const frozen = moveUntil(stage, 'FREEZE');
    coordinator.commit = async (...frames) => {
      if (!frames[0]?.args.includes('KIWI.FREEZE')) return commit(...frames);
      coordinator.commit = commit;
      former.loop.pause();
      await frozen;
      former.loop.resume();
      await commit(...frames);
      hasLateFreeze = true;
    };
    await frozen;
    await endMoves(stage);
    assert.equal(lateCalls, 0, 'the former leader has sent pieces');
    await expectMany(client);
  },
};

/** Moves grow beyond one DROP, and each follows the last in the same request. */
export const movesOverlap: Scenario = {
  ...shrinking,
  async play(stage) {
    const { source } = await movingCastOf(stage);
    const client = await clientAt(stage, source);
    const tags = Array.from({ length: 100 }, (_, i) => `{${i}}`);
    for (const tag of tags.filter((one) => stage.cluster.slots.ownerOf(one) === 1).slice(0, 20)) {
      await client.demand(['MSET', ...manyKeys.flatMap((key) => [tag + key, 'v'])]);
    }
    const coordinator = source.server?.components.coordinator;
    assert.ok(coordinator !== undefined);
    const commit = coordinator.commit.bind(coordinator);
    // With a slow log, the next FREEZE is on its way before a second DROP could be.
    coordinator.commit = (...frames) => commit(...frames).then(() => stage.scheduler.sleep(20));
    let offers = 0;
    interceptCalls(source, 'offerMove', (send) => {
      offers++;
      return send();
    });
    await beginResharding(stage, 1);
    await endMoves(stage);
    await expectReply(client, 'DBSIZE', 10_000);
    assert.equal(offers, 4, `${offers} offers for moves of 1,000, 2,000, 4,000 and 3,000 keys`);
  },
};

/** A key that is due while it moves expires once, in its new shard. */
export const expiryWhileFrozen: Scenario = {
  ...shrinking,
  settings: { 'notify-keyspace-events': 'Ex' },
  async play(stage) {
    const { source, target } = await movingCastOf(stage);
    const heard: unknown[] = [];
    const subscriber = await clientAt(stage, source, { onPush: (items) => heard.push(items[2]) });
    await subscriber.demand(['SUBSCRIBE', '__keyevent@0__:expired']);
    heard.length = 0;
    await expectReply(await clientAt(stage, source), 'SET a 1 EX 60', 'OK');
    await moveUntil(stage, 'FREEZE');
    target.loop.pause();
    source.machine.clock.stepMs = 60_000;
    await stage.scheduler.sleep(300);
    target.loop.resume();
    await endMoves(stage);
    await stage.scheduler.sleep(500);
    assert.deepEqual(heard, ['a'], `the subscriber hears [${heard.join()}]`);
  },
};

/** A key that has expired at the source does not return at a target whose clock is behind. */
export const targetClockIsBehind: Scenario = {
  ...shrinking,
  async play(stage) {
    const { source, target } = await movingCastOf(stage);
    const { clock } = source.machine;
    const client = await clientAt(stage, source);
    await expectReply(client, 'SET a 1 EX 60', 'OK');
    await moveUntil(stage, 'FREEZE');
    target.loop.pause();
    const leftMs = Number(await client.demand(['PTTL', 'a']));
    clock.stepMs = leftMs + 1;
    await expectReply(client, 'GET a', null);
    // After a larger step, the source would set its log's clock back and cancel the move.
    clock.stepMs = leftMs - 200;
    target.loop.resume();
    await untilStep(stage, 'ACTIVATE');
    await expectReply(client, 'GET a', null);
  },
};

/** A full source evicts only keys that stay. */
export const evictionWhileFrozen: Scenario = {
  ...growing,
  settings: { 'server-maxmemory-policy': 'allkeys-random', 'server-maxmemory-bytes': '3mb' },
  async play(stage) {
    const { source, target } = await movingCastOf(stage);
    const client = await clientAt(stage, source);
    await setMany(client);
    await moveUntil(stage, 'FREEZE');
    target.loop.pause();
    for (let i = 0; i < 4; i++) await client.send(['SET', `{b}${i}`, 'x'.repeat(1_000_000)]);
    await stage.scheduler.sleep(300);
    target.loop.resume();
    await untilStep(stage, 'ACTIVATE');
    await expectMany(client);
  },
};

/** A new shard without keys does not take half of the memory from the one that has them all. */
export const memoryFollowsKeys: Scenario = {
  ...growing,
  async play(stage) {
    const { source } = await movingCastOf(stage);
    await within(stage, 5_000, 'the start of the change', moveUntil(stage, 'FREEZE'));
    const { totalBytes = 0, machineBytes = 0 } = source.server?.components.capacity ?? {};
    assert.ok(totalBytes > 0.6 * machineBytes, `it may use ${totalBytes} of ${machineBytes} bytes`);
  },
};

/** A target that has become full since the change began gets no keys until it has room again. */
export const targetFillsUp: Scenario = {
  ...shrinking,
  settings: { 'server-maxmemory-bytes': '4mb' },
  moveLimits: { ...smallMoves.moveLimits, pieceBytes: 100_000 },
  async play(stage) {
    const { source, target } = await movingCastOf(stage);
    const client = await clientAt(stage, target);
    await client.demand(['MSET', 'd', 'earlier', 'a', 'x'.repeat(1_000_000)]);
    void beginResharding(stage, 1);
    await untilStep(stage, 'FREEZE', 'd');
    source.loop.pause();
    await client.demand(['SET', 'b', 'x'.repeat(2_500_000)]);
    // By then the target measures its room anew.
    await stage.scheduler.sleep(2_000);
    source.loop.resume();
    await stage.scheduler.sleep(2_000);
    assert.equal(stage.cluster.slots.ownerOf('a'), 1, 'a full shard has got more keys');
    await expectReply(client, 'DEL b', 1);
    await endMoves(stage);
  },
};
