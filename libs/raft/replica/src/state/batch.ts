import { packr } from '../machine/codec.ts';
import type { Note } from './notes.ts';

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
  readonly note?: Note | undefined;
}

const format = 1;
/** Release 1.1 skips notes. It must stop at an upgrade, so that has a format which it refuses. */
const upgradeFormat = 2;
/** The head has the format, the two clocks, and the position of the first command. */
const headBytes = 21;
const unreadable = 'this release cannot read the batch';

/** The commands follow the other fields as they are, because msgpackr is slow for many buffers. */
export function encodeBatch(batch: Batch, firstAwaited: number, note?: Note): Buffer {
  const { session, number, madeAt, commands, names } = batch;
  const lengths = commands.map(({ length }) => length);
  const values = [session, number, madeAt, firstAwaited, lengths, names];
  const fields = packr.pack(note === undefined ? values : [...values, note]);
  const head = Buffer.alloc(headBytes);
  head[0] = note?.type === 'upgrade' ? upgradeFormat : format;
  head.writeUInt32BE(headBytes + fields.length, 17);
  return Buffer.concat([head, fields, ...commands]);
}

/** Every release takes the number 0 for a repeated batch, so a note opens no session. */
export function encodeNote(note: Note): Buffer {
  return encodeBatch({ session: '', number: 0, madeAt: 0, commands: [], names: [] }, 0, note);
}

/** The leader adds its clocks in place, without decoding the batch. */
export function stampBatch(data: Buffer, unixMs: number, monotonicMs: number): Buffer {
  data.writeDoubleBE(unixMs, 1);
  data.writeDoubleBE(Math.floor(monotonicMs), 9);
  return data;
}

export function decodeBatch(bytes: Uint8Array): LoggedBatch {
  const { buffer, byteOffset, length } = bytes;
  const isKnown = bytes[0] === format || bytes[0] === upgradeFormat;
  if (length <= headBytes || !isKnown) throw new Error(unreadable);
  const data = Buffer.from(buffer, byteOffset, length);
  let at = data.readUInt32BE(17);
  const fields = packr.unpack(data.subarray(headBytes, at));
  const [session, number, madeAt, firstAwaited, lengths, names, note] = fields;
  const commands: Uint8Array[] = [];
  for (const commandBytes of lengths) {
    commands.push(new Uint8Array(buffer, byteOffset + at, commandBytes));
    at += commandBytes;
  }
  if (at !== length) throw new Error(unreadable);
  const unixMs = data.readDoubleBE(1);
  const monotonicMs = data.readDoubleBE(9);
  return { session, number, madeAt, firstAwaited, commands, names, unixMs, monotonicMs, note };
}
