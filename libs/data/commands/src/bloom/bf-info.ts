import { bloomErrorRate, bloomTotal, formatDouble, formatGeneral } from '@kiwi/datatypes';
import type { BloomLayer, ReadonlyBloomFilter } from '@kiwi/datatypes';
import { revision } from '@kiwi/keyspace';
import type { Revision } from '@kiwi/keyspace';
import type { ReplySink } from '@kiwi/resp-protocol';
import { byDemand } from '../limits/work.ts';
import { wrongArgumentCount } from '../table/arguments.ts';
import { CommandError } from '../table/command-error.ts';
import type { DataCommand } from '../table/command.ts';
import {
  bloomAt,
  existingBloomAt,
  grownFor,
  readsBloom,
  stepsOfAllLayers,
} from './bloom-command.ts';

const invalidField = new CommandError('Invalid information value');

/** What Redis adds to the size of the bits, for the filter and for each layer. */
const filterBytes = 32;
const layerBytes = 64;

type Field = readonly [label: string, figure: (filter: ReadonlyBloomFilter) => number | null];

const fields = new Map<string, Field>([
  ['capacity', ['Capacity', ({ layers }) => bloomTotal(layers, 'capacity')]],
  ['size', ['Size', ({ layers, length }) => filterBytes + layers.length * layerBytes + length]],
  ['filters', ['Number of filters', ({ layers }) => layers.length]],
  ['items', ['Number of items inserted', ({ layers }) => bloomTotal(layers, 'count')]],
  ['expansion', ['Expansion rate', ({ expansion }) => (expansion === 0 ? null : expansion)]],
]);

/** Valkey has these further fields. It replies with the bare value. */
function writeValkeyField(reply: ReplySink, filter: ReadonlyBloomFilter, name: string): void {
  if (name === 'error') reply.double(formatDouble(bloomErrorRate(filter)));
  else if (name === 'maxscaledcapacity' && filter.expansion > 0) {
    reply.integer(bloomTotal(grownFor(filter, Infinity).layers, 'capacity'));
  } else throw invalidField;
}

function writeFigure(reply: ReplySink, figure: number | null): void {
  if (figure === null) reply.null();
  else reply.integer(figure);
}

export const bfInfo: DataCommand = {
  ...readsBloom,
  name: 'bf.info',
  syntax:
    'key [single_value(CAPACITY | SIZE | FILTERS | ITEMS | EXPANSION | ERROR | MAXSCALEDCAPACITY)]',
  arity: -2,
  since: '8.0.0',
  summary: 'Returns the capacity, the size and other figures of a Bloom filter.',
  complexity: 'O(1)',
  demandOf: (_, args) => ({
    bytes: 0,
    steps: args[2]?.toLowerCase() === 'maxscaledcapacity' ? stepsOfAllLayers : 0,
  }),
  work: byDemand,
  handler: ({ db }, args, reply) => {
    if (args.length > 3) throw wrongArgumentCount('bf.info');
    const filter = existingBloomAt(db, args[1] as string);
    const name = args[2]?.toLowerCase();
    const field = name === undefined ? undefined : fields.get(name);
    if (name !== undefined && field === undefined) return writeValkeyField(reply, filter, name);
    if (field !== undefined && reply.protocol === 2) {
      reply.array(1);
      return writeFigure(reply, field[1](filter));
    }
    const chosen = field === undefined ? [...fields.values()] : [field];
    reply.map(chosen.length);
    for (const [label, figure] of chosen) {
      reply.simple(label);
      writeFigure(reply, figure(filter));
    }
  },
};

export const bfCard: DataCommand = {
  ...readsBloom,
  name: 'bf.card',
  syntax: 'key',
  arity: 2,
  since: '8.0.0',
  summary: 'Returns the number of items that were new when they were added to a Bloom filter.',
  complexity: 'O(1)',
  work: 'constant',
  handler: ({ db }, args, reply) =>
    reply.integer(bloomTotal(bloomAt(db, args[1] as string)?.layers ?? [], 'count')),
};

export const bfDebug: DataCommand = {
  ...readsBloom,
  name: 'bf.debug',
  syntax: 'key',
  arity: 2,
  since: '8.0.0',
  summary: 'Describes each layer of a Bloom filter.',
  complexity: 'O(N) where N is the number of layers.',
  work: 'constant',
  handler: ({ db, keyspace }, args, reply) => {
    const { layers } = existingBloomAt(db, args[1] as string);
    reply.array(1 + layers.length);
    reply.bulk(`size:${bloomTotal(layers, 'count')}`);
    for (const layer of layers) reply.bulk(described(layer, keyspace.revision));
  },
};

function described(
  { bytes, hashes, capacity, count, errorRate }: BloomLayer,
  rules: Revision,
): string {
  return (
    `bytes:${bytes} bits:${8 * bytes} hashes:${hashes} hashwidth:64 capacity:${capacity} ` +
    `size:${count} ratio:${rateText(errorRate, rules)}`
  );
}

/** C's `%g`. Earlier revisions round a tie up. */
function rateText(rate: number, rules: Revision): string {
  if (rules >= revision.ninth) return formatGeneral(rate, 6);
  const rounded = Number(rate.toPrecision(6));
  return rounded >= 1e-4 ? String(rounded) : rounded.toExponential().replace(/-(\d)$/, '-0$1');
}
