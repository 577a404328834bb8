/** One text up to this length is faster to encode than its pieces. */
const textBytesMax = 4096;

/**
 * A command as the RESP array of bulk strings that clients send. The arguments are byte strings
 * (latin1); a character above U+00FF loses its upper byte.
 */
export function encodeCommand(args: readonly string[]): Buffer {
  const countLine = `*${args.length}\r\n`;
  let bytes = countLine.length;
  for (const arg of args) bytes += `$${arg.length}\r\n`.length + arg.length + 2;
  if (bytes <= textBytesMax) {
    let text = countLine;
    for (const arg of args) text += `$${arg.length}\r\n${arg}\r\n`;
    return Buffer.from(text, 'latin1');
  }
  // In pieces, because the complete text could exceed the maximum length of a JavaScript string.
  const frame = Buffer.allocUnsafe(bytes);
  let at = frame.write(countLine, 0, 'latin1');
  for (const arg of args) {
    at += frame.write(`$${arg.length}\r\n`, at, 'latin1');
    at += frame.write(arg, at, 'latin1');
    at += frame.write('\r\n', at, 'latin1');
  }
  return frame;
}
