import { batchHeaderBytes, formatVersion } from './batch-header.ts';

/**
 * An entry that says that a command of an earlier entry does not run; see `SkippedCommands`. It has
 * the header of a batch without commands and origin, followed by the command's id. The leader
 * appends it on its own, and it may be lost or repeated.
 */
const kindSkip = 5;

/** @param nowMs the leader's clock */
export function encodeSkipEntry(id: string, nowMs: number): Buffer {
  const header = Buffer.alloc(batchHeaderBytes);
  header[0] = formatVersion;
  header[1] = kindSkip;
  header.writeDoubleLE(nowMs, 8);
  return Buffer.concat([header, Buffer.from(id, 'latin1')]);
}

export function isSkipEntry(entry: Uint8Array): boolean {
  return entry[1] === kindSkip && entry[0] === formatVersion;
}

export function readSkipEntry(entry: Uint8Array): string {
  return Buffer.from(entry.subarray(batchHeaderBytes)).toString('latin1');
}
