import { bloomLayersMax, bloomTotal, nextBloomLayer } from '@kiwi/datatypes';
import type { BloomLayer, BloomLayout } from '@kiwi/datatypes';
import type { Database } from '@kiwi/keyspace';
import { CommandError } from '../table/command-error.ts';
import type { Demand } from '../table/command.ts';

const nothing: Demand = { bytes: 0, steps: 0 };
/** The steps to choose the size of a layer. */
const stepsPerLayer = 2_000;
export const stepsOfAllLayers = bloomLayersMax * stepsPerLayer;

/** The layout after so many new items, or the largest one if they do not fit. */
export function grownFor(layout: BloomLayout, items: number): BloomLayout {
  const { capacity, count } = layout.layers.at(-1) as BloomLayer;
  let grown = layout;
  for (let room = Math.max(0, capacity - count); room < items;) {
    const next = nextBloomLayer(grown);
    if (next === null) break;
    grown = { expansion: layout.expansion, layers: [...grown.layers, next] };
    room += next.capacity;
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
