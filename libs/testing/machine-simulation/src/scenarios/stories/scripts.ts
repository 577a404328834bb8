import { catchUpBySnapshot, clientAt, expectReply, isolate, shortLog } from '../cast.ts';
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
  async story(stage, cast) {
    const { leader, follower } = cast;
    // A pause lasts until an entry ends it.
    const mends = stage.cluster.machines.map(({ disk }) => disk.delaySyncs(200));
    const script = (await clientAt(stage, leader)).demand(longScript);
    while (!follower.server?.components.coordinator.stateMachine.isPaused)
      await stage.scheduler.sleep(5);
    const heal = isolate(stage, follower);
    for (const mend of mends) mend();
    await script;
    await stage.scheduler.sleep(3_000);
    await catchUpBySnapshot(stage, cast, heal);
    await stage.scheduler.sleep(1_000);
    await expectReply(await clientAt(stage, follower), 'GET key', '2');
  },
};
