/** Runs a seed, and returns its violation or null. */
export type RunSeed = (seed: number) => Promise<string | null>;

export interface Finding {
  readonly seed: number;
  /** The number of seeds that have run, including this one. */
  readonly attempts: number;
  readonly violation: string;
}

/**
 * Runs the seeds until one shows the mutant, and returns null if none does. A seed that also fails
 * without the mutant proves nothing.
 */
export async function hunt(
  seeds: Iterable<number>,
  runMutated: RunSeed,
  runOriginal: RunSeed,
): Promise<Finding | null> {
  let attempts = 0;
  for (const seed of seeds) {
    attempts++;
    const violation = await runMutated(seed);
    if (violation !== null && (await runOriginal(seed)) === null) {
      return { seed, attempts, violation };
    }
  }
  return null;
}
