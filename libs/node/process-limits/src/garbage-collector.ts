import { performance } from 'node:perf_hooks';
import { getHeapSpaceStatistics } from 'node:v8';
import { exposedCollector, keepHeapTight } from './engine-flags.ts';
import type { Collect } from './engine-flags.ts';
import { YoungGeneration } from './young-generation.ts';

let collector: Collect | undefined;

/** Collects all garbage of this thread, which does nothing else meanwhile. */
export function collectGarbage(): void {
  (collector ??= exposedCollector())();
}

const youngGeneration = new YoungGeneration({
  bytes: () =>
    getHeapSpaceStatistics().find((space) => space.space_name === 'new_space')?.space_size ?? 0,
  times: () => ({ nowMs: performance.now(), busyMs: performance.eventLoopUtilization().active }),
  collect: () => (collector ??= exposedCollector())({ type: 'minor' }),
});

/** What a server may ask of the garbage collector. `ProcessView` describes each function. */
export const garbageCollector = {
  collectGarbage,
  keepHeapTight,
  shrinkWhenIdle: (): void => youngGeneration.shrinkWhenIdle(),
};
