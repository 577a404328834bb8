import assert from 'node:assert/strict';
import type { SimulatedProcess } from '../../machines/simulated-process.ts';
import type { Stage } from '../../stage/stage.ts';
import {
  catchUpBySnapshot,
  clientAt,
  expectReply,
  isolate,
  keyOf,
  neighbourOf,
  shortLog,
} from '../cast.ts';
import type { Scenario } from '../run-scenario.ts';

const key = keyOf(0);

/** Caches the key at a process. The result checks that the client is told to forget it. */
async function cacheAt(stage: Stage, process: SimulatedProcess): Promise<() => Promise<void>> {
  let isCached = true;
  const client = await clientAt(stage, process, { protocol: 3, onPush: () => (isCached = false) });
  await expectReply(client, 'CLIENT TRACKING ON', 'OK');
  await client.demand(['GET', key]);
  return async () => {
    await stage.scheduler.sleep(1_000);
    assert.ok(!isCached, 'the client keeps an outdated value');
  };
}

export const cachedKeyExpires: Scenario = {
  machines: 1,
  async play(stage, { leader }) {
    await expectReply(await clientAt(stage, leader), `SET ${key} old PX 300`, 'OK');
    const expectInvalidation = await cacheAt(stage, leader);
    await expectInvalidation();
  },
};

export const cachedKeyChangesInSnapshot: Scenario = {
  settings: shortLog,
  async play(stage, cast) {
    const expectInvalidation = await cacheAt(stage, cast.follower);
    const heal = isolate(stage, cast.follower);
    await expectReply(await clientAt(stage, cast.leader), `SET ${key} new`, 'OK');
    await catchUpBySnapshot(stage, cast, heal);
    await expectInvalidation();
  },
};

export const trackingProcessDies: Scenario = {
  shards: 2,
  async play(stage, { leader, follower }) {
    const expectInvalidation = await cacheAt(stage, neighbourOf(follower));
    follower.loop.end();
    await expectReply(await clientAt(stage, leader), `SET ${key} new`, 'OK');
    await expectInvalidation();
  },
};
