import { setTimeout as sleep } from 'node:timers/promises';
import type { Settings } from '../options.ts';

const firstWarningMs = 5000;

/**
 * Repeats an attempt until it names no obstacle. The wait has no end of its own, because the other
 * members may start much later, so it says from time to time what it waits for.
 */
export async function waitFor(
  { signal, warn }: Pick<Settings, 'signal' | 'warn'>,
  attempt: () => Promise<string | null>,
): Promise<void> {
  const startMs = performance.now();
  for (let warningMs = firstWarningMs; ;) {
    signal?.throwIfAborted();
    const obstacle = await attempt();
    if (obstacle === null) return;
    const waitedMs = performance.now() - startMs;
    if (waitedMs >= warningMs) {
      warn(`it is not ready yet (${obstacle})`);
      warningMs = 2 * waitedMs;
    }
    await sleep(Math.min(20 + waitedMs / 10, 500));
  }
}
