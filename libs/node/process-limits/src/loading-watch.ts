import { getHeapSpaceStatistics } from 'node:v8';
import { ConfigError } from '@kiwi/kernel';
import { heapFlag, setSafetyFlags, suitableHeapBytes } from './engine-flags.ts';
import { collectGarbage } from './garbage-collector.ts';
import { availableMemoryBytes, heapLimitBytes } from './heap-limit.ts';
import { isNodeJs } from './runtime.ts';
import { mappedFileBytes } from './system-limits.ts';

const mebibyte = 1024 * 1024;
/** Each turn of the event loop loads megabytes, and V8 reports a collection only turns later. */
const lookMs = 1;
/**
 * Above these shares, V8 or the operating system would soon kill the process without an
 * explanation.
 */
const heapShareMax = 0.9;
const memoryShareMax = 0.95;

/**
 * Monitors the memory while a node loads its data. Otherwise V8 or the operating system would kill
 * a node whose data does not fit at each start, without an explanation.
 */
export class LoadingWatch {
  /** Rejects with advice when the data does not fit. */
  readonly exceeded: Promise<never>;
  readonly #timer: NodeJS.Timeout;

  constructor() {
    const { promise, reject } = Promise.withResolvers<never>();
    this.exceeded = promise;
    // The promise may reject when it is no longer awaited.
    this.exceeded.catch(() => undefined);
    setSafetyFlags();
    const heapMax = heapLimitBytes();
    const memoryMax = availableMemoryBytes();
    const excess = (): ConfigError | null => {
      let used = process.memoryUsage.rss();
      if (used > memoryMax * memoryShareMax) used -= mappedFileBytes();
      if (used > memoryMax * memoryShareMax) return memoryTooSmall(used, memoryMax);
      const live = isNodeJs ? oldGenerationBytes() : 0;
      return live > heapMax * heapShareMax ? heapTooSmall(live, heapMax, memoryMax) : null;
    };
    this.#timer = setInterval(() => {
      if (excess() === null) return;
      // Garbage is no reason to give up.
      if (isNodeJs) collectGarbage();
      const error = excess();
      if (error !== null) reject(error);
    }, lookMs);
    this.#timer.unref();
  }

  /** Call it when everything is loaded. */
  stop(): void {
    clearInterval(this.#timer);
  }
}

/** V8's limit leaves out the young generation. */
function oldGenerationBytes(): number {
  return getHeapSpaceStatistics()
    .filter((space) => !space.space_name.startsWith('new_'))
    .reduce((bytes, space) => bytes + space.space_used_size, 0);
}

function heapTooSmall(usedBytes: number, limitBytes: number, memoryBytes: number): ConfigError {
  const isKiwisChoice = suitableHeapBytes(memoryBytes) === limitBytes;
  const advice = isKiwisChoice
    ? 'Start the node where it has more memory, or keep its data on disk with storage.memory_bytes.'
    : 'Start the node with a larger heap, for example with the environment variable ' +
      `NODE_OPTIONS=${heapFlag(limitBytes * 2)} (MiB), on a machine that has this much memory.`;
  return new ConfigError(
    'KIWI_MEMORY_EXCEEDED',
    `the data do not fit into the JavaScript heap: ${inMebibytes(usedBytes)} of at most ${inMebibytes(limitBytes)} are in use, and ` +
      `not all is loaded. Nothing is lost. ${advice}`,
    { details: { usedBytes, limitBytes } },
  );
}

function memoryTooSmall(usedBytes: number, limitBytes: number): ConfigError {
  return new ConfigError(
    'KIWI_MEMORY_EXCEEDED',
    `the data do not fit into memory: the process takes ${inMebibytes(usedBytes)} of the ${inMebibytes(limitBytes)} that this machine ` +
      'or container has, and not all is loaded. Nothing is lost. Start the node where it has more memory, or keep ' +
      'its data on disk with storage.memory_bytes.',
    { details: { usedBytes, limitBytes } },
  );
}

function inMebibytes(bytes: number): string {
  return `${Math.round(bytes / mebibyte)} MiB`;
}
