import type { Part } from '@kiwi/datatypes';
import { MalformedPage, UnknownFormat } from '../pages/page-reader.ts';
import type { Steps } from '../pages/steps.ts';
import type { Collection, ReadonlyValue, ValueOfType, ValueType } from '../value.ts';
import { bloomCodec } from './bloom-codec.ts';
import type { CollectionCodec } from './collection-codec.ts';
import type { ContentCursor, ContentVisitor } from './content-visitor.ts';
import { hashCodec } from './hash-codec.ts';
import { jsonCodec } from './json-codec.ts';
import { listCodec } from './list-codec.ts';
import { setCodec } from './set-codec.ts';
import { sortedSetCodec, suggestionCodec } from './sorted-set-codec.ts';
import { streamCodec } from './stream-codec.ts';
import { streamContent } from './stream-content.ts';
import { stringCodec } from './string-codec.ts';
import {
  bloomContent,
  hashContent,
  jsonContent,
  listContent,
  setContent,
  sortedSetContent,
  stringContent,
  suggestionContent,
} from './value-content.ts';
import type { Content } from './value-content.ts';

/** What the keyspace must know of a type. */
interface TypeInKeyspace<Type extends ValueType> {
  readonly codec: CollectionCodec;
  readonly content: Content<Type>;
  /** The number of elements. A value without any counts as one. */
  readonly elements: (value: ValueOfType<Type>) => number;
}

const one = () => 1;
const size = (value: { readonly size: number }) => value.size;

const valueTypes: { readonly [Type in ValueType]: TypeInKeyspace<Type> } = {
  string: { codec: stringCodec, content: stringContent, elements: one },
  hash: { codec: hashCodec, content: hashContent, elements: size },
  list: { codec: listCodec, content: listContent, elements: size },
  set: { codec: setCodec, content: setContent, elements: size },
  zset: { codec: sortedSetCodec, content: sortedSetContent, elements: size },
  stream: { codec: streamCodec, content: streamContent, elements: ({ length }) => length },
  'ReJSON-RL': { codec: jsonCodec, content: jsonContent, elements: one },
  'MBbloom--': { codec: bloomCodec, content: bloomContent, elements: one },
  trietype0: { codec: suggestionCodec, content: suggestionContent, elements: size },
};

const byTag = new Map(Object.values(valueTypes).map(({ codec }) => [codec.tag, codec]));

export function elementsOf(value: ValueOfType<ValueType>): number {
  // Each write to a collection asks twice, and V8 cannot inline a call through the table.
  const { type } = value;
  if (type === 'hash' || type === 'list' || type === 'zset' || type === 'set') return value.size;
  return (valueTypes[value.type] as TypeInKeyspace<ValueType>).elements(value);
}

/** The number of elements, or of a string's bytes. */
export function lengthOf(value: ReadonlyValue): number {
  if (typeof value !== 'object') return String(value).length;
  return value.type === 'string' ? value.length : elementsOf(value);
}

/**
 * Shows a page of a value's content to a visitor. All digests are built on it. A page depends on
 * what clients can see of the value, never on its form in memory.
 *
 * The value may change between pages. A walk ends where the value ended at its first page, so that
 * it ends even if the value keeps growing.
 *
 * @param cursor empty for the first page
 * @returns the cursor of the next page, or null after the last
 */
export function visitContent(
  value: ReadonlyValue,
  cursor: ContentCursor,
  visitor: ContentVisitor,
): ContentCursor | null {
  if (typeof value !== 'object') return stringContent(String(value), cursor, visitor);
  return (valueTypes[value.type] as TypeInKeyspace<ValueType>).content(value, cursor, visitor);
}

export function codecOf(collection: Collection): CollectionCodec {
  return valueTypes[collection.type].codec;
}

export function codecWithTag(tag: number): CollectionCodec {
  const codec = byTag.get(tag);
  if (codec === undefined) {
    throw new UnknownFormat(`it holds a value of type ${tag}, which this release does not know`);
  }
  return codec;
}

/** The type of a large value, whose tag is 0 if it is a plain string. */
export function typeWithTag(tag: number): ValueType {
  return tag === 0 ? 'string' : codecWithTag(tag).type;
}

/** @throws MalformedPage if the parts do not fit together */
export function* buildCollection(
  codec: CollectionCodec,
  parts: readonly Part[],
): Steps<Collection> {
  try {
    const built = codec.build(parts);
    return 'type' in built ? built : yield* built;
  } catch (error) {
    throw error instanceof RangeError ? new MalformedPage(error.message) : error;
  }
}
