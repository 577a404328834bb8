import { HashValue } from '@kiwi/datatypes';
import { readListpack } from '../packed/listpack.ts';
import { MalformedPayload } from '../primitives/rdb-reader.ts';
import { addField, notEmpty } from './hash-serializer.ts';

/**
 * The compact hashes of Redis 8.10, which share their field names in a template. A file refers to
 * a template by its id, and a payload of DUMP contains the names. They become ordinary hashes.
 */
const layouts: ReadonlyMap<number, { hasNames: boolean; isPacked: boolean }> = new Map([
  [29, { hasNames: true, isPacked: true }],
  [30, { hasNames: false, isPacked: true }],
  [31, { hasNames: true, isPacked: false }],
  [32, { hasNames: false, isPacked: false }],
]);

/** The number before the names says how they are encoded. */
export const nameEncodings = { listpack: 0, strings: 1 } as const;

export function isCompactHash(type: number): boolean {
  return layouts.has(type);
}

/** Both methods return null while bytes are missing. */
interface Source {
  size(): number | bigint | null;
  string(): string | null;
}

type Reading<T> = Generator<null, T, undefined>;

/** Reads compact hashes and their templates. Its generators yield while bytes are missing. */
export class CompactHashReader {
  readonly #source: Source;
  readonly #templates = new Map<number, readonly string[]>();

  constructor(source: Source) {
    this.#source = source;
  }

  *template(): Reading<void> {
    const id = yield* this.#number();
    this.#templates.set(id, yield* this.#strings(yield* this.#number()));
  }

  *hash(type: number): Reading<HashValue> {
    const { hasNames = false, isPacked = false } = layouts.get(type) ?? {};
    let names = hasNames ? yield* this.#names() : null;
    let values: readonly string[];
    if (isPacked) {
      const [id, ...rest] = yield* this.#listpack();
      names ??= this.#templateOf(Number(id));
      values = rest;
    } else {
      names ??= this.#templateOf(yield* this.#number());
      values = yield* this.#strings(names.length);
    }
    if (values.length > names.length) throw new MalformedPayload('a value has no field');
    const hash = new HashValue();
    names.forEach((name, i) => addField(hash, name, values[i]));
    return notEmpty(hash);
  }

  #templateOf(id: number): readonly string[] {
    const names = this.#templates.get(id);
    if (names === undefined) throw new MalformedPayload(`a hash of the unknown template ${id}`);
    return names;
  }

  *#names(): Reading<readonly string[]> {
    const encoding = yield* this.#number();
    if (encoding === nameEncodings.listpack) return yield* this.#listpack();
    if (encoding === nameEncodings.strings) return yield* this.#strings(yield* this.#number());
    throw new MalformedPayload(`field names of the unknown encoding ${encoding}`);
  }

  *#listpack(): Reading<string[]> {
    const [bytes = ''] = yield* this.#strings(1);
    return readListpack(bytes);
  }

  *#number(): Reading<number> {
    for (;;) {
      const size = this.#source.size();
      if (size !== null) return Number(size);
      yield null;
    }
  }

  *#strings(count: number): Reading<string[]> {
    const strings: string[] = [];
    while (strings.length < count) {
      const string = this.#source.string();
      if (string === null) yield null;
      else strings.push(string);
    }
    return strings;
  }
}
