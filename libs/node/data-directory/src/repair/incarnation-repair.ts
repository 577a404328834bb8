import type { Logger, Randomness } from '@kiwi/kernel';

export interface Incarnation {
  /** The number of this incarnation of the node's process. */
  readonly incarnation: number;
  /** Makes the numbers of all later incarnations higher than this one. */
  readonly raiseIncarnation: (above: number) => Promise<unknown>;
}

/** The new incarnation exceeds the known one by up to this much. */
const leapMax = 2 ** 24;

/**
 * A node that has lost its data takes its incarnation from the wall clock. If an earlier
 * incarnation had a later clock, the log ignores all writes of this incarnation. The node then
 * needs a higher incarnation and a restart.
 *
 * @param onPrepared is called when the node must be started again
 * @returns what takes the higher incarnation that the log knows. Only its first call counts.
 */
export function incarnationRepair(
  data: Incarnation,
  random: Pick<Randomness, 'next'>,
  logger: Logger,
  onPrepared: () => void,
): (known: number) => void {
  let hasBegun = false;
  async function repair(known: number): Promise<void> {
    // Entries that are not applied yet may have the next numbers, or that of an earlier repair.
    // The node would take them for its own.
    const leap = Math.floor(random.next() * leapMax);
    // After a failure, the next incarnation finds the same and tries again.
    const failure = await data.raiseIncarnation(known + leap).then(
      () => null,
      (error: unknown) => ({ error }),
    );
    logger.warn('incarnation_superseded', { incarnation: data.incarnation, known, ...failure });
    onPrepared();
  }
  return (known) => {
    if (!hasBegun) void repair(known);
    hasBegun = true;
  };
}
