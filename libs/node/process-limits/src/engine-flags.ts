import { availableMemoryBytes, configuredHeapBytes } from './heap-limit.ts';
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
 * These releases of Node.js abort if a collection discards optimized code during a fast call into
 * C++, such as `Buffer.copy`. The list is closed, because a later release may not know the flag.
 */
const withUnsafeFastCalls = /^(25|26)\./;

/**
 * V8 flags suitable for a database. By default, V8 limits its heap to 4 GiB whatever the machine
 * has.
 */
export function engineFlags(
  memoryBytes: number,
  heapBytes: number | null = null,
  nodeVersion = process.versions.node,
): readonly string[] {
  const heapMebibytes = Math.floor((heapBytes ?? memoryBytes * heapShare) / mebibyte);
  return [
    `--max-old-space-size=${heapMebibytes}`,
    // A small young generation stays in the processor's caches.
    '--max-semi-space-size=8',
    fullHeapFlag,
    ...(withUnsafeFastCalls.test(nodeVersion) ? ['--no-turbo-fast-api-calls'] : []),
  ];
}

/** Makes the C library allocate large memory ranges as huge pages, where Linux supports them. */
export const engineEnvironment = { GLIBC_TUNABLES: 'glibc.malloc.hugetlb=1' };

/**
 * `ulimit -d` counts the whole stack of each thread, and the buffers that the C library keeps after
 * their collection. V8 ends the process if those leave no room for its young generation.
 */
const underDataLimit = {
  flags: ['--v8-pool-size=1'],
  env: { GLIBC_TUNABLES: `glibc.malloc.mmap_threshold=${mebibyte / 4}` },
};

/**
 * Starts Node.js again with {@link engineFlags} in the same process, because the flags only take
 * effect at the start. A heap size from `NODE_OPTIONS` stays. It does nothing if the command line
 * of Node.js has a heap size, as it has the second time.
 */
export function replaceEngineFlags(): void {
  if (process.platform === 'win32' || !isNodeJs) return;
  // With a parent process, the channel to it would be lost.
  if (configuredHeapBytes(process.execArgv, '') !== null || process.channel) return;
  const tuning =
    dataLimitBytes() < Infinity ? underDataLimit : { flags: [], env: engineEnvironment };
  const flags = [
    ...tuning.flags,
    ...process.execArgv,
    ...engineFlags(availableMemoryBytes(), configuredHeapBytes()),
  ];
  const env = { ...tuning.env, ...process.env };
  try {
    replaceProcess(process.execPath, [process.execPath, ...flags, ...process.argv.slice(1)], env);
  } catch {
    // Not permitted here. The node works with less memory, and logs this when it starts.
  }
}
