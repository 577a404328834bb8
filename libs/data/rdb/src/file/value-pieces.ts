import { RdbWriter } from '../primitives/rdb-writer.ts';
import { rdbTypes } from '../values/rdb-types.ts';
import { RdbInput } from './rdb-input.ts';
import type { RdbKey } from './rdb-record.ts';
import { arrived, count, elementSkipperOf } from './skip-value.ts';
import type { SkipElement } from './skip-value.ts';

/** A piece ends when its elements take this much memory. Each takes some beyond its bytes. */
const pieceBytes = 4 * 1024 * 1024;
const elementBytes = 64;
const firstDeadlineBytes = 8;

/** Whether a value of this encoding is a row of elements, so that each part of it is a value. */
export function isSplittable(type: number): boolean {
  return elementSkipperOf(type) !== undefined;
}

/** Reads a splittable value, and keeps one piece of it at a time. Null means that bytes lack. */
export function* readInPieces(
  input: RdbInput,
  key: Omit<RdbKey, 'value' | 'offset'>,
): Generator<RdbKey | null, void, undefined> {
  const skipElement = elementSkipperOf(key.type) as SkipElement;
  const start = input.offset;
  if (key.type === rdbTypes.hashWithDeadlines) {
    yield* arrived(() => input.skip(firstDeadlineBytes) || null);
  }
  const head = input.since(start).toString('latin1');
  let rest = yield* count(input);
  for (let isFirst = true; isFirst || rest > 0; isFirst = false) {
    const { offset } = input;
    const end = input.expandedOffset + pieceBytes;
    let taken = 0;
    for (; taken < rest && input.expandedOffset + taken * elementBytes < end; taken++) {
      yield* skipElement(input);
    }
    rest -= taken;
    if (isFirst && rest === 0) return yield { ...key, value: input.since(start), offset: start };
    const writer = new RdbWriter();
    writer.bytes(head);
    writer.size(taken);
    const value = Buffer.concat([writer.take(), input.since(offset)]);
    const piece = isFirst ? 'first' : rest > 0 ? 'middle' : 'last';
    yield { ...key, value, offset: isFirst ? start : offset, piece };
    input.forget();
  }
}

/** A complete key as `RdbParser` gives it with `splitsValues`. */
export function piecesOf(record: RdbKey): RdbKey[] {
  if (!isSplittable(record.type)) return [record];
  const input = new RdbInput();
  input.feed(record.value);
  return [...readInPieces(input, record)] as RdbKey[];
}
