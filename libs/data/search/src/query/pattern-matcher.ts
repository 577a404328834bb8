import type { Pattern } from './query-tree.ts';

const anyCharacter = -1;
const anyText = -2;

/** A test of words or tags. It keeps working memory, so one caller uses it at a time. */
export function matcherOf(pattern: Pattern): (word: string) => boolean {
  const { text } = pattern;
  switch (pattern.kind) {
    case 'prefix':
      return (word) => word.startsWith(text);
    case 'suffix':
      return (word) => word.endsWith(text);
    case 'infix':
      return (word) => word.includes(text);
    case 'wildcard':
      return wildcardMatcher(text);
    case 'fuzzy':
      return fuzzyMatcher(text, pattern.distance);
  }
}

/** The end of the character at this place: its first byte, and up to three that continue it. */
function endOfCharacter(text: string, start: number): number {
  let end = start + 1;
  if (text.charCodeAt(start) < 0xc0) return end;
  while (end < start + 4 && (text.charCodeAt(end) & 0xc0) === 0x80) end++;
  return end;
}

/** The bytes of a character as one number. */
function characterOf(text: string, start: number, end: number): number {
  let character = 0;
  for (let at = start; at < end; at++) character = (character << 8) | text.charCodeAt(at);
  return character;
}

function wildcardMatcher(text: string): (word: string) => boolean {
  const steps: number[] = [];
  for (let at = 0; at < text.length; at++) {
    if (text[at] === '?') steps.push(anyCharacter);
    else if (text[at] === '*') steps.push(anyText);
    else steps.push(text.charCodeAt(text[at] === '\\' && at + 1 < text.length ? ++at : at));
  }
  return (word) => {
    // Only the last star is tried again, because it can take whatever an earlier one could.
    let step = 0;
    let at = 0;
    let stepAfterStar = -1;
    let endOfStar = 0;
    while (at < word.length) {
      const wanted = steps[step++];
      if (wanted === anyText) {
        stepAfterStar = step;
        endOfStar = at;
      } else if (wanted === anyCharacter) at = endOfCharacter(word, at);
      else if (wanted === word.charCodeAt(at)) at++;
      else if (stepAfterStar < 0) return false;
      else {
        step = stepAfterStar;
        at = endOfStar = endOfCharacter(word, endOfStar);
      }
    }
    while (steps[step] === anyText) step++;
    return step === steps.length && word !== '';
  };
}

/** Computes the Levenshtein distance row by row, and gives up once a whole row is beyond it. */
function fuzzyMatcher(text: string, distance: number): (word: string) => boolean {
  const characters: number[] = [];
  for (let at = 0; at < text.length; at = endOfCharacter(text, at)) {
    characters.push(characterOf(text, at, endOfCharacter(text, at)));
  }
  const { length } = characters;
  const row = new Int32Array(length + 1);
  return (word) => {
    if (word === '' || word.length < length - distance) return false;
    for (let i = 0; i <= length; i++) row[i] = i;
    for (let at = 0; at < word.length;) {
      const end = endOfCharacter(word, at);
      const character = characterOf(word, at, end);
      let diagonal = row[0] as number;
      let left = (row[0] = diagonal + 1);
      let least = left;
      for (let i = 1; i <= length; i++) {
        const above = row[i] as number;
        const replaced = diagonal + (characters[i - 1] === character ? 0 : 1);
        row[i] = left = Math.min(replaced, above + 1, left + 1);
        least = Math.min(least, left);
        diagonal = above;
      }
      if (least > distance) return false;
      at = end;
    }
    return (row[length] as number) <= distance;
  };
}
