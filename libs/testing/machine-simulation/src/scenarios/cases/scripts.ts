import assert from 'node:assert/strict';
import {
  catchUpBySnapshot,
  checkpoint,
  clientAt,
  delaySyncs,
  expectReply,
  isolate,
  noMemory,
  shortLog,
} from '../cast.ts';
import type { Scenario } from '../run-scenario.ts';

/** It pauses after each million rounds, between its two writes. */
const longScript = [
  'EVAL',
  "redis.call('INCR', KEYS[1]) for i = 1, 4200000 do end return redis.call('INCR', KEYS[1])",
  '1',
  'key',
];

/** A member serves again after a snapshot has replaced the script in which it had paused. */
export const scriptEndsInSnapshot: Scenario = {
  settings: shortLog,
  async play(stage, cast) {
    const { leader, follower } = cast;
    // A pause lasts until an entry ends it.
    const mend = delaySyncs(stage, 200);
    const script = (await clientAt(stage, leader)).demand(longScript);
    while (!follower.server?.components.coordinator.stateMachine.isPaused)
      await stage.scheduler.sleep(5);
    const heal = isolate(stage, follower);
    mend();
    await script;
    await stage.scheduler.sleep(3_000);
    await catchUpBySnapshot(stage, cast, heal);
    await stage.scheduler.sleep(1_000);
    await expectReply(await clientAt(stage, follower), 'GET key', '2');
  },
};

/** A script that has begun to write goes on when the disk of a follower fills up. */
export const diskFillsDuringScript: Scenario = {
  settings: noMemory,
  async play(stage, { leader, follower }) {
    const client = await clientAt(stage, leader);
    await client.demand(['SET', 'filler', 'x'.repeat(100_000)]);
    await checkpoint(follower);
    delaySyncs(stage, 400);
    // That is enough for the log, but not for the next checkpoint.
    follower.machine.disk.fill(50_000);
    assert.equal(await client.demand(longScript), 2);
    assert.ok(leader.server?.components.coordinator.memory.fullDisk, 'no disk is known to be full');
  },
};
