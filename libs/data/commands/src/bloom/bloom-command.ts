import {
  bloomBytesMax,
  bloomLayersMax,
  bloomTotal,
  newBloomLayout,
  nextBloomLayer,
  parseDouble,
  parseInt64,
} from '@kiwi/datatypes';
import type { BloomFilter, BloomLayer, BloomLayout, ReadonlyBloomFilter } from '@kiwi/datatypes';
import { revision } from '@kiwi/keyspace';
import type { Database } from '@kiwi/keyspace';
import { CommandError, wrongType } from '../table/command-error.ts';
import type { CommandInfo } from '../table/command-info.ts';
import type { Demand } from '../table/command.ts';
import { oneKey } from '../table/definition.ts';

type Shared = Pick<CommandInfo, 'flags' | 'group' | 'categories' | 'keys' | 'revision'>;

/** What the table says of every command that changes a filter. */
export const writesBloom: Shared = {
  flags: ['write', 'denyoom'],
  group: 'bf',
  categories: ['write', 'slow', 'bloom'],
  keys: oneKey('RW', 'access', 'update'),
  revision: revision.second,
};

/** What the table says of every command that reads a filter. */
export const readsBloom: Shared = {
  flags: ['readonly', 'fast'],
  group: 'bf',
  categories: ['read', 'fast', 'bloom'],
  keys: oneKey('RO', 'access'),
  revision: revision.second,
};

export const notFound = new CommandError('ERR not found');

/** The filter of a key. Throws for another type. */
export function bloomAt(db: Database, key: string): ReadonlyBloomFilter | undefined {
  const value = db.lookup(key);
  if (value === undefined) return undefined;
  if (typeof value !== 'object' || value.type !== 'MBbloom--') throw wrongType;
  return value;
}

/** Works like {@link bloomAt}, but throws if the key does not exist. */
export function existingBloomAt(db: Database, key: string): ReadonlyBloomFilter {
  const filter = bloomAt(db, key);
  if (filter === undefined) throw notFound;
  return filter;
}

/** The filter of a key, which the caller is about to change. Throws for another type. */
export function bloomForWrite(db: Database, key: string): BloomFilter | undefined {
  if (bloomAt(db, key) === undefined) return undefined;
  return db.lookupForWrite(key) as BloomFilter;
}

/** What a client may choose for a new filter. An expansion of 0 means that it does not scale. */
export interface BloomSettings {
  readonly capacity: number;
  readonly errorRate: number;
  readonly expansion: number;
}

// The defaults and the ranges are those of Redis.
export const defaultSettings: BloomSettings = { capacity: 100, errorRate: 0.01, expansion: 2 };
export const capacityMax = 2 ** 30;
export const expansionMax = 32_768;

const tooLarge = new CommandError(
  `ERR Insufficient memory to create filter: a Bloom filter may take up to ${bloomBytesMax} bytes`,
);

/** Throws if the filter would be too large. */
export function layoutFor({ capacity, errorRate, expansion }: BloomSettings): BloomLayout {
  const layout = newBloomLayout(capacity, errorRate, expansion);
  if (layout === null) throw tooLarge;
  return layout;
}

/** Reads a number between 0 and 1. The errors are for other text, and for other numbers. */
export function rateArgument(text: string, malformed: string, outOfRange = malformed): number {
  const rate = parseDouble(text);
  if (rate === null) throw new CommandError(malformed);
  if (rate <= 0 || rate >= 1) throw new CommandError(outOfRange);
  return rate;
}

/** Works like {@link rateArgument}, for an integer from `min` to `max`. */
export function wholeArgument(
  text: string,
  [min, max]: readonly [number, number],
  malformed: string,
  outOfRange = malformed,
): number {
  const value = parseInt64(text);
  if (value === null) throw new CommandError(malformed);
  if (value < min || value > max) throw new CommandError(outOfRange);
  return Number(value);
}

const nothing: Demand = { bytes: 0, steps: 0 };
/** The steps to choose the size of a layer. */
const stepsPerLayer = 2_000;
export const stepsOfAllLayers = bloomLayersMax * stepsPerLayer;

/** The layout after so many new items, or the largest one if they do not fit. */
export function grownFor(layout: BloomLayout, items: number): BloomLayout {
  const { capacity, count } = layout.layers.at(-1) as BloomLayer;
  let grown = layout;
  for (let available = Math.max(0, capacity - count); available < items;) {
    const next = nextBloomLayer(grown);
    if (next === null) break;
    grown = { expansion: layout.expansion, layers: [...grown.layers, next] };
    available += next.capacity;
  }
  return grown;
}

/**
 * What a command needs at most to add items to a key.
 * @param created gives the layout if the key does not exist, and may throw the command's error
 */
export function demandOfAdding(
  db: Database,
  key: string,
  items: number,
  created: () => BloomLayout,
): Demand {
  const value = db.peek(key);
  const found = typeof value === 'object' && value.type === 'MBbloom--' ? value : undefined;
  if (value !== found) return nothing;
  try {
    const { layers } = grownFor(found ?? created(), items);
    const newLayers = layers.length - (found?.layers.length ?? 0);
    return {
      bytes: bloomTotal(layers, 'bytes') - (found?.length ?? 0),
      steps: items * bloomTotal(layers, 'hashes') + newLayers * stepsPerLayer,
    };
  } catch (error) {
    if (error instanceof CommandError) return nothing;
    throw error;
  }
}

/** What a command needs at most to look up items. */
export function demandOfLooking(db: Database, key: string, items: number): Demand {
  const value = db.peek(key);
  if (typeof value !== 'object' || value.type !== 'MBbloom--') return nothing;
  return { bytes: 0, steps: items * bloomTotal(value.layers, 'hashes') };
}
