import { performance } from 'node:perf_hooks';
import { getHeapSpaceStatistics } from 'node:v8';
import { requestCollection } from '@kiwi/keyspace';
import { trimAllocator } from './c-library.ts';
import { EmergencyCollection } from './emergency-collection.ts';
import { exposedCollector, favoringSize, keepHeapTight } from './engine-flags.ts';
import type { Collect } from './engine-flags.ts';
import { sharedMemoryBytes } from './heap-limit.ts';
import { IdleRelease } from './idle-release.ts';
import { isNodeJs } from './runtime.ts';
import { YoungGeneration } from './young-generation.ts';

let collector: Collect | undefined;

/** Collects all garbage of this thread, which does nothing else meanwhile. */
export function collectGarbage(): void {
  (collector ??= exposedCollector())();
}

const times = () => ({
  nowMs: performance.now(),
  busyMs: performance.eventLoopUtilization().active,
});

const youngGeneration = new YoungGeneration({
  bytes: () =>
    getHeapSpaceStatistics().find((space) => space.space_name === 'new_space')?.space_size ?? 0,
  times,
  collect: () => (collector ??= exposedCollector())({ type: 'minor' }),
});

/** What a server may ask of the garbage collector. `ProcessView` describes each function. */
export const garbageCollector = {
  collectGarbage,
  keepHeapTight,
  shrinkWhenIdle: (): void => youngGeneration.shrinkWhenIdle(),
};

function residentBytes(): number {
  try {
    return process.memoryUsage.rss();
  } catch {
    // Linux reports it in a file, and the process may have no descriptor left.
    return 0;
  }
}

const release = new IdleRelease({
  residentBytes,
  limitBytes: sharedMemoryBytes,
  times,
  collect: () => favoringSize(requestCollection),
  trim: trimAllocator,
});

/** Garbage can fill the reserve of an emergency in much less than the second between two ticks. */
const emergencyCheckMs = 50;
let emergency: EmergencyCollection | undefined;
let emergencyTimer: NodeJS.Timeout | undefined;

/** The timer runs only near the limit, so that an ordinary node has no further wake-ups. */
function watchForEmergency(isNeeded: boolean): void {
  clearInterval(emergencyTimer);
  if (!isNeeded) return;
  emergency ??= new EmergencyCollection({
    residentBytes,
    limitBytes: sharedMemoryBytes,
    nowMs: () => performance.now(),
    collectAtOnce: () => favoringSize(processCollector.collectGarbage),
  });
  emergencyTimer = setInterval(() => emergency?.check(), emergencyCheckMs).unref();
}

/** The same for a node that has its process to itself, and so accounts for all resident memory. */
export const processCollector = {
  ...garbageCollector,
  collectGarbage(): void {
    collectGarbage();
    if (isNodeJs) trimAllocator();
  },
  shrinkWhenIdle(usedBytes: number): void {
    youngGeneration.shrinkWhenIdle();
    if (!isNodeJs) return;
    release.tick(usedBytes);
    watchForEmergency(release.isTight);
  },
};
