import { escapeJsonString, parseJson, unshared } from '@kiwi/datatypes';
import { CommandError } from '../../table/command-error.ts';
import type { PathWork } from '../json-work.ts';
import type { Comparison, Condition, JsonPath, Selector, Step, Term } from './json-path.ts';

const pathBytesMax = 65_536;
/** Filters and parentheses may be nested this deep. */
const nestingMax = 32;
const unitsPerByte = 5;
const cachedBytesMax = 256;
/** A parsed path takes up to 80 times its length. */
const cacheBytesMax = 32 * 1024;
/** An error quotes this many bytes on each side of the mistake. */
const quotedBytes = 64;

const escapable = `\\'"`;

// No character fits two parts of a pattern, so each takes linear time.
const tokens = {
  name: /[^\0- .[\]*()'",?=!<>&|]+/y,
  integer: /-?\d+/y,
  scalar: /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?|true|false|null/y,
  comparison: /[=!<>]=|=~|[<>]/y,
  blanks: /[ \t]*/y,
};

const cache = new Map<string, JsonPath>();
let cacheBytes = 0;

/** Parses a JSONPath or a path of the older syntax. */
export function parsePath(text: string, work: PathWork): JsonPath {
  if (text.length > pathBytesMax) {
    throw new CommandError(`ERR a JSON path may have up to ${pathBytesMax} bytes`);
  }
  work.charge(unitsPerByte * text.length);
  const path = text.length > cachedBytesMax ? parse(text) : cached(text);
  if (path.escapeError !== null && work.followsRedis88) throw new CommandError(path.escapeError);
  return path;
}

function cached(text: string): JsonPath {
  let path = cache.get(text);
  if (path === undefined) {
    if ((cacheBytes += text.length) > cacheBytesMax) {
      cache.clear();
      cacheBytes = text.length;
    }
    const own = unshared(text);
    cache.set(own, (path = parse(own)));
  }
  return path;
}

function parse(text: string): JsonPath {
  const isLegacy = !(text === '$' || text.startsWith('$.') || text.startsWith('$['));
  if (text === '.') return { isLegacy, steps: [], escapeError: null };
  const prefix = text.startsWith('.') ? '$' : '$.';
  const parser = new PathParser(isLegacy ? prefix + text : text);
  return { isLegacy, steps: parser.parse(), escapeError: parser.escapeError };
}

class PathParser {
  escapeError: string | null = null;
  readonly #text: string;
  /** The first character is `$`. */
  #at = 1;
  #nesting = 0;

  constructor(text: string) {
    this.#text = text;
  }

  parse(): Step[] {
    const steps = this.#steps();
    if (this.#at < this.#text.length) throw this.#error("'.', '..', '['");
    return steps;
  }

  #steps(): Step[] {
    const steps: Step[] = [];
    for (;;) {
      const isRecursive = this.#skips('..');
      const hasDot = isRecursive || this.#skips('.');
      if (this.#skips('[')) steps.push({ isRecursive, selectors: this.#bracket() });
      else if (hasDot) steps.push({ isRecursive, selectors: [this.#afterDot()] });
      else return steps;
    }
  }

  #afterDot(): Selector {
    if (this.#skips('*')) return { kind: 'all' };
    const name = this.#token(tokens.name);
    if (name === null) throw this.#error("<name>, '*', '['");
    return { kind: 'name', name: escapeJsonString(name) };
  }

  #bracket(): Selector[] {
    const selectors = [this.#selector()];
    while (this.#skips(',')) selectors.push(this.#selector());
    if (!this.#skips(']')) throw this.#error("',', ']'");
    return selectors;
  }

  #selector(): Selector {
    if (this.#skips('*')) return { kind: 'all' };
    if (this.#skips('?')) return { kind: 'filter', condition: this.#condition() };
    const name = this.#string();
    if (name !== null) return { kind: 'name', name };
    const start = this.#integer();
    if (!this.#skips(':')) {
      if (start === null) throw this.#error("<string>, <number>, <slice>, '*', '?'");
      return { kind: 'index', index: start };
    }
    const end = this.#integer() ?? Infinity;
    const step = (this.#skips(':') ? this.#integer() : null) ?? 1;
    if (step < 1) throw this.#error('<positive number>');
    return { kind: 'slice', start: start ?? 0, end, step };
  }

  #condition(): Condition {
    if (++this.#nesting > nestingMax) {
      throw new CommandError(`ERR filters may be nested up to ${nestingMax} levels deep`);
    }
    const condition = this.#joined('or', '||', () => this.#joined('and', '&&', () => this.#test()));
    this.#nesting--;
    return condition;
  }

  #joined(kind: 'or' | 'and', operator: string, operand: () => Condition): Condition {
    const first = operand();
    const conditions = [first];
    while (this.#skips(operator)) conditions.push(operand());
    return conditions.length === 1 ? first : { kind, conditions };
  }

  #test(): Condition {
    if (this.#skips('(')) {
      const condition = this.#condition();
      if (!this.#skips(')')) throw this.#error("<comparison>, '&&', '||', ')'");
      return condition;
    }
    const left = this.#term();
    const kind = this.#token(tokens.comparison) as Comparison | null;
    return kind === null
      ? { kind: 'exists', term: left }
      : { kind, left, right: this.#term(kind === '=~') };
  }

  #term(isPattern = false): Term {
    if (this.#skips('@')) return { kind: '@', steps: this.#steps() };
    if (this.#skips('$')) return { kind: '$', steps: this.#steps() };
    const string = this.#string(isPattern);
    if (string !== null) return { kind: 'literal', value: string };
    const scalar = this.#token(tokens.scalar);
    if (scalar === null) throw this.#error("<string>, <number>, true, false, null, '@', '$', '('");
    return { kind: 'literal', value: parseJson(scalar) };
  }

  /** A backslash escapes only quotes and itself. Only a pattern may have others, such as `\d`. */
  #string(isPattern = false): string | null {
    const quote = ['"', "'"].find((character) => this.#skips(character));
    if (quote === undefined) return null;
    const text = this.#text;
    let end = this.#at;
    for (; end < text.length && text[end] !== quote; end++) {
      if (text[end] !== '\\') continue;
      if (isPattern || escapable.includes(text.charAt(end + 1))) end++;
      else this.escapeError ??= this.#error(String.raw`\\, \', \"`, end).message;
    }
    if (end >= text.length) throw this.#error(`<string> that ends with ${quote}`);
    const bytes = text.slice(this.#at, end).replace(/\\([\\'"])/g, '$1');
    this.#at = end + 1;
    return escapeJsonString(bytes);
  }

  #integer(): number | null {
    const digits = this.#token(tokens.integer);
    return digits === null ? null : Number(digits) || 0;
  }

  #skips(symbol: string): boolean {
    this.#read(tokens.blanks);
    if (!this.#text.startsWith(symbol, this.#at)) return false;
    this.#at += symbol.length;
    return true;
  }

  #token(pattern: RegExp): string | null {
    this.#read(tokens.blanks);
    return this.#read(pattern);
  }

  #read(pattern: RegExp): string | null {
    pattern.lastIndex = this.#at;
    const token = pattern.exec(this.#text)?.[0] ?? null;
    this.#at += token?.length ?? 0;
    return token;
  }

  #error(expected: string, at = this.#at): CommandError {
    const before = this.#text.slice(Math.max(0, at - quotedBytes), at);
    const place = `${before} ---->>>> ${this.#text.slice(at, at + quotedBytes)}`;
    return new CommandError(
      `Error occurred on position ${at}, "${place.replace(/[^ -~]/g, '?')}", ` +
        `expected one of the following: ${expected}`,
    );
  }
}
