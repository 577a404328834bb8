import type { Stage } from '../../stage/stage.ts';
import type { ClockError } from '../../time/machine-clock.ts';

/** A deadline and a timestamp are both rounded to milliseconds. */
export const roundingMs = 2;
/** A leader notices a wrong clock beyond the tolerance of an agreement, and a slow round trip. */
const unnoticedMs = 7_000;

/** Returns a function that tells, after the faults, how much too early a key may have expired. */
export function watchClockError(stage: Stage): () => number {
  // A machine that has left the cluster may have been its leader.
  const machines = new Set(stage.cluster.machines);
  stage.onStir(() => stage.cluster.machines.forEach((machine) => machines.add(machine)));
  // An only voter has no clock to compare its own with.
  let hasBeenAlone = stage.plan.machines === 1 || stage.plan.replicas === 1;
  stage.cluster.onLog(({ process }) => {
    const members = process.server?.components.raft.membership.members ?? [];
    hasBeenAlone ||= members.filter(({ role }) => role === 'voter').length === 1;
  });
  return () => {
    const errors = [...machines].map(({ clock }) => clock.errors);
    const aheadMs = errors.flatMap((own) => {
      // A drift also misleads the comparison, and a member remembers the clock of a dead peer.
      const excuses = errors.flatMap((some) => (some === own ? some.filter(isDrift) : some));
      return own.flatMap((error) => {
        const isOutvoted = !hasBeenAlone && excuses.every(({ fromMs }) => fromMs > error.toMs);
        return leadsOf(error).map((ms) => (isOutvoted ? Math.min(ms, unnoticedMs) : ms));
      });
    });
    // One clock may be behind when it sets the deadline, and another one ahead later.
    return roundingMs + Math.max(0, ...aheadMs) - Math.min(0, ...aheadMs);
  };
}

/** How far the clock was ahead at the beginning and at the end. */
function leadsOf({ fromMs, toMs, shownFromMs, shownToMs }: ClockError): [number, number] {
  return [shownFromMs - fromMs, shownToMs - toMs];
}

function isDrift(error: ClockError): boolean {
  const [first, last] = leadsOf(error);
  return Math.abs(first - last) > 0.01;
}
