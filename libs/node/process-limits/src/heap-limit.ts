import { totalmem } from 'node:os';
import { getHeapStatistics } from 'node:v8';
import { controlGroupBytes, dataLimitBytes, reservedCodeBytes } from './system-limits.ts';

const mebibyte = 1024 * 1024;
/** The limit for data also counts the stacks of threads, and what the C library has freed. */
const stacksBytes = 48 * mebibyte;
const usableShare = 7 / 8;

/** The memory of the machine, container or control group, which the shards of a node share. */
export function sharedMemoryBytes(): number {
  const constrained = process.constrainedMemory();
  // Newer releases of Node.js report the limit of the process here.
  const isShared = constrained > 0 && constrained !== dataLimitBytes();
  return Math.min(totalmem(), controlGroupBytes(), isShared ? constrained : Infinity);
}

let codeBytes: number | undefined;

/** The memory that this process may use. */
export function availableMemoryBytes(): number {
  const dataBytes = dataLimitBytes();
  if (dataBytes === Infinity) return sharedMemoryBytes();
  const limit = Math.max(0, dataBytes - (codeBytes ??= reservedCodeBytes()));
  return Math.min(sharedMemoryBytes(), Math.max(limit * usableShare - stacksBytes, limit / 2));
}

/**
 * The part of V8's limit that is reserved for young objects: at least this much, unless flags say
 * otherwise.
 */
const youngShare = 1 / 16;

/**
 * The value of `--max-old-space-size` that this process was started with, in bytes; null without
 * one.
 */
export function configuredHeapBytes(
  execArgv: readonly string[] = process.execArgv,
  nodeOptions = process.env['NODE_OPTIONS'] ?? '',
): number | null {
  // Flags on the command line override those in the environment.
  for (const flag of [...nodeOptions.split(/\s+/), ...execArgv].reverse()) {
    const found = /^--max[-_]old[-_]space[-_]size=(\d+)$/.exec(flag);
    if (found !== null) return Number(found[1]) * mebibyte;
  }
  return null;
}

/** The heap size available for long-lived objects. V8 terminates a process that needs more. */
export function heapLimitBytes(): number {
  return configuredHeapBytes() ?? getHeapStatistics().heap_size_limit * (1 - youngShare);
}
