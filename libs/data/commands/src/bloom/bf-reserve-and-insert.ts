import { bloomTotal } from '@kiwi/datatypes';
import type { BloomLayout } from '@kiwi/datatypes';
import { byDemand } from '../limits/work.ts';
import { wrongArgumentCount } from '../table/arguments.ts';
import { CommandError, syntaxError } from '../table/command-error.ts';
import type { DataCommand } from '../table/command.ts';
import { addItems, writeOutcomes } from './bf-add.ts';
import {
  bloomAt,
  capacityMax,
  defaultSettings,
  demandOfAdding,
  expansionMax,
  grownFor,
  layoutFor,
  notFound,
  rateArgument,
  stepsOfAllLayers,
  wholeArgument,
  writesBloom,
} from './bloom-command.ts';
import type { BloomSettings } from './bloom-command.ts';

const itemExists = new CommandError('ERR item exists');
const noExpansion = new CommandError('ERR no expansion');
const cannotExpand = new CommandError('Nonscaling filters cannot expand');

function settingsOf(args: readonly string[]): BloomSettings {
  if (args.length > 7) throw wrongArgumentCount('bf.reserve');
  const errorRate = rateArgument(
    args[2] as string,
    'ERR bad error rate',
    'ERR error rate must be in the range (0.000000, 1.000000)',
  );
  const capacity = wholeArgument(
    args[3] as string,
    [1, capacityMax],
    'ERR bad capacity',
    `ERR capacity must be in the range [1, ${capacityMax}]`,
  );
  return { errorRate, capacity, expansion: expansionOf(args) };
}

/** Reads `[EXPANSION expansion] [NONSCALING]`. */
function expansionOf(args: readonly string[]): number {
  let expansion: number | null = null;
  let isScaling = true;
  for (let i = 4; i < args.length; i++) {
    const option = (args[i] as string).toLowerCase();
    if (option === 'nonscaling') isScaling = false;
    else if (option !== 'expansion') throw syntaxError;
    else if (++i === args.length) throw noExpansion;
    else {
      const outOfRange = `ERR expansion must be in the range [0, ${expansionMax}]`;
      expansion = wholeArgument(
        args[i] as string,
        [0, expansionMax],
        'ERR bad expansion',
        outOfRange,
      );
    }
  }
  if (isScaling) return expansion ?? defaultSettings.expansion;
  if (expansion !== null && expansion > 0) throw cannotExpand;
  return 0;
}

export const bfReserve: DataCommand = {
  ...writesBloom,
  name: 'bf.reserve',
  syntax: 'key error_rate:double capacity:integer [EXPANSION expansion:integer] [NONSCALING]',
  arity: -4,
  categories: ['write', 'fast', 'bloom'],
  since: '8.0.0',
  summary: 'Creates an empty Bloom filter for a number of items and a rate of false positives.',
  complexity: 'O(1)',
  demandOf: (db, args) =>
    demandOfAdding(db, args[1] as string, 0, () => layoutFor(settingsOf(args))),
  work: byDemand,
  handler: (context, args, reply) => {
    const key = args[1] as string;
    const settings = settingsOf(args);
    if (bloomAt(context.db, key) !== undefined) throw itemExists;
    addItems(context, key, [], () => layoutFor(settings));
    reply.ok();
  },
};

const unknownArgument = new CommandError('Unknown argument received');
const badSeed = new CommandError('ERR invalid seed');
const cannotScale = new CommandError(
  'ERR cannot use NONSCALING and VALIDATESCALETO options together',
);
const scalesTooFar = new CommandError(
  'ERR provided VALIDATESCALETO causes bloom object to exceed memory limit',
);
const seedBytes = 32;

interface Insertion extends BloomSettings {
  readonly mayCreate: boolean;
  /** The number of items up to which a new filter must be able to scale, or 0. */
  readonly scalesTo: number;
  readonly items: readonly string[];
}

/**
 * Valkey adds VALIDATESCALETO, SEED and TIGHTENING, and needs no items with them. The last two
 * steer its own hashing and sizing, so they have no effect here.
 */
function insertionOf(args: readonly string[]): Insertion {
  let { capacity, errorRate, expansion } = defaultSettings;
  let isScaling = true;
  let mayCreate = true;
  let needsItems = true;
  let scalesTo = 0;
  let i = 2;
  const next = () => {
    if (i === args.length) throw wrongArgumentCount('bf.insert');
    return args[i++] as string;
  };
  while (i < args.length) {
    const option = next().toLowerCase();
    if (option === 'items') break;
    if (option === 'nocreate') mayCreate = false;
    else if (option === 'nonscaling') isScaling = false;
    else if (option === 'error') errorRate = rateArgument(next(), 'Bad error rate');
    else if (option === 'capacity')
      capacity = wholeArgument(next(), [1, capacityMax], 'Bad capacity');
    else if (option === 'expansion') {
      expansion = wholeArgument(next(), [0, expansionMax], 'Bad expansion');
    } else {
      needsItems = false;
      if (option === 'validatescaleto') {
        scalesTo = wholeArgument(next(), [1, Infinity], 'Bad capacity');
      } else if (option === 'tightening') rateArgument(next(), 'ERR bad tightening ratio');
      else if (option !== 'seed') throw unknownArgument;
      else if (next().length !== seedBytes) throw badSeed;
    }
  }
  if (needsItems && i === args.length) throw wrongArgumentCount('bf.insert');
  if (!isScaling) expansion = 0;
  if (scalesTo > 0 && expansion === 0) throw cannotScale;
  return { capacity, errorRate, expansion, mayCreate, scalesTo, items: args.slice(i) };
}

function createdBy(insertion: Insertion): BloomLayout {
  const { mayCreate, scalesTo } = insertion;
  if (!mayCreate) throw notFound;
  const layout = layoutFor(insertion);
  if (bloomTotal(grownFor(layout, scalesTo).layers, 'capacity') < scalesTo) throw scalesTooFar;
  return layout;
}

export const bfInsert: DataCommand = {
  ...writesBloom,
  name: 'bf.insert',
  syntax:
    'key [CAPACITY capacity:integer] [ERROR error:double] [EXPANSION expansion:integer] ' +
    '[NOCREATE] [NONSCALING] [VALIDATESCALETO validatescaleto:integer] ITEMS item...',
  arity: -4,
  since: '8.0.0',
  summary: 'Adds items to a Bloom filter. Creates it with these settings if it does not exist.',
  complexity: 'O(N * K) for N items, where K is the number of hashes of all layers.',
  demandOf: (db, args) => {
    const first = args.findIndex((arg, i) => i > 1 && arg.toLowerCase() === 'items');
    const items = first === -1 ? 0 : args.length - first - 1;
    const { bytes, steps } = demandOfAdding(db, args[1] as string, items, () =>
      createdBy(insertionOf(args)),
    );
    const validates = args.some((arg) => arg.toLowerCase() === 'validatescaleto');
    return { bytes, steps: steps + (validates ? stepsOfAllLayers : 0) };
  },
  work: byDemand,
  handler: (context, args, reply) => {
    const insertion = insertionOf(args);
    const created = () => createdBy(insertion);
    writeOutcomes(reply, addItems(context, args[1] as string, insertion.items, created));
  },
};
