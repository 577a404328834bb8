import { foldCase } from './fold-case.ts';

const backslash = 0x5c;

const wordBytes = Uint8Array.from({ length: 256 }, (_, byte) =>
  Number(byte >= 0x80 || /\w/.test(String.fromCharCode(byte))),
);

/** Whether a byte belongs to a word: a letter, a digit, `_` or anything beyond ASCII. */
export function isWordByte(byte: number): boolean {
  return wordBytes[byte] === 1;
}

/** The end of the word that begins at `start`. A backslash makes the next byte a part of it. */
export function endOfWord(text: string, start: number): number {
  let at = start;
  while (at < text.length) {
    const byte = text.charCodeAt(at);
    if (wordBytes[byte] === 1) at++;
    else if (byte === backslash && at + 1 < text.length) at += 2;
    else break;
  }
  return at;
}

/** The text without the backslashes that escape its bytes. */
export function unescaped(text: string): string {
  return text.includes('\\') ? text.replace(/\\(.)/gs, '$1') : text;
}

/** Appends the folded words of a text that are not stop words. */
export function splitWords(text: string, stopWords: ReadonlySet<string>, words: string[]): void {
  const folded = foldCase(text);
  const hasEscapes = folded.includes('\\');
  for (let at = 0; at < folded.length; at++) {
    const end = endOfWord(folded, at);
    if (end === at) continue;
    const word = hasEscapes ? unescaped(folded.slice(at, end)) : folded.slice(at, end);
    if (!stopWords.has(word)) words.push(word);
    at = end;
  }
}
