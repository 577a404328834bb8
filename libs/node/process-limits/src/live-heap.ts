import { PerformanceObserver, constants, performance } from 'node:perf_hooks';
import type { PerformanceEntry } from 'node:perf_hooks';
import { getHeapStatistics } from 'node:v8';
import { isNodeJs } from './runtime.ts';

/** A forced collection blocks the node, so the next one waits for a multiple of its duration. */
const pauseFactor = { afterChange: 20, otherwise: 200 };
const durationMsMin = 25;
/** The data count as changed when their estimate has fallen below this share. */
const shrunkShare = 0.99;

export interface Heap {
  /** The bytes in use, with garbage. */
  readonly usedBytes: () => number;
  readonly collect: () => void;
  /** Returns monotonic milliseconds. */
  readonly now: () => number;
}

/** The size of the heap without its garbage, which only a major collection reveals. */
export class LiveHeap {
  readonly #heap: Heap;
  #bytes = 0;
  #forced = { atMs: -Infinity, durationMs: 0, bytes: 0, estimatedBytes: 0 };

  constructor(heap: Heap) {
    this.#heap = heap;
  }

  /** A major collection has left so many bytes. */
  collected(bytes: number): void {
    this.#bytes = bytes;
  }

  /** See `ProcessFacts.liveHeapBytes`. */
  bytes(highBytes: number, estimatedBytes: number): number {
    if (this.#bytes <= highBytes) return this.#bytes;
    const { usedBytes, collect, now } = this.#heap;
    this.#bytes = Math.min(this.#bytes, usedBytes());
    if (this.#bytes <= highBytes || !this.#isDue(highBytes, estimatedBytes)) return this.#bytes;
    const startedMs = now();
    collect();
    this.#bytes = usedBytes();
    const durationMs = Math.max(durationMsMin, now() - startedMs);
    this.#forced = { atMs: now(), durationMs, bytes: this.#bytes, estimatedBytes };
    return this.#bytes;
  }

  #isDue(highBytes: number, estimatedBytes: number): boolean {
    const last = this.#forced;
    const isChanged = last.bytes <= highBytes || estimatedBytes < last.estimatedBytes * shrunkShare;
    const factor = isChanged ? pauseFactor.afterChange : pauseFactor.otherwise;
    return this.#heap.now() - last.atMs >= last.durationMs * factor;
  }
}

const usedBytes = (): number => getHeapStatistics().used_heap_size;

let ofThread: LiveHeap | undefined;

/** The heap of this thread, which all its nodes share. */
export function liveHeap(collect: () => void): LiveHeap {
  if (ofThread === undefined) {
    ofThread = new LiveHeap({ usedBytes, collect, now: () => performance.now() });
    onMajorCollection((bytes) => ofThread?.collected(bytes));
  }
  return ofThread;
}

/** Reports the heap in use after each major collection that V8 starts, until it is cancelled. */
export function onMajorCollection(listener: (usedBytes: number) => void): () => void {
  if (!isNodeJs) return () => undefined;
  const observer = new PerformanceObserver((list) => {
    if (list.getEntries().some(isUnforcedMajor)) listener(usedBytes());
  });
  observer.observe({ entryTypes: ['gc'] });
  return () => observer.disconnect();
}

function isUnforcedMajor(entry: PerformanceEntry): boolean {
  const { kind, flags } = (entry as unknown as { detail: { kind: number; flags: number } }).detail;
  const isForced = (flags & constants.NODE_PERFORMANCE_GC_FLAGS_FORCED) !== 0;
  return kind === constants.NODE_PERFORMANCE_GC_MAJOR && !isForced;
}
