/** The item at an index that must exist. A negative index counts from the end. */
export function at<T>(list: readonly T[], index: number): T {
  const item = list.at(index);
  if (item === undefined) throw new RangeError(`A list of ${list.length} has no item ${index}.`);
  return item;
}

export function times<T>(length: number, make: (i: number) => T): T[] {
  return Array.from({ length }, (_, i) => make(i));
}

/** The names of a table that is written out in the source, and so has no others than its type. */
export function namesOf<Name extends string>(table: Record<Name, unknown>) {
  return Object.keys(table) as Name[];
}
