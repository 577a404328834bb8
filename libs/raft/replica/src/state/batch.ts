import { packr } from '../machine/codec.ts';

/** How a caller names a request. `since` is the Unix time of its first attempt, if it says so. */
export type RequestName = readonly [id: string, keepMs: number, since: number | null];

/** The commands that one member has gathered for one entry of the log. */
export interface Batch {
  /** Names one run of one member. */
  readonly session: string;
  /** Counts the batches of the session from 1. */
  readonly number: number;
  /** The index that the member had applied when it made the batch. */
  readonly madeAt: number;
  readonly commands: readonly Uint8Array[];
  readonly names: readonly (RequestName | null)[];
}

export interface LoggedBatch extends Batch {
  /** The member no longer waits for its batches before this number. */
  readonly firstAwaited: number;
  /** The leader's clocks. */
  readonly unixMs: number;
  readonly monotonicMs: number;
}

const format = 1;
const headBytes = 17;

export function encodeBatch(batch: Batch, firstAwaited: number): Buffer {
  const { session, number, madeAt, commands, names } = batch;
  const body = packr.pack([session, number, madeAt, firstAwaited, commands, names]);
  const data = Buffer.allocUnsafe(headBytes + body.length).fill(0, 0, headBytes);
  data[0] = format;
  data.set(body, headBytes);
  return data;
}

export function isBatch(data: Uint8Array): boolean {
  return data.length > headBytes && data[0] === format;
}

/** The leader adds its clocks in place, without decoding the batch. */
export function stampBatch(data: Buffer, unixMs: number, monotonicMs: number): Buffer {
  data.writeDoubleBE(unixMs, 1);
  data.writeDoubleBE(Math.floor(monotonicMs), 9);
  return data;
}

export function decodeBatch(bytes: Uint8Array): LoggedBatch {
  if (!isBatch(bytes)) throw new Error('the log has an entry that this release cannot read');
  const data = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  const body = packr.unpack(data.subarray(headBytes));
  const [session, number, madeAt, firstAwaited, commands, names] = body;
  const [unixMs, monotonicMs] = [data.readDoubleBE(1), data.readDoubleBE(9)];
  return { session, number, madeAt, firstAwaited, commands, names, unixMs, monotonicMs };
}
