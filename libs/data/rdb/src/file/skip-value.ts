import { MalformedPayload } from '../primitives/rdb-reader.ts';
import { moduleFields } from '../values/module-fields.ts';
import { rdbTypes } from '../values/rdb-types.ts';
import type { RdbInput } from './rdb-input.ts';

/** Goes on when more bytes have arrived. */
export type Waiting<T = void> = Generator<null, T, undefined>;

/** Stands before each element of an array. */
const arrayElements = { string: 0, integer: 1, double: 2, shortString: 3 } as const;

/** Values that are one string in the file. */
const singleStrings: ReadonlySet<number> = new Set([
  rdbTypes.string,
  rdbTypes.hashZipmap,
  rdbTypes.listZiplist,
  rdbTypes.setIntset,
  rdbTypes.zsetZiplist,
  rdbTypes.hashZiplist,
  rdbTypes.hashListpack,
  rdbTypes.zsetListpack,
  rdbTypes.setListpack,
]);

/**
 * Finds the end of a value without decoding it. Never looks at a byte twice, however small the
 * pieces are in which the file arrives.
 */
export function* skipValue(input: RdbInput, type: number): Waiting {
  if (singleStrings.has(type)) return yield* strings(input, 1);
  switch (type) {
    case rdbTypes.hashWithDeadlines:
    case rdbTypes.hashListpackWithDeadlines:
      yield* bytes(input, 8);
      return yield* skipFieldsWithDeadlines(input, type);
    case rdbTypes.streamListpacks:
    case rdbTypes.streamListpacks2:
    case rdbTypes.streamListpacks3:
    case rdbTypes.streamListpacks4:
    case rdbTypes.streamListpacks5:
      return yield* skipStream(input, type);
    default:
      return yield* skipElements(input, type);
  }
}

export type SkipElement = (input: RdbInput) => Waiting;

const oneString: SkipElement = (input) => strings(input, 1);

/** The encodings that are a count and so many elements. A node of a list counts as one. */
const elementSkippers: Readonly<Record<number, SkipElement>> = {
  [rdbTypes.list]: oneString,
  [rdbTypes.set]: oneString,
  [rdbTypes.listQuicklistOfZiplists]: oneString,
  [rdbTypes.hash]: (input) => strings(input, 2),
  *[rdbTypes.zset](input) {
    yield* strings(input, 1);
    yield* bytes(input, 8);
  },
  *[rdbTypes.zsetText](input) {
    yield* strings(input, 1);
    const length = yield* arrived(() => input.byte());
    // Greater numbers mean an infinity or "not a number".
    if (length < 253) yield* bytes(input, length);
  },
  *[rdbTypes.listQuicklist](input) {
    yield* sizes(input, 1);
    yield* strings(input, 1);
  },
  *[rdbTypes.hashWithAbsoluteDeadlines](input) {
    yield* strings(input, 2);
    yield* bytes(input, 8);
  },
  *[rdbTypes.hashWithDeadlines](input) {
    yield* sizes(input, 1);
    yield* strings(input, 2);
  },
};

export function elementSkipperOf(type: number): SkipElement | undefined {
  return elementSkippers[type];
}

function* skipElements(input: RdbInput, type: number): Waiting {
  const skipElement = elementSkipperOf(type);
  if (skipElement === undefined) throw new MalformedPayload(`a value of the unknown type ${type}`);
  for (let rest = yield* count(input); rest > 0; rest--) yield* skipElement(input);
}

/** Skips what follows the earliest deadline of a hash. */
export function* skipFieldsWithDeadlines(input: RdbInput, type: number): Waiting {
  if (type === rdbTypes.hashListpackWithDeadlines) return yield* strings(input, 1);
  yield* skipElements(input, type);
}

