import { ConfigError } from '@kiwi/kernel';
import { capacityOf } from '@kiwi/memory';
import type { MemoryFacts } from './memory-capacity.ts';

const mebibyte = 1024 * 1024;
/** An I/O thread has its own heap, a stack and two rings. */
const threadBytes = 16 * mebibyte;
/** With a lower memory limit, the program and its log leave no room for data. */
const capacityMin = 48 * mebibyte;

/**
 * The memory that remains beside the I/O threads.
 * @param ioThreads as in `server.io_threads`, which includes the main thread
 * @param processes the number of shards under a supervisor, each of which has these threads
 * @throws ConfigError when the threads leave no room for data
 */
export function lessIoThreads(facts: MemoryFacts, ioThreads: number, processes = 0): MemoryFacts {
  if (ioThreads === 1) return facts;
  const { memoryBytes, sharedMemoryBytes = memoryBytes, threadCodeBytes = 0 } = facts;
  const remainder = (threads: number) => ({
    memoryBytes: memoryBytes - (threads - 1) * (threadBytes + threadCodeBytes),
    sharedMemoryBytes: sharedMemoryBytes - (threads - 1) * threadBytes * Math.max(1, processes),
  });
  const fits = (threads: number): boolean => {
    const left = remainder(threads);
    const ofMachine = capacityOf(left.sharedMemoryBytes, processes) / Math.max(1, processes);
    return Math.min(capacityOf(left.memoryBytes), ofMachine) >= capacityMin;
  };
  if (fits(ioThreads)) return { ...facts, ...remainder(ioThreads) };
  let most = ioThreads;
  while (most > 1 && !fits(most)) most--;
  throw new ConfigError(
    'KIWI_MEMORY_EXCEEDED',
    `server.io_threads = ${ioThreads} leaves no memory for data, because each further thread takes ` +
      `${(threadBytes + threadCodeBytes) / mebibyte} MiB. Set it to at most ${most}, or give the node more memory.`,
  );
}
