import type { Stage } from '../../stage/stage.ts';

/** A deadline and a timestamp are both rounded to milliseconds. */
export const roundingMs = 2;

/** Returns a function that tells, after the faults, how much too early a key may have expired. */
export function watchClockError(stage: Stage): () => number {
  // A machine that has left the cluster may have been its leader.
  const machines = new Set(stage.cluster.machines);
  stage.onStir(() => stage.cluster.machines.forEach((machine) => machines.add(machine)));
  return () => {
    const aheadMs = [...machines]
      .flatMap(({ clock }) => clock.errors)
      .flatMap((error) => [error.shownFromMs - error.fromMs, error.shownToMs - error.toMs]);
    // One clock may be behind when it sets the deadline, and another one ahead later.
    return roundingMs + Math.max(0, ...aheadMs) - Math.min(0, ...aheadMs);
  };
}
