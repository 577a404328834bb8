/** Drops a byte-order mark. Bytes that are not UTF-8 become U+FFFD, which a comment may contain. */
export function decodeText(bytes: Uint8Array): string {
  return new TextDecoder().decode(bytes);
}

/** Why this part of a decoded file cannot be used, or null. */
export function encodingFault(text: string): string | null {
  if (text.includes('\0')) return 'is not in UTF-8, but probably in UTF-16; save it as UTF-8';
  return text.includes('\uFFFD') ? 'is not in UTF-8; save it as UTF-8' : null;
}

/** The first line, counted from 1, that has such a fault before its `#`. */
export function firstEncodingFault(text: string): { line: number; fault: string } | null {
  for (const [i, line] of text.split(/\r\n?|\n/).entries()) {
    // The whole line shows better whether it is UTF-16.
    const fault = encodingFault(line.replace(/#.*/s, '')) && encodingFault(line);
    if (fault !== null) return { line: i + 1, fault };
  }
  return null;
}
