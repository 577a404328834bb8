import type { Cancel } from '@kiwi/kernel';
import type { Stage } from '../stage/stage.ts';
import { untilServing } from '../stage/waiting.ts';

/** By then the processes have found each other again after a restart. */
const calmingMs = 3_000;

/** Until the result is called, no client may get an error or lose its connection. */
export async function beginCalm(stage: Stage): Promise<Cancel> {
  const { cluster, faults, scheduler } = stage;
  await untilServing(stage);
  await scheduler.sleep(calmingMs);
  stage.note('run', 'clients must notice nothing from now on');
  stage.reached('a calm resharding');
  faults.calmFromMs = scheduler.now;
  // With a tiny log, even a healthy member may need a checkpoint, and loses the replies in it.
  const stopWatching = cluster.onLog(({ event }) => {
    if (event === 'checkpoint_installed') faults.calmFromMs = scheduler.now + calmingMs;
  });
  return () => {
    stopWatching();
    faults.calmFromMs = Infinity;
  };
}
