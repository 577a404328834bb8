import { writeBulkBytes, writeDecimal } from '@kiwi/resp-protocol';
import type { ReplySink } from '@kiwi/resp-protocol';
import type { Uint64 } from '../number/int64.ts';
import type { Latin1Buffer } from '../string/byte-strings.ts';
import { formatStreamId } from './stream-id.ts';

const dash = 0x2d;
/** Room for two safe integers and a dash. */
const idBytes = new DataView(new ArrayBuffer(40));
/** The time at the start of these bytes, which neighbouring entries often share, and its end. */
const written = { ms: -1, end: 0 };

/** Writes an id as clients see it. Returns its length. */
export function writeEntryId(reply: ReplySink, ms: Uint64, seq: Uint64): number {
  if (typeof ms === 'bigint' || typeof seq === 'bigint' || reply.bulkBytes === undefined) {
    const text = formatStreamId({ ms, seq });
    reply.bulk(text);
    return text.length;
  }
  if (ms !== written.ms) {
    written.ms = ms;
    written.end = writeDecimal(idBytes, 0, ms);
    idBytes.setUint8(written.end, dash);
  }
  const length = writeDecimal(idBytes, written.end + 1, seq);
  writeBulkBytes(reply, idBytes, 0, length);
  return length;
}

/** A node is longer only if it consists of one large entry. */
const stagedBytesMax = 8192;
const stage = Buffer.alloc(stagedBytesMax) as Latin1Buffer;
const stageView = new DataView(stage.buffer, stage.byteOffset, stagedBytesMax);
let stagedText = '';

/** Writes a part of a node's text. One copy of the whole text serves all of its fields. */
export function writeTextPart(reply: ReplySink, text: string, from: number, to: number): void {
  if (text.length > stagedBytesMax || reply.bulkBytes === undefined) {
    return reply.bulk(text.slice(from, to));
  }
  if (text !== stagedText) stage.latin1Write(text, 0);
  // An equal text replaces it too, so that the next comparison looks only at the addresses.
  stagedText = text;
  writeBulkBytes(reply, stageView, from, to);
}
