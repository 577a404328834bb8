import { stem } from 'porter2';

/** As in Redis, `ads` in a document is not a form of `ad`. */
const stemmedBytesMin = 4;
/** Anything longer is no English word. */
const stemmedBytesMax = 64;

/** The English stem of a folded word in a document. It is the word itself if there is no other. */
export function stemOf(word: string): string {
  return word.length < stemmedBytesMin ? word : stemOfSought(word);
}

/** The stem of a folded word in a query. Short words have one too: `fly` finds `flies`. */
export function stemOfSought(word: string): string {
  return word.length > stemmedBytesMax ? word : stem(word);
}
