const quotedBytesMax = 48;

/** A client's text for an error: in backquotes, short, and without control characters. */
export function quoted(text: string): string {
  const start = text.slice(0, quotedBytesMax);
  // A cut must not leave a part of a character behind, which clients could not decode.
  const shown = Buffer.from(Buffer.from(start, 'latin1').toString()).toString('latin1');
  return `\`${shown.replace(/[^ -~\x80-\xff]/g, ' ')}${start === text ? '' : '...'}\``;
}
