import type { Outcome } from '../../../harness/outcome.ts';
import type { Outage } from '../../stage/nemesis.ts';

/** One RPUSH of a number. The times are in Unix ms, because programs report them too. */
export interface Push {
  readonly number: number;
  readonly began: number;
  readonly ended: number;
  readonly outcome: Outcome;
  readonly error: string | null;
}

type Times = Pick<Outage, 'began' | 'dead' | 'ended'>;

export interface PushFaults {
  /** Acknowledged numbers that no list has. */
  lost: number;
  /** Numbers that are there twice, although no library has sent them again after a kill. */
  repeated: number;
  /** Numbers whose push was refused, or never sent. */
  invented: number;
  /** Acknowledged numbers behind a higher one. */
  disordered: number;
}

/**
 * Compares what one client has pushed with its lists.
 *
 * @param retried the outages after which the client may have sent a push again
 */
export function faultsOfPushes(
  pushes: readonly Push[],
  lists: readonly (readonly number[])[],
  retried: readonly Times[],
): PushFaults {
  const faults = { lost: 0, repeated: 0, invented: 0, disordered: 0 };
  const copies = new Map<number, number>();
  for (const list of lists) {
    let highest = -1;
    for (const number of list) {
      copies.set(number, (copies.get(number) ?? 0) + 1);
      const outcome = pushes[number]?.outcome;
      // The client was ended during its last push, which it has not reported.
      if (outcome === 'refused' || number > pushes.length) faults.invented++;
      const isFirst = copies.get(number) === 1;
      if (isFirst && outcome === 'acknowledged' && number < highest) faults.disordered++;
      highest = Math.max(highest, number);
    }
  }
  for (const { number, began, ended, outcome } of pushes) {
    const count = copies.get(number) ?? 0;
    const retries = retried.filter((outage) => began <= outage.dead && ended >= outage.began);
    if (count === 0 && outcome === 'acknowledged') faults.lost++;
    if (count > 1 + retries.length) faults.repeated++;
  }
  return faults;
}

/** The errors that no outage explains. */
export function errorsBeside(
  outages: readonly Times[],
  calls: readonly Pick<Push, 'began' | 'ended' | 'error'>[],
): string[] {
  return calls
    .filter(({ began, ended }) => !outages.some((one) => began <= one.ended && ended >= one.began))
    .flatMap(({ error }) => error ?? []);
}
