import { availableParallelism, loadavg, networkInterfaces, totalmem } from 'node:os';
import { performance } from 'node:perf_hooks';
import process from 'node:process';
import { getHeapSpaceStatistics, getHeapStatistics } from 'node:v8';
import { ReplyEncoder } from '@kiwi/resp-protocol';

/** What a server knows about its process and machine, mostly for INFO and MEMORY. */
export interface ProcessView {
  readonly pid: number;
  readonly executable: string;
  /** The operating system and the processor, such as `linux x64`. */
  readonly system: string;
  readonly nodeVersion: string;
  /** The CPU time since the start, in microseconds. */
  cpuUsage(): { readonly user: number; readonly system: number };
  /** The memory in use, in bytes. */
  memoryUsage(): Readonly<Record<'rss' | 'heapUsed' | 'heapTotal' | 'external', number>>;
  heapLimitBytes(): number;
  machineMemoryBytes(): number;
  /** The idle buffers for replies, which all servers of the process share. */
  replyPoolBytes(): number;
  /** The lines of MEMORY MALLOC-STATS. */
  heapReport(): readonly string[];
  collectGarbage(): void;
  /** From now on, the heap holds little garbage, at the cost of more collections. */
  keepHeapTight(): void;
  /** Returns memory beyond the estimate to the system when idle. Call it once a second. */
  shrinkWhenIdle(usedBytes: number): void;
  /** How often the event loop has turned since the start, and how long it was busy. */
  eventLoop(): { readonly cycles: number; readonly busyMs: number };
  /** The cores that the process may use, minus the machine's load average. */
  freeCores(): number;
  /** The share of the last minute's periods in which a CPU quota has stopped the process. */
  throttledShare(): number;
  /** The IP addresses of this machine. Protected mode admits clients from them. */
  ownAddresses(): readonly string[];
}

// As in Redis, the machine's memory is read once. V8 fixes the limit of its heap at the start.
let machineMemoryBytes: number | undefined;
let heapLimitBytes: number | undefined;

/** Reading the RSS takes a sixth of INFO's CPU time. Redis samples it ten times a second too. */
const rssSample = { bytes: 0, untilMs: 0 };

function memoryUsage(): ReturnType<ProcessView['memoryUsage']> {
  const nowMs = performance.now();
  if (nowMs >= rssSample.untilMs)
    Object.assign(rssSample, { bytes: process.memoryUsage.rss(), untilMs: nowMs + 100 });
  const heap = getHeapStatistics();
  const { used_heap_size: heapUsed, total_heap_size: heapTotal, external_memory: external } = heap;
  return { rss: rssSample.bytes, heapUsed, heapTotal, external };
}

/** The process that runs this code. It leaves garbage to V8, unless the program steers that. */
export const realProcess: ProcessView = {
  pid: process.pid,
  executable: process.execPath,
  system: `${process.platform} ${process.arch}`,
  nodeVersion: process.version,
  cpuUsage: () => process.cpuUsage(),
  memoryUsage,
  heapLimitBytes: () => (heapLimitBytes ??= getHeapStatistics().heap_size_limit),
  machineMemoryBytes: () => (machineMemoryBytes ??= totalmem()),
  replyPoolBytes: () => ReplyEncoder.pooledBytes,
  heapReport: () => [
    ...Object.entries(getHeapStatistics()).map(([name, value]) => `${name}: ${value}`),
    ...getHeapSpaceStatistics().map(
      (space) =>
        `${space.space_name}: ${space.space_used_size} used of ${space.space_size}, ${space.space_available_size} available`,
    ),
  ],
  collectGarbage: () => undefined,
  keepHeapTight: () => undefined,
  shrinkWhenIdle: () => undefined,
  eventLoop: () => ({
    // Bun and Deno do not count them.
    cycles: performance.nodeTiming?.uvMetricsInfo?.loopCount ?? 0,
    busyMs: performance.eventLoopUtilization().active,
  }),
  freeCores: () => Math.max(0, availableParallelism() - (loadavg()[0] ?? 0)),
  throttledShare: () => 0,
  ownAddresses: () =>
    Object.values(networkInterfaces()).flatMap((ends) => ends?.map((end) => end.address) ?? []),
};
