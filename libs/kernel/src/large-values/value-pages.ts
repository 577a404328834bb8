/**
 * An encoding for plain data of any size: what JSON can hold, without its escapes and without one
 * string for the whole. It is a sequence of tokens, and none of them spans two pages.
 *
 *   null, false, true   a tag
 *   a number            a tag, and a double
 *   a short string      a tag, its size in bytes (2), and its characters in one or two bytes each
 *   a list              `open`, its items, `endList`
 *   an object           `open`, its names and values in turn, `endObject`
 *   a long string       `open`, short strings, `endString`
 *
 * Numbers are little-endian. Checkpoints store this encoding, so the tags never change.
 */
const tags = {
  null: 0,
  false: 1,
  true: 2,
  number: 3,
  latin1: 4,
  utf16: 5,
  open: 6,
  endList: 7,
  endObject: 8,
  endString: 9,
} as const;

/** A page ends with the token that reaches this size. It takes about a millisecond at most. */
const pageBytes = 64 * 1024;
const shortLength = 16 * 1024;
const tokenBytesMax = 3 + 2 * shortLength;
const wideCharacter = /[\u0100-\uffff]/;

interface Container {
  readonly items: readonly unknown[];
  readonly endTag: number;
  next: number;
}

/**
 * Encodes a value page by page, so it must not change until the last one. An item that is added at
 * the end of a list leaves the earlier pages as they were.
 */
export function* valuePages(value: unknown): Generator<Buffer, void, undefined> {
  const open: Container[] = [];
  let page = Buffer.allocUnsafe(pageBytes + tokenBytesMax);
  let at = 0;
  do {
    if (at >= pageBytes) {
      yield page.subarray(0, at);
      page = Buffer.allocUnsafe(page.length);
      at = 0;
    }
    const parent = open.at(-1);
    if (parent !== undefined && parent.next === parent.items.length) {
      page[at++] = parent.endTag;
      open.pop();
      continue;
    }
    const item = parent === undefined ? value : parent.items[parent.next++];
    const container = containerOf(item);
    if (container === null) at = writeScalar(page, at, item);
    else {
      page[at++] = tags.open;
      open.push(container);
    }
  } while (open.length > 0);
  yield page.subarray(0, at);
}

function containerOf(value: unknown): Container | null {
  if (Array.isArray(value)) return { items: value, endTag: tags.endList, next: 0 };
  if (typeof value === 'object' && value !== null) {
    const items = Object.entries(value).flatMap((field) => (field[1] === undefined ? [] : field));
    return { items, endTag: tags.endObject, next: 0 };
  }
  if (typeof value !== 'string' || value.length <= shortLength) return null;
  const items = Array.from({ length: Math.ceil(value.length / shortLength) }, (_, i) =>
    value.slice(i * shortLength, (i + 1) * shortLength),
  );
  return { items, endTag: tags.endString, next: 0 };
}

function writeScalar(page: Buffer, at: number, value: unknown): number {
  if (typeof value === 'number') {
    page[at] = tags.number;
    return page.writeDoubleLE(value, at + 1);
  }
  if (typeof value === 'string') {
    const isWide = wideCharacter.test(value);
    page[at] = isWide ? tags.utf16 : tags.latin1;
    const bytes = page.write(value, at + 3, isWide ? 'utf16le' : 'latin1');
    return page.writeUInt16LE(bytes, at + 1) + bytes;
  }
  page[at] = value === true ? tags.true : value === false ? tags.false : tags.null;
  return at + 1;
}

/** Builds a value from the pages of {@link valuePages}. */
export class ValueReader {
  /** The items of the containers around the innermost open one. */
  readonly #outer: unknown[][] = [];
  #items: unknown[] = [];

  get isComplete(): boolean {
    return this.#outer.length === 0 && this.#items.length > 0;
  }

  /** @throws Error unless it is complete */
  get value(): unknown {
    if (!this.isComplete) throw new Error('the value ends too early');
    return this.#items[0];
  }

  /**
   * Takes the next page, or several that are joined.
   * @throws Error if they are malformed
   */
  add(data: Uint8Array): void {
    const page = Buffer.from(data.buffer, data.byteOffset, data.byteLength);
    for (let at = 0; at < page.length;) {
      if (this.isComplete) throw new Error('bytes follow the value');
      const tag = page.readUInt8(at++);
      if (tag <= tags.true) this.#items.push(tag === tags.null ? null : tag === tags.true);
      else if (tag === tags.number) {
        this.#items.push(page.readDoubleLE(at));
        at += 8;
      } else if (tag === tags.latin1 || tag === tags.utf16) {
        const start = at + 2;
        at = start + page.readUInt16LE(at);
        if (at > page.length) throw new Error('a string ends too early');
        this.#items.push(page.toString(tag === tags.latin1 ? 'latin1' : 'utf16le', start, at));
      } else if (tag === tags.open) {
        this.#outer.push(this.#items);
        this.#items = [];
      } else this.#end(tag);
    }
  }

  #end(tag: number): void {
    const items = this.#items;
    const parent = this.#outer.pop();
    if (parent === undefined || tag > tags.endString) throw new Error(`tag ${tag} is misplaced`);
    this.#items = parent;
    // An array that has grown by `push` has room for 17 items, and its copy has none to spare.
    if (tag === tags.endList) parent.push(items.slice());
    else if (tag === tags.endString) parent.push(items.join(''));
    else {
      const fields = items.flatMap((name, i) => (i % 2 === 0 ? [[name, items[i + 1]]] : []));
      parent.push(Object.fromEntries(fields));
    }
  }
}
