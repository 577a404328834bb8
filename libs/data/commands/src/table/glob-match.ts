const star = 42;
const minus = 45;
const questionMark = 63;
const upperA = 65;
const upperZ = 90;
const openBracket = 91;
const backslash = 92;
const closeBracket = 93;
const caret = 94;

/** Steps are reported in portions of at least this size. Logs replay with their count. */
const chargedStepsMin = 256;
/** A class of up to this many bytes is never rewritten. */
const shortClassBytes = 64;
const byteValues = 256;

/** Receives a number of steps, which are bytes of a pattern. It may throw. */
type Charge = (steps: number) => void;

/**
 * Whether a byte string matches a glob pattern by the rules of Redis's `stringmatchlen`: `*`, `?`,
 * `[abc]`, `[^a-z]`, and `\` to escape the next character. Its peculiarities are kept:
 * - the empty string matches only the empty pattern, not even `*` (KEYS and SCAN treat `*`
 *   separately);
 * - a class without `]` extends to the end of the pattern;
 * - the ends of a range may come in either order, and bytes from 128 on are negative there, because
 *   C's `char` is signed on the relevant platforms;
 * - `ignoreCase` folds ASCII letters, except escaped ones within a class.
 *
 * Takes O(pattern * text) steps in the worst case, which needs a long part between two stars. After
 * a mismatch, only the latest `*` can help by matching one more character: an earlier one would
 * only leave less text for the rest. So one position to backtrack to is enough.
 */
export function globMatch(
  pattern: string,
  text: string,
  ignoreCase = false,
  charge: Charge | null = null,
): boolean {
  if (text === '') return pattern === '';
  let p = 0;
  let t = 0;
  let afterStar = -1;
  let starEnd = 0;
  let steps = 0;
  while (t < text.length) {
    if (steps >= chargedStepsMin) {
      charge?.(steps);
      steps = 0;
    }
    if (p < pattern.length && pattern.charCodeAt(p) === star) {
      p = skipStars(pattern, p);
      if (p === pattern.length) return true;
      // The elements up to the next star take one character each.
      let end = p;
      let spare = text.length - t;
      for (; spare >= 0 && end < pattern.length && pattern.charCodeAt(end) !== star; spare--) {
        end = elementEnd(pattern, end);
      }
      if (end - p >= chargedStepsMin) charge?.(end - p);
      if (spare < 0) return false;
      // Those after the last star can only match the end of the text.
      const isLast = end === pattern.length;
      afterStar = isLast ? -1 : p;
      starEnd = t += isLast ? spare : 0;
      continue;
    }
    const next = p === pattern.length ? ~p : matchOne(pattern, p, text.charCodeAt(t), ignoreCase);
    steps += (next < 0 ? ~next : next) - p;
    p = next;
    t++;
    if (p < 0) {
      if (afterStar === -1) return false;
      p = afterStar;
      t = ++starEnd;
      if (t === text.length) return false;
    }
  }
  return skipStars(pattern, p) === pattern.length;
}

/**
 * A pattern that matches the same texts with case, but has no repeated stars and no class beyond
 * about 500 bytes. It pays if many texts are tested.
 */
export function shortenedPattern(pattern: string, charge: Charge): string {
  if (pattern.length <= shortClassBytes) return pattern;
  // A buffer, because a text of millions of pieces would fill the heap.
  const short = Buffer.from(pattern, 'latin1');
  let length = 0;
  for (let p = 0; p < pattern.length;) {
    const isStar = pattern.charCodeAt(p) === star;
    const end = isStar ? skipStars(pattern, p) : elementEnd(pattern, p);
    const element = isStar ? '*' : shortenedElement(pattern.slice(p, end), charge);
    for (let i = 0; i < element.length; i++) short[length++] = element.charCodeAt(i);
    p = end;
  }
  return short.toString('latin1', 0, length);
}

function shortenedElement(element: string, charge: Charge): string {
  if (element.length <= shortClassBytes) return element;
  charge(byteValues * element.length);
  let members = '';
  for (let code = 0; code < byteValues; code++) {
    if (matchOne(element, 0, code, false) >= 0) members += `\\${String.fromCharCode(code)}`;
  }
  return members.length + 2 < element.length ? `[${members}]` : element;
}

/** The characters before the first special one. Every text that matches begins with them. */
export function literalPrefix(pattern: string): string {
  const end = pattern.search(/[*?[\\]/);
  return end < 0 ? pattern : pattern.slice(0, end);
}

/** The position after the element at `p`, which is not a star. */
function elementEnd(pattern: string, p: number): number {
  const end = matchOne(pattern, p, 0, false);
  return end < 0 ? ~end : end;
}

function skipStars(pattern: string, from: number): number {
  let p = from;
  while (p < pattern.length && pattern.charCodeAt(p) === star) p++;
  return p;
}

/**
 * Matches one character with the pattern element at `p`, which is not a star. Returns the position
 * of the next element, or its complement (`~`) if the character does not match.
 */
function matchOne(pattern: string, p: number, code: number, ignoreCase: boolean): number {
  let at = p;
  let element = pattern.charCodeAt(at);
  if (element === questionMark) return at + 1;
  if (element === openBracket) return matchClass(pattern, at + 1, code, ignoreCase);
  if (element === backslash && at + 1 < pattern.length) element = pattern.charCodeAt(++at);
  const equal = ignoreCase ? lower(element) === lower(code) : element === code;
  return equal ? at + 1 : ~(at + 1);
}

/** Works like `matchOne`, for a class. `from` is the position after its `[`. */
function matchClass(pattern: string, from: number, code: number, ignoreCase: boolean): number {
  let p = from;
  const negated = pattern.charCodeAt(p) === caret;
  if (negated) p++;
  let found = false;
  while (p < pattern.length && pattern.charCodeAt(p) !== closeBracket) {
    const element = pattern.charCodeAt(p);
    const left = pattern.length - p;
    if (element === backslash && left >= 2) {
      if (pattern.charCodeAt(++p) === code) found = true;
    } else if (left >= 3 && pattern.charCodeAt(p + 1) === minus) {
      p += 2;
      if (inRange(element, pattern.charCodeAt(p), code, ignoreCase)) found = true;
    } else if (ignoreCase ? lower(element) === lower(code) : element === code) {
      found = true;
    }
    p++;
  }
  const end = Math.min(p + 1, pattern.length);
  return found === negated ? ~end : end;
}

function inRange(first: number, last: number, code: number, ignoreCase: boolean): boolean {
  const start = Math.min(signed(first), signed(last));
  const end = Math.max(signed(first), signed(last));
  if (!ignoreCase) return start <= signed(code) && signed(code) <= end;
  return lower(start) <= lower(signed(code)) && lower(signed(code)) <= lower(end);
}

/** The value of a byte as a signed char in C. */
function signed(code: number): number {
  return (code << 24) >> 24;
}

function lower(code: number): number {
  return code >= upperA && code <= upperZ ? code + 32 : code;
}