export function* skipArray(input: RdbInput): Waiting {
  const length = yield* count(input);
  // Whether the index of the last insertion follows.
  if ((yield* count(input)) !== 0) yield* sizes(input, 1);
  for (let rest = length; rest > 0; rest--) {
    // Each element begins with its index.
    yield* sizes(input, 1);
    const kind = yield* count(input);
    if (kind === arrayElements.integer || kind === arrayElements.double) yield* bytes(input, 8);
    else if (kind === arrayElements.string || kind === arrayElements.shortString) {
      yield* strings(input, 1);
    } else throw new MalformedPayload(`an element of the unknown kind ${kind} in an array`);
  }
}

export function* skipKeyMetadata(input: RdbInput): Waiting {
  for (let rest = yield* count(input); rest > 0; rest--) {
    // The name and the version of its class.
    yield* bytes(input, 4);
    yield* skipModuleData(input);
  }
}

export function* skipSlotImport(input: RdbInput): Waiting {
  // The name of the job, then the first and the last slot of each range.
  yield* strings(input, 1);
  yield* sizes(input, 2 * (yield* count(input)));
}

function* skipStream(input: RdbInput, type: number): Waiting {
  const hasCounts = type !== rdbTypes.streamListpacks;
  yield* strings(input, 2 * (yield* count(input)));
  // The length and the last id; then the first id, the greatest deleted one and the entries added.
  yield* sizes(input, hasCounts ? 8 : 3);
  for (let groups = yield* count(input); groups > 0; groups--) {
    yield* strings(input, 1);
    yield* sizes(input, hasCounts ? 3 : 2);
    for (let pending = yield* count(input); pending > 0; pending--) {
      yield* bytes(input, 24);
      yield* sizes(input, 1);
    }
    for (let consumers = yield* count(input); consumers > 0; consumers--) {
      yield* strings(input, 1);
      yield* bytes(input, type >= rdbTypes.streamListpacks3 ? 16 : 8);
      yield* bytes(input, 16 * (yield* count(input)));
    }
    if (type >= rdbTypes.streamListpacks5) yield* bytes(input, 16 * (yield* count(input)));
  }
  if (type >= rdbTypes.streamListpacks4) yield* skipProducers(input);
}

function* skipProducers(input: RdbInput): Waiting {
  yield* sizes(input, 2);
  for (let producers = yield* count(input); producers > 0; producers--) {
    yield* strings(input, 1);
    for (let ids = yield* count(input); ids > 0; ids--) {
      yield* strings(input, 1);
      yield* sizes(input, 2);
    }
  }
  yield* sizes(input, 2);
}

/** Skips data that a module has written. It describes itself. */
export function* skipModuleData(input: RdbInput): Waiting {
  for (;;) {
    const field = yield* count(input);
    switch (field) {
      case moduleFields.end:
        return;
      case moduleFields.signed:
      case moduleFields.unsigned:
        yield* sizes(input, 1);
        break;
      case moduleFields.float:
        yield* bytes(input, 4);
        break;
      case moduleFields.double:
        yield* bytes(input, 8);
        break;
      case moduleFields.string:
        yield* strings(input, 1);
        break;
      default:
        throw new MalformedPayload(`a field of the unknown kind ${field} in a module's data`);
    }
  }
}

/** Repeats a read until its bytes have arrived. */
export function* arrived<T>(read: () => T | null): Waiting<T> {
  for (;;) {
    const value = read();
    if (value !== null) return value;
    yield null;
  }
}

/** A number that a JavaScript number holds exactly. */
export function* count(input: RdbInput): Waiting<number> {
  const value = input.size() ?? (yield* arrived(() => input.size()));
  if (value > Number.MAX_SAFE_INTEGER) throw new MalformedPayload('a length is out of range');
  return Number(value);
}

function* sizes(input: RdbInput, rest: number): Waiting {
  while (rest > 0) {
    if (input.size() !== null) rest--;
    else yield null;
  }
}

function* strings(input: RdbInput, rest: number): Waiting {
  while (rest > 0) {
    if (input.skipString()) rest--;
    else yield null;
  }
}

function* bytes(input: RdbInput, length: number): Waiting {
  while (!input.skip(length)) yield null;
}
