// Each function writes at an offset that has room, and returns the end of what it has written.
import { writeDecimal } from './decimal.ts';
import type { ReplyBuffer } from './reply-buffer.ts';

/** Up to this length, a loop over the characters is faster than a call into Node.js. */
const loopCharactersMax = 32;
const lineFeed = 0x0a;
/** CR and LF as a little-endian word. */
const lineEnd = 0x0a0d;

/** The first four bytes of the lines with one or two digits, with a zero for the type. */
const shortLines = Int32Array.from({ length: 100 }, (_, value) =>
  Buffer.from(`\0${value}\r\n`).readInt32LE(),
);

export function writeLineEnd(view: DataView, at: number): number {
  view.setUint16(at, lineEnd, true);
  return at + 2;
}

/** Writes a type, a safe integer and a line end. It may change the byte behind them. */
export function writeNumberLine(view: DataView, at: number, type: number, value: number): number {
  if (value < 0 || value >= 100) return writeLongNumberLine(view, at, type, value);
  view.setInt32(at, type | (shortLines[value] as number), true);
  view.setUint8(at + 4, lineFeed);
  return at + (value < 10 ? 4 : 5);
}

/** It is a function of its own, so that V8 inlines the usual case. */
function writeLongNumberLine(view: DataView, at: number, type: number, value: number): number {
  view.setUint8(at, type);
  return writeLineEnd(view, writeDecimal(view, at + 1, value));
}

/** Writes the lowest byte of each character. */
export function writeText({ bytes, view }: ReplyBuffer, at: number, text: string): number {
  const { length } = text;
  if (length > loopCharactersMax) return at + bytes.latin1Write(text, at);
  let i = 0;
  for (; i + 4 <= length; i += 4) {
    const low = (text.charCodeAt(i) & 0xff) | ((text.charCodeAt(i + 1) & 0xff) << 8);
    const high = (text.charCodeAt(i + 2) & 0xff) | (text.charCodeAt(i + 3) << 8);
    view.setInt32(at + i, low | (high << 16), true);
  }
  for (; i < length; i++) view.setUint8(at + i, text.charCodeAt(i));
  return at + length;
}
