import { letterPairs } from './letter-cases.ts';

// Letters are the bytes of their UTF-8 form. Bytes that are not UTF-8 stay as they are.
// Stored suggestions are in the order of their folded texts, so `foldCase` must never change.

const beyondAscii = /[\x80-\xff]/;
const letters =
  /[A-Za-z]+|[\xc2-\xdf][\x80-\xbf]|[\xe0-\xef][\x80-\xbf]{2}|[\xf0-\xf4][\x80-\xbf]{3}/g;

const capitalSigma = 0x3a3;
const finalSigma = 0x3c2;
const smallSigma = 0x3c3;

interface Cases {
  readonly small: ReadonlyMap<string, string>;
  readonly capital: ReadonlyMap<string, string>;
}

/** Only a text beyond ASCII builds them. */
let cases: Cases | null = null;

function buildCases(): Cases {
  const bytesOf = (point: number) => Buffer.from(String.fromCodePoint(point)).toString('latin1');
  const small = new Map([[bytesOf(finalSigma), bytesOf(smallSigma)]]);
  const capital = new Map([[bytesOf(finalSigma), bytesOf(capitalSigma)]]);
  for (const pair of letterPairs()) {
    const upper = bytesOf(pair[0]);
    const lower = bytesOf(pair[1]);
    small.set(upper, lower);
    // Signs such as the ohm's come after the letter whose small form they share.
    capital.getOrInsert(lower, upper);
  }
  // The sharp s has a capital, but texts do not use it.
  capital.delete(bytesOf(0xdf));
  return { small, capital };
}

/** The text in small letters. Texts that differ only in case have the same result. */
export function foldCase(text: string): string {
  if (!beyondAscii.test(text)) return text.toLowerCase();
  const { small } = (cases ??= buildCases());
  return text.replace(letters, (it) => (it < '\x80' ? it.toLowerCase() : (small.get(it) ?? it)));
}

/** The text in capital letters. */
export function upperCase(text: string): string {
  if (!beyondAscii.test(text)) return text.toUpperCase();
  const { capital } = (cases ??= buildCases());
  return text.replace(letters, (it) => (it < '\x80' ? it.toUpperCase() : (capital.get(it) ?? it)));
}
