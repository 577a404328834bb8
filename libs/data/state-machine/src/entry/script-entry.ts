import { batchHeaderBytes, formatVersion } from './batch-header.ts';

/**
 * An entry that steers the script that has paused. It has the layout of a batch without commands
 * and origin. The leader appends it on its own, and it may be lost.
 *
 *     offset  bytes  field
 *          8      8  timestamp, Unix ms, float64
 *         16      8  order, float64; a positive number kills the script with this number
 */
const kindScript = 3;

/**
 * `stop` ends the script because memory is full. A number kills the script with this number; see
 * `RunningScript`.
 */
export type ScriptOrder = 'continue' | 'stop' | number;

const [continues, stops] = [0, -1];

/** @param nowMs the leader's clock */
export function encodeScriptEntry(order: ScriptOrder, nowMs: number): Buffer {
  const entry = Buffer.alloc(batchHeaderBytes);
  entry[0] = formatVersion;
  entry[1] = kindScript;
  entry.writeDoubleLE(nowMs, 8);
  entry.writeDoubleLE(order === 'continue' ? continues : order === 'stop' ? stops : order, 16);
  return entry;
}

export function isScriptEntry(entry: Buffer): boolean {
  return entry[1] === kindScript && entry[0] === formatVersion && entry.length === batchHeaderBytes;
}

export function readScriptEntry(entry: Buffer): ScriptOrder {
  const order = entry.readDoubleLE(16);
  return order === continues ? 'continue' : order === stops ? 'stop' : order;
}
