/**
 * The byte string in which plain data travel between processes. JSON would lose Maps, -0 and the
 * numbers that are not finite, and could not be written in steps.
 *
 * A value is a letter, a number and `;`. Behind that come the bytes of a string, the items of an
 * array, or the names and values of an object or a Map.
 */
import { CommandError } from '@kiwi/commands';
import type { Steps } from '@kiwi/keyspace';
import { serverLimits } from '../limits.ts';

const valuesPerStep = 2048;
/** These count as one further value. */
const bytesPerValue = 256;
const constants = [null, false, true, undefined];

export const tooLarge = new CommandError(
  `ERR The shards can send at most ${serverLimits.travellingBytes} bytes for one query. Ask for fewer documents or fields`,
);

/** @throws CommandError if the text would be longer than `bytesMax` */
export function* encode(
  root: unknown,
  bytesMax: number = serverLimits.travellingBytes,
): Steps<string> {
  const open: Iterator<unknown>[] = [[root].values()];
  let text = '';
  let work = 0;
  while (open.length > 0) {
    const next = (open.at(-1) as Iterator<unknown>).next();
    if (next.done === true) {
      open.pop();
      continue;
    }
    const piece = headOf(next.value, open);
    if (text.length + piece.length > bytesMax) throw tooLarge;
    text += piece;
    work += 1 + piece.length / bytesPerValue;
    if (work < valuesPerStep) continue;
    work = 0;
    yield;
  }
  return text;
}

/** Adds the content of a container to `open`. */
function headOf(value: unknown, open: Iterator<unknown>[]): string {
  if (typeof value === 'string') return `s${value.length};${value}`;
  if (typeof value === 'number') return Object.is(value, -0) ? 'n-0;' : `n${value};`;
  if (Array.isArray(value)) {
    open.push(value.values());
    return `a${value.length};`;
  }
  if (value instanceof Map) {
    open.push(flattened(value));
    return `m${2 * value.size};`;
  }
  const constant = constants.indexOf(value as null);
  if (constant >= 0) return `c${constant};`;
  if (Object.getPrototypeOf(value) !== Object.prototype)
    throw new TypeError(`${Object.prototype.toString.call(value)} cannot travel`);
  const entries = Object.entries(value as object);
  open.push(flattened(entries));
  return `o${2 * entries.length};`;
}

function* flattened(pairs: Iterable<readonly [unknown, unknown]>): Generator<unknown, void> {
  for (const [name, value] of pairs) {
    yield name;
    yield value;
  }
}

/** A container that lacks some of its values. */
interface Unfinished {
  readonly container: unknown[] | Map<unknown, unknown> | Record<string, unknown>;
  left: number;
  name: unknown;
}

/** @throws Error if the text is malformed */
export function* decode(text: string): Steps<unknown> {
  const root: unknown[] = [];
  const open: Unfinished[] = [{ container: root, left: 1, name: null }];
  let at = 0;
  for (let values = 1; open.length > 0; values++) {
    const kind = text[at];
    const end = text.indexOf(';', at);
    if (end < 0) throw malformed(at);
    const number = Number(text.slice(at + 1, end));
    const isCount = Number.isInteger(number) && number >= 0 && number < text.length - end;
    at = end + 1;
    const parent = open.at(-1) as Unfinished;
    if (parent.left === 1) open.pop();
    if (kind === 'n') add(parent, number);
    else if (kind === 'c') add(parent, constants[number]);
    else if (!isCount) throw malformed(at);
    else if (kind === 's') add(parent, text.slice(at, (at += number)));
    else if (kind === 'a' || kind === 'm' || kind === 'o') {
      const container = kind === 'a' ? [] : kind === 'm' ? new Map<unknown, unknown>() : {};
      add(parent, container);
      if (number > 0) open.push({ container, left: number, name: null });
    } else throw malformed(at);
    if (values % valuesPerStep === 0) yield;
  }
  if (at !== text.length) throw malformed(at);
  return root[0];
}

function add(parent: Unfinished, value: unknown): void {
  const { container, name } = parent;
  const isName = parent.left-- % 2 === 0;
  if (Array.isArray(container)) container.push(value);
  else if (isName) parent.name = value;
  else if (container instanceof Map) container.set(name, value);
  else if (name !== '__proto__') container[name as string] = value;
  else Object.defineProperty(container, name, { value, enumerable: true });
}

function malformed(at: number): Error {
  return new Error(`a message about search is malformed at byte ${at}`);
}
