// Every flag that Kiwi gives to V8 or to the C library, at the start or later.
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { availableMemoryBytes, configuredHeapBytes, flagValue, startFlags } from './heap-limit.ts';
import { inheritedDescriptors } from './inherited-descriptors.ts';
import { parentChannel } from './parent-channel.ts';
import { replaceProcess } from './replace-process.ts';
import { isNodeJs } from './runtime.ts';
import { dataLimitBytes } from './system-limits.ts';

const mebibyte = 1024 * 1024;
/** The rest of the memory is for small keys and values, which are stored outside the heap. */
const heapShare = 0.5;

/**
 * Kiwi judges the heap itself. V8 would end the process after four quick collections that leave
 * 80 % of it in use, which is normal for a full node.
 */
export const fullHeapFlag = '--no-detect-ineffective-gcs-near-heap-limit';

/**
 * Node.js 26 aborts if a collection discards optimized code during a fast call into C++, such as
 * `Buffer.copy`. No later release is known to be safe.
 */
const slowCallsFlag = '--no-turbo-fast-api-calls';

/** The heap that Kiwi chooses. By default, V8 limits it to 4 GiB whatever the machine has. */
export function suitableHeapBytes(memoryBytes: number): number {
  return Math.floor((memoryBytes * heapShare) / mebibyte) * mebibyte;
}

export function heapFlag(heapBytes: number): string {
  return `--max-old-space-size=${Math.ceil(heapBytes / mebibyte)}`;
}

/** A small young generation stays in the processor's caches. */
const youngFlag = '--max-semi-space-size=8';

/** Makes the C library allocate large memory ranges as huge pages, where Linux supports them. */
const withHugePages = { flags: [], env: { GLIBC_TUNABLES: 'glibc.malloc.hugetlb=1' } };

/**
 * `ulimit -d` counts the whole stack of each thread, and the buffers that the C library keeps after
 * their collection. V8 ends the process if those leave no room for its young generation.
 */
const underDataLimit = {
  flags: ['--v8-pool-size=1'],
  env: { GLIBC_TUNABLES: `glibc.malloc.mmap_threshold=${mebibyte / 4}` },
};

/**
 * Whether Node.js runs without Kiwi's flags. A heap size on its command line shows that Kiwi or
 * the user has chosen them. V8 refuses Kiwi's sizes beside one for the whole heap.
 */
export function lacksEngineFlags(): boolean {
  const hasSize = flagValue(startFlags(process.execArgv, ''), 'max-old-space-size') > 0;
  return isNodeJs && !hasSize && flagValue(startFlags(), 'max-heap-size') === 0;
}

/**
 * The flags and variables for the process of a node. A heap size from `NODE_OPTIONS` stays. Only
 * flags that Node.js documents belong here, because it exits if it does not know one.
 */
export function engineOptions(): { execArgv: string[]; env: NodeJS.ProcessEnv } {
  const tuning = dataLimitBytes() < Infinity ? underDataLimit : withHugePages;
  const env = { ...tuning.env, ...process.env };
  if (!lacksEngineFlags()) return { execArgv: process.execArgv, env };
  const heapBytes = configuredHeapBytes() ?? suitableHeapBytes(availableMemoryBytes());
  // A size of 0 would make the new process start anew as well.
  const flags = [heapFlag(Math.max(1, heapBytes)), youngFlag];
  return { execArgv: [...tuning.flags, ...process.execArgv, ...flags], env };
}

/** Starts Node.js again in the same process, because most flags only take effect at the start. */
export function replaceEngineFlags(): void {
  if (process.platform === 'win32' || !lacksEngineFlags()) return;
  const channel = parentChannel();
  if (channel === null) return;
  const { execArgv, env } = engineOptions();
  const args = [process.execPath, ...execArgv, ...process.argv.slice(1)];
  const descriptors = [...channel.descriptors, ...inheritedDescriptors()];
  try {
    replaceProcess(process.execPath, args, { ...env, ...channel.env }, descriptors);
  } catch {
    // Not permitted here. The node works with less memory, and warns when it starts.
  }
}

/**
 * Keeps V8 from ending a healthy process. These flags are internal, so a later release may lack
 * one. After the start, it then only prints a message.
 */
export function setSafetyFlags(): void {
  if (!isNodeJs) return;
  for (const flag of [fullHeapFlag, slowCallsFlag]) setFlagsFromString(flag);
}

/**
 * Completes the flags of a process that has its heap size. Call it before any code is loaded,
 * because V8 rejects all cached code after a change.
 */
export function completeEngineFlags(): void {
  if (!isNodeJs || lacksEngineFlags()) return;
  setSafetyFlags();
  // The main thread keeps its young generation. For others, the flag would cancel `resourceLimits`.
  setFlagsFromString('--max-semi-space-size=0');
}

/** V8 otherwise lets the heap grow to four times what the last collection has left. */
export function keepHeapTight(): void {
  if (!startFlags().includes('--heap-growing')) setFlagsFromString('--heap-growing-percent=25');
}

/**
 * A collection that starts within the action also shrinks the heap. After an ordinary one, Node.js
 * 22 and later keep the empty pages in a pool.
 */
export function favoringSize(action: () => void): void {
  if (startFlags().includes('--optimize-for-size')) return action();
  setFlagsFromString('--optimize-for-size');
  try {
    action();
  } finally {
    setFlagsFromString('--no-optimize-for-size');
  }
}

export type Collect = (options?: { readonly type: 'minor' }) => void;

/** The flag gives every new context a global `gc`, so it is set only for this moment. */
export function exposedCollector(): Collect {
  const exposed = runInNewContext('globalThis.gc') as Collect | undefined;
  if (exposed !== undefined) return exposed;
  setFlagsFromString('--expose-gc');
  try {
    return runInNewContext('gc') as Collect;
  } finally {
    setFlagsFromString('--no-expose-gc');
  }
}
