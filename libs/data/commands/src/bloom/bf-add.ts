import { bloomErrorRate, BloomFilter, bloomTotal, encodeBloomHeader } from '@kiwi/datatypes';
import type { BloomLayout, BloomOutcome } from '@kiwi/datatypes';
import type { ReplySink } from '@kiwi/resp-protocol';
import { byDemand } from '../limits/work.ts';
import type { CommandContext } from '../table/command-context.ts';
import type { DataCommand } from '../table/command.ts';
import {
  bloomAt,
  bloomForWrite,
  defaultSettings,
  demandOfAdding,
  demandOfLooking,
  layoutFor,
  readsBloom,
  writesBloom,
} from './bloom-command.ts';

const refusals = {
  full: 'ERR non scaling filter is full',
  tooLarge: 'ERR problem inserting into filter: it has reached its greatest size',
} as const;

/**
 * Adds items to the filter of a key. Returns their outcomes, up to the first that does not fit.
 * @param created gives the layout if the key does not exist
 */
export function addItems(
  { db, effects, isRepeating }: CommandContext,
  key: string,
  items: readonly string[],
  created: () => BloomLayout,
): readonly BloomOutcome[] {
  const found = bloomForWrite(db, key);
  const filter = found ?? new BloomFilter(created());
  // Another server has other defaults and chooses other sizes, so it gets the layout itself.
  const creation = !found && effects ? [['BF.LOADCHUNK', key, '1', encodeBloomHeader(filter)]] : [];
  const excess = isRepeating === true ? excessOf(filter) : 0;
  const outcomes: BloomOutcome[] = [];
  let held = 0;
  for (const item of items) {
    const outcome = filter.add(item, excess);
    // A followed Redis also passes on the items that it has refused.
    if (outcome === 'full' && isRepeating === true) break;
    outcomes.push(outcome);
    if (outcome === 'full' || outcome === 'tooLarge') break;
    held++;
  }
  if (found === undefined) {
    db.put(key, filter);
    db.notify('g', 'bloom.reserve', key);
  }
  if (outcomes.includes('added')) db.notify('g', 'bloom.add', key);
  // An item that seems present here may be new to a replica with other layers.
  effects?.replaceAll(
    held === 0 ? creation : [...creation, ['BF.MADD', key, ...items.slice(0, held)]],
  );
  return outcomes;
}

/**
 * A false positive takes no room, and each server has other ones. So another server's full filter
 * may hold some items more than its capacity. The result is far more than chance can give.
 */
function excessOf(layout: BloomLayout): number {
  const falsePositives = bloomErrorRate(layout) * bloomTotal(layout.layers, 'capacity');
  return Math.floor(1.25 * falsePositives) + 8;
}

function writeOutcome(reply: ReplySink, outcome: BloomOutcome): void {
  if (outcome === 'full' || outcome === 'tooLarge') reply.error(refusals[outcome]);
  else reply.boolean(outcome === 'added');
}

export function writeOutcomes(reply: ReplySink, outcomes: readonly BloomOutcome[]): void {
  reply.array(outcomes.length);
  for (const outcome of outcomes) writeOutcome(reply, outcome);
}

const defaultLayout = layoutFor(defaultSettings);
const created = () => defaultLayout;

const adds = {
  ...writesBloom,
  since: '8.0.0',
  demandOf: (db, args) => demandOfAdding(db, args[1] as string, args.length - 2, created),
} satisfies Partial<DataCommand>;

export const bfAdd: DataCommand = {
  ...adds,
  name: 'bf.add',
  syntax: 'key item',
  arity: 3,
  summary: 'Adds an item to a Bloom filter. Creates the filter if it does not exist.',
  complexity: 'O(K) where K is the number of hashes of all layers.',
  work: byDemand,
  handler: (context, args, reply) => {
    const [outcome = 'present'] = addItems(context, args[1] as string, args.slice(2), created);
    writeOutcome(reply, outcome);
  },
};

export const bfMadd: DataCommand = {
  ...adds,
  name: 'bf.madd',
  syntax: 'key item...',
  arity: -3,
  summary: 'Adds items to a Bloom filter. Creates the filter if it does not exist.',
  complexity: 'O(N * K) for N items, where K is the number of hashes of all layers.',
  work: byDemand,
  handler: (context, args, reply) =>
    writeOutcomes(reply, addItems(context, args[1] as string, args.slice(2), created)),
};

const looks = {
  ...readsBloom,
  since: '8.0.0',
  demandOf: (db, args) => demandOfLooking(db, args[1] as string, args.length - 2),
} satisfies Partial<DataCommand>;

export const bfExists: DataCommand = {
  ...looks,
  name: 'bf.exists',
  syntax: 'key item',
  arity: 3,
  summary: 'Tells whether an item may have been added to a Bloom filter.',
  complexity: 'O(K) where K is the number of hashes of all layers.',
  work: byDemand,
  handler: ({ db }, args, reply) =>
    reply.boolean(bloomAt(db, args[1] as string)?.has(args[2] as string) === true),
};

export const bfMexists: DataCommand = {
  ...looks,
  name: 'bf.mexists',
  syntax: 'key item...',
  arity: -3,
  summary: 'Tells for each item whether it may have been added to a Bloom filter.',
  complexity: 'O(N * K) for N items, where K is the number of hashes of all layers.',
  work: byDemand,
  handler: ({ db }, args, reply) => {
    const filter = bloomAt(db, args[1] as string);
    reply.array(args.length - 2);
    for (let i = 2; i < args.length; i++) reply.boolean(filter?.has(args[i] as string) === true);
  },
};
