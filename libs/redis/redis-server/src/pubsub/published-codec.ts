import type { Stamp } from './order/stamp.ts';

/** A message to subscribers. */
export interface Published {
  readonly isSharded: boolean;
  readonly channel: string;
  readonly message: string;
}

/** A message of plain PUBLISH, with the parts of its stamp that its batch does not tell. */
export interface Sent extends Published, Pick<Stamp, 'after' | 'label'> {}

/** The messages that a member has published in one turn of the event loop. */
export interface Batch {
  readonly incarnation: number;
  /** The position of the last message on the member's route. */
  readonly position: number;
  readonly messages: readonly Sent[];
  /** `Member.revocations` of the sender. It is missing if that is 0. */
  readonly revocations?: number;
}

/** A batch begins with two float64, its incarnation and position. Records follow. */
const batchHeaderBytes = 16;
/** Header of each record: a byte with its kind, then the lengths of two texts. Little-endian. */
const headerBytes = 9;
/**
 * A `stamp` has the `after` and `label` of the next message, and `revocations` has their version.
 * Others have channel and message.
 */
const recordKind = { message: 0, shardMessage: 1, stamp: 2, revocations: 3 } as const;

/** Up to these lengths, one call into Node.js for each text costs more than the copying. */
const shortTextMax = 64;
const shortPayloadMax = 256 * 1024;

export function encodeBatch({ incarnation, position, messages, revocations = 0 }: Batch): Buffer {
  const version = revocations === 0 ? '' : String(revocations);
  const versionBytes = version === '' ? 0 : headerBytes + version.length;
  const bytes = encodeRecords(messages, batchHeaderBytes + versionBytes);
  if (version !== '') writeRecord(bytes, batchHeaderBytes, recordKind.revocations, version, '');
  bytes.writeDoubleLE(incarnation, 0);
  bytes.writeDoubleLE(position, 8);
  return bytes;
}

/** Throws a RangeError unless {@link encodeBatch} created the payload. */
export function decodeBatch(payload: Uint8Array): Batch {
  const bytes = Buffer.from(payload.buffer, payload.byteOffset, payload.byteLength);
  const incarnation = bytes.readDoubleLE(0);
  const position = bytes.readDoubleLE(8);
  return { incarnation, position, ...decodePublished(bytes.subarray(batchHeaderBytes)) };
}

/** Throws a RangeError unless the payload consists of whole records. */
function decodePublished(payload: Uint8Array): Pick<Batch, 'messages' | 'revocations'> {
  const bytes = Buffer.from(payload.buffer, payload.byteOffset, payload.byteLength);
  const whole = bytes.length <= shortPayloadMax ? bytes.toString('latin1') : null;
  const textOf = (start: number, end: number) =>
    whole?.slice(start, end) ?? bytes.toString('latin1', start, end);
  const messages: Sent[] = [];
  let revocations = 0;
  let after = '';
  let label = '';
  let at = 0;
  while (at < bytes.length) {
    if (at + headerBytes > bytes.length) throw new RangeError('a published message is cut off');
    const kind = bytes[at];
    const firstEnd = at + headerBytes + bytes.readUInt32LE(at + 1);
    const end = firstEnd + bytes.readUInt32LE(at + 5);
    if (end > bytes.length) throw new RangeError('a published message is cut off');
    const first = textOf(at + headerBytes, firstEnd);
    const second = textOf(firstEnd, end);
    if (kind === recordKind.stamp) {
      after = first;
      label = second;
    } else if (kind === recordKind.revocations) revocations = Number(first);
    else {
      const isSharded = kind === recordKind.shardMessage;
      messages.push({ isSharded, channel: first, message: second, after, label });
      after = label = '';
    }
    at = end;
  }
  return revocations === 0 ? { messages } : { messages, revocations };
}

function encodeRecords(messages: readonly Sent[], start: number): Buffer {
  let length = start;
  for (const { channel, message, after, label } of messages) {
    length += headerBytes + channel.length + message.length;
    if (after !== '' || label !== '') length += headerBytes + after.length + label.length;
  }
  // A batch is kept for a while, and one from the pool would keep its whole slab.
  const bytes = Buffer.allocUnsafeSlow(length);
  let at = start;
  for (const { isSharded, channel, message, after, label } of messages) {
    if (after !== '' || label !== '') at = writeRecord(bytes, at, recordKind.stamp, after, label);
    const kind = isSharded ? recordKind.shardMessage : recordKind.message;
    at = writeRecord(bytes, at, kind, channel, message);
  }
  return bytes;
}

/** Returns the end of the record. */
function writeRecord(bytes: Buffer, at: number, kind: number, first: string, second: string) {
  bytes[at] = kind;
  bytes.writeUInt32LE(first.length, at + 1);
  bytes.writeUInt32LE(second.length, at + 5);
  return writeText(bytes, writeText(bytes, at + headerBytes, first), second);
}

/** Returns the end of the text. */
function writeText(bytes: Buffer, at: number, text: string): number {
  if (text.length > shortTextMax) return at + bytes.write(text, at, 'latin1');
  for (let i = 0; i < text.length; i++) bytes[at++] = text.charCodeAt(i);
  return at;
}
