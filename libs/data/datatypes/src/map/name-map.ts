import { hashedLengthMax, LongNames, nameOf } from './long-names.ts';
import type { LongName } from './long-names.ts';

/**
 * The Map for keys that clients choose. It has the order and the speed of a Map, and stays fast
 * with keys of any length (see `LongNames`).
 *
 * Only an iterator from `keys` may go on after a key was added. The others are the engine's own
 * until the first long name arrives, because translating each entry takes twice as long.
 */
export class NameMap<V> extends Map<string, V> {
  #long: LongNames | null = null;

  constructor(entries?: Iterable<readonly [string, V]>) {
    super();
    if (entries !== undefined) for (const [name, value] of entries) this.set(name, value);
  }

  override get(name: string): V | undefined {
    return super.get(name.length <= hashedLengthMax ? name : asKey(this.#long?.find(name)));
  }

  override has(name: string): boolean {
    return super.has(name.length <= hashedLengthMax ? name : asKey(this.#long?.find(name)));
  }

  override set(name: string, value: V): this {
    if (name.length <= hashedLengthMax) return super.set(name, value);
    this.#long ??= new LongNames();
    return super.set(asKey(this.#long.add(name)), value);
  }

  // The inherited versions of these two would store a long name beside its stand-in.
  override getOrInsert(name: string, value: V): V {
    if (name.length <= hashedLengthMax) return super.getOrInsert(name, value);
    return this.getOrInsertComputed(name, () => value);
  }

  override getOrInsertComputed(name: string, compute: (name: string) => V): V {
    if (name.length <= hashedLengthMax) return super.getOrInsertComputed(name, compute);
    if (!this.has(name)) this.set(name, compute(name));
    return this.get(name) as V;
  }

  override delete(name: string): boolean {
    return super.delete(name.length <= hashedLengthMax ? name : asKey(this.#long?.takeOut(name)));
  }

  override clear(): void {
    super.clear();
    this.#long = null;
  }

  override forEach(visit: (value: V, name: string, map: Map<string, V>) => void): void {
    if (this.#long === null) super.forEach(visit);
    else super.forEach((value, key) => visit(value, nameOf(key), this));
  }

  override *keys(): MapIterator<string> {
    for (const key of super.keys()) yield nameOf(key);
  }

  override entries(): MapIterator<[string, V]> {
    return this.#long === null ? super.entries() : withNames(super.entries());
  }

  override [Symbol.iterator](): MapIterator<[string, V]> {
    return this.entries();
  }
}

/** No entry has the key undefined, so an unknown name finds nothing. */
function asKey(standIn: LongName | undefined): string {
  return standIn as unknown as string;
}

function* withNames<V>(entries: Iterable<[string, V]>): MapIterator<[string, V]> {
  for (const [key, value] of entries) yield [nameOf(key), value];
}

/** The Set for names that clients choose; see `NameMap`. */
export class NameSet implements Iterable<string> {
  readonly #names = new NameMap<true>();

  constructor(names: Iterable<string> = []) {
    for (const name of names) this.add(name);
  }

  get size(): number {
    return this.#names.size;
  }

  has(name: string): boolean {
    return this.#names.has(name);
  }

  add(name: string): this {
    this.#names.set(name, true);
    return this;
  }

  delete(name: string): boolean {
    return this.#names.delete(name);
  }

  clear(): void {
    this.#names.clear();
  }

  [Symbol.iterator](): IterableIterator<string> {
    return this.#names.keys();
  }
}

/** A `NameSet` that may be read but not changed. */
export type ReadonlyNameSet = Omit<NameSet, 'add' | 'delete' | 'clear'>;
