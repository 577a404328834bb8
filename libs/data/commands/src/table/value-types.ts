import { emptyListpackBytes, listpackStringBytes, parseInt64 } from '@kiwi/datatypes';
import type { ReadonlyListValue, ReadonlySetValue, SizePeaks } from '@kiwi/datatypes';
import type { ReadonlyValue, ValueOfType, ValueType } from '@kiwi/keyspace';
import type { CommandGroup } from './command-info.ts';
import type { EncodingLimits } from './encoding-limits.ts';

/** The longest string that Redis allocates together with its object header. */
const embeddedBytesMax = 44;
/** Digits and sign of the longest 64-bit integer. */
const int64Characters = 20;

/** Bytes of a string that cost as much as one element. */
export const bytesPerElement = 32;

/** What the commands for keys of any type must know of a type. */
interface TypeInCommands<Type extends ValueType> {
  /** The name of the encoding that Redis 7.2 would use. */
  readonly encoding: (value: ValueOfType<Type>, limits: EncodingLimits) => string;
  /** The number of elements that a script pays for. A change needs a new revision. */
  readonly paidSize: (value: ValueOfType<Type>) => number;
  /** If a value may move between disk and memory as a whole, the command groups that grow it. */
  readonly grownWholeBy: readonly CommandGroup[];
}

const raw = () => 'raw';
const size = (value: { readonly size: number }) => value.size;
const byMemory = (value: { readonly memoryBytes: number }) => value.memoryBytes / bytesPerElement;
const byLength = (value: { readonly length: number }) => value.length / bytesPerElement;

const valueTypes: { readonly [Type in ValueType]: TypeInCommands<Type> } = {
  // Only strings that were changed in place are objects.
  string: { encoding: raw, paidSize: byLength, grownWholeBy: [] },
  hash: {
    encoding: ({ peaks }, limits) =>
      isSmall(peaks, limits.hashListpackEntriesMax, limits.hashListpackValueBytesMax)
        ? 'listpack'
        : 'hashtable',
    paidSize: size,
    grownWholeBy: ['hash'],
  },
  list: {
    encoding: (list, limits) =>
      isOneNode(list, limits.listListpackSizeMax) ? 'listpack' : 'quicklist',
    paidSize: size,
    grownWholeBy: [],
  },
  set: { encoding: setEncoding, paidSize: size, grownWholeBy: ['set'] },
  zset: {
    encoding: ({ peaks }, limits) =>
      isSmall(peaks, limits.zsetListpackEntriesMax, limits.zsetListpackValueBytesMax)
        ? 'listpack'
        : 'skiplist',
    paidSize: size,
    grownWholeBy: ['sorted-set', 'geo'],
  },
  stream: {
    encoding: () => 'stream',
    paidSize: ({ length, producers }) => length + (producers?.size ?? 0),
    grownWholeBy: [],
  },
  'ReJSON-RL': { encoding: raw, paidSize: byMemory, grownWholeBy: ['json'] },
  'MBbloom--': { encoding: raw, paidSize: byLength, grownWholeBy: ['bf'] },
  trietype0: { encoding: raw, paidSize: byMemory, grownWholeBy: ['suggestion'] },
};

export function encodingOf(value: ReadonlyValue, limits: EncodingLimits): string {
  if (typeof value === 'number') return 'int';
  if (typeof value === 'string') return stringEncoding(value);
  return (valueTypes[value.type] as TypeInCommands<ValueType>).encoding(value, limits);
}

export function paidSizeOf(value: ReadonlyValue | undefined): number {
  if (value === undefined || typeof value === 'number') return 0;
  if (typeof value === 'string') return byLength(value);
  return (valueTypes[value.type] as TypeInCommands<ValueType>).paidSize(value);
}

/** Whether values of a type are indexed on disk, which they are from the fourth revision on. */
export function isIndexedType(type: ValueType | undefined): boolean {
  return type === 'hash' || type === 'set' || type === 'zset';
}

export function typeGrownWholeBy(group: CommandGroup): ValueType | undefined {
  const types = Object.keys(valueTypes) as ValueType[];
  return types.find((type) => valueTypes[type].grownWholeBy.includes(group));
}

/**
 * Bytes per list node for the negative limits, starting with -1. Positive limits count elements.
 */
const nodeBytesMax = [4096, 8192, 16_384, 32_768, 65_536];
const nodeBytesSafe = 8192;
/** The smallest size of a listpack element. */
const elementBytesMin = 2;

/**
 * Whether all elements fit in one node. Only lists near the limit are measured exactly. Redis
 * returns to one node only at half the limit, so it may report another encoding for a list that
 * shrank.
 */
function isOneNode(list: ReadonlyListValue, limit: number): boolean {
  const bytesMax = limit < 0 ? (nodeBytesMax[Math.min(-limit, 5) - 1] as number) : nodeBytesSafe;
  const sizeMax = limit < 0 ? bytesMax / elementBytesMin : Math.max(1, limit);
  // An integer of 20 characters takes 10 bytes. No string takes less than half of its length.
  if (list.size > sizeMax || list.bytes > 2 * bytesMax) return false;
  let bytes = emptyListpackBytes;
  list.forRange(0, list.size, (element) => (bytes += listpackStringBytes(element)));
  return bytes <= bytesMax;
}

/**
 * A set that outgrew the integer limit while all members were integers stays a hash table, whatever
 * is added later.
 */
function setEncoding({ peaks }: ReadonlySetValue, limits: EncodingLimits): string {
  if (peaks.integerEntries > limits.setIntsetEntriesMax) return 'hashtable';
  if (peaks.isIntegers) return 'intset';
  const isPacked = isSmall(peaks, limits.setListpackEntriesMax, limits.setListpackValueBytesMax);
  return isPacked ? 'listpack' : 'hashtable';
}

function stringEncoding(text: string): string {
  if (text.length <= int64Characters && parseInt64(text) !== null) return 'int';
  return text.length <= embeddedBytesMax ? 'embstr' : 'raw';
}

function isSmall(
  peaks: Readonly<Pick<SizePeaks, 'entries' | 'elementBytes'>>,
  entriesMax: number,
  bytesMax: number,
): boolean {
  return peaks.entries <= entriesMax && peaks.elementBytes <= bytesMax;
}
