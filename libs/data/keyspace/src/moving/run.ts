import { MalformedPage } from '../pages/page-reader.ts';
import type { PageReader } from '../pages/page-reader.ts';
import type { PageWriter } from '../pages/page-writer.ts';
import type { Collection, ValueType } from '../value.ts';

/** Writes a few elements or parts of a value. It pauses whenever the page is full. */
export type Run = (writer: PageWriter) => Generator<void, void, undefined>;

export type Of<Type extends ValueType> = Extract<Collection, { readonly type: Type }>;

/** How a value travels in runs, and grows by them at the target, whatever its form on each side. */
export interface ValueRuns<Value> {
  /**
   * @param current gives the value, which may be another object after each pause
   * @param runBytes a run of elements ends with the one that reaches this length
   */
  split(current: () => Value, runBytes: number): Iterable<Run>;
  /** Adds a run. The first one creates the value. Throws a `MalformedPage` or a RangeError. */
  add(reader: PageReader, value: Value | undefined): Value;
}

export type Item = string | number;

/** A run of figures, and then of elements that have the same number of items each. */
export function runOf(figures: readonly number[], elements: readonly (readonly Item[])[]): Run {
  return function* (writer) {
    for (const figure of figures) writer.integer(figure);
    writer.integer(elements.length);
    for (const element of elements) {
      for (const item of element) {
        if (writer.isFull) yield;
        if (typeof item === 'number') writer.double(item);
        else if (writer.isShort(item)) writer.string(item);
        else yield* writer.longString(item);
      }
    }
  };
}

export function mustBeNew(isNew: boolean): void {
  if (!isNew) throw new MalformedPage('an element comes twice');
}

export function whole(number: number): number {
  if (Number.isInteger(number) && number >= 0) return number;
  throw new MalformedPage('a number is out of range');
}
