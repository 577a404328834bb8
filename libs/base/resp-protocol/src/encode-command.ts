const star = 0x2a;
const dollar = 0x24;
const zero = 0x30;
const carriageReturn = 0x0d;
const lineFeed = 0x0a;

/** Up to this length, a loop copies a text faster than a call into Node.js does. */
const loopBytesMax = 32;

/**
 * A command as the RESP array of bulk strings that clients send. The arguments are byte strings
 * (latin1); a character above U+00FF loses its upper byte.
 */
export function encodeCommand(args: readonly string[]): Buffer {
  let bytes = lineBytesOf(args.length);
  for (const { length } of args) bytes += lineBytesOf(length) + length + 2;
  const frame = Buffer.allocUnsafe(bytes);
  let at = writeLine(frame, 0, star, args.length);
  for (const arg of args) {
    const { length } = arg;
    at = writeLine(frame, at, dollar, length);
    if (length > loopBytesMax) frame.write(arg, at, 'latin1');
    else for (let i = 0; i < length; i++) frame[at + i] = arg.charCodeAt(i);
    at = endLine(frame, at + length);
  }
  return frame;
}

/** The length of a line with a type and this number. */
function lineBytesOf(count: number): number {
  let bytes = 4;
  for (let limit = 10; limit <= count; limit *= 10) bytes++;
  return bytes;
}

/** Returns the position after the line. */
function writeLine(frame: Buffer, start: number, type: number, count: number): number {
  const end = start + lineBytesOf(count) - 2;
  frame[start] = type;
  for (let at = end - 1, rest = count; at > start; at--, rest = Math.trunc(rest / 10)) {
    frame[at] = zero + (rest % 10);
  }
  return endLine(frame, end);
}

function endLine(frame: Buffer, at: number): number {
  frame[at] = carriageReturn;
  frame[at + 1] = lineFeed;
  return at + 2;
}
