import { totalmem } from 'node:os';
import { getHeapStatistics } from 'node:v8';
import {
  codeRangeBytes,
  controlGroupBytes,
  dataLimitBytes,
  reservedCodeBytes,
} from './system-limits.ts';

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

/** What each further thread takes from `availableMemoryBytes` for its compiled code. */
export function threadCodeBytes(): number {
  const isLimitedByData = availableMemoryBytes() < sharedMemoryBytes();
  return isLimitedByData && codeBytes !== 0 ? codeRangeBytes : 0;
}

/**
 * The part of V8's limit that is reserved for young objects: at least this much, unless flags say
 * otherwise.
 */
const youngShare = 1 / 16;

/** The young generation has two semi-spaces, and as much as one for large objects. */
const semiSpaces = 3;

/** The flags of Node.js as one text. Those of the command line come last, because they win. */
export function startFlags(
  execArgv: readonly string[] = process.execArgv,
  nodeOptions = process.env['NODE_OPTIONS'] ?? '',
): string {
  return [nodeOptions.replaceAll('"', ''), ...execArgv].join(' ').replaceAll('_', '-');
}

/** The last value of a numeric flag. As for V8, 0 means that it is not set. */
export function flagValue(flags: string, name: string): number {
  const found = flags.matchAll(new RegExp(`(?:^|\\s)--${name}[=\\s]+([\\d.]+)`, 'g'));
  return Number([...found].at(-1)?.[1] ?? 0);
}

/** The size of the heap that the flags ask for, in bytes; null if they leave it to V8. */
export function configuredHeapBytes(flags = startFlags()): number | null {
  const memoryBytes = Math.min(totalmem(), process.constrainedMemory() || Infinity);
  const share = flagValue(flags, 'max-old-space-size-percentage') / 100;
  // Node.js prefers the percentage, wherever it stands.
  const size =
    Math.floor((memoryBytes * share) / mebibyte) || flagValue(flags, 'max-old-space-size');
  return size > 0 ? size * mebibyte : null;
}

/**
 * The heap size available for long-lived objects. V8 terminates a process that needs more. It
 * reports only the limit of both generations together, so the flags tell how that is divided.
 */
export function heapLimitBytes(
  flags = startFlags(),
  totalBytes = getHeapStatistics().heap_size_limit,
): number {
  const configuredBytes = configuredHeapBytes(flags) ?? Infinity;
  // V8 may round a semi-space up to a power of two.
  const semiSpace = 2 ** Math.ceil(Math.log2(flagValue(flags, 'max-semi-space-size')));
  const oldBytes = totalBytes - semiSpaces * semiSpace * mebibyte;
  if (semiSpace > 0 && oldBytes > 0) return Math.min(configuredBytes, oldBytes);
  return configuredBytes < totalBytes ? configuredBytes : totalBytes * (1 - youngShare);
}
