import { keyArguments } from '@kiwi/commands';
import type { CommandContext, CommandInfo, DataCommand } from '@kiwi/commands';
import { stringBytesMax } from '@kiwi/datatypes';
import { revision } from '@kiwi/keyspace';
import type { ReadonlyValue } from '@kiwi/keyspace';
import { streamWorks } from './stream-work.ts';

/** Bytes of a string that cost as much as one element. */
const bytesPerElement = 32;
/** The number of elements that SCAN visits without COUNT. */
const defaultPage = 10;
/** Work to compare a key or an element with a pattern. */
const unitsPerKey = 50;
const namesPerPart = 1024;
const unitsPerName = 10;
/** Work to read one HyperLogLog. */
const hyperLogLogUnits = 4_000;

/** The cost of a command without its arguments and its reply. */
export type Work = (
  context: CommandContext,
  args: readonly string[],
  command: CommandInfo,
) => number;

/** Units for each element of all values that a command reads. */
const all =
  (units: number): Work =>
  (context, args, command) =>
    units * sizesOf(context, args, command).reduce((sum, size) => sum + size, 0);

/** Units for each element of the smallest value that it reads, times the number of values. */
const smallest =
  (units: number): Work =>
  (context, args, command) => {
    const sizes = sizesOf(context, args, command);
    return sizes.length === 0 ? 0 : units * sizes.length * Math.min(...sizes);
  };

/**
 * Work of a command that stores what it reads. From the second revision on, a unit buys about two
 * bytes, so that a script cannot fill the memory between two pauses.
 */
const storing =
  (first: Work, later: Work): Work =>
  (context, args, command) =>
    (context.keyspace.revision >= revision.second ? later : first)(context, args, command);

/** Units for each element that one page of a scan visits. */
const page: Work = (context, args, command) => {
  const option = args.findIndex((arg) => arg.toLowerCase() === 'count');
  const count = option === -1 ? defaultPage : Number(args[option + 1]);
  const [size = context.db.size] = sizesOf(context, args, command);
  const units = unitsPerKey * Math.min(count, size) || 0;
  // The first revision refunds work for a negative count.
  if (context.keyspace.revision < revision.second) return units;
  // A page of a collection looks at all names of one of its parts, whatever the count is.
  const part = command.name === 'scan' ? 0 : Math.min(size, namesPerPart);
  return Math.max(0, units) + unitsPerName * part;
};

/** Units for a string that grows to hold a bit. Null bytes fill the gap. */
function growth(
  { db, keyspace }: CommandContext,
  [, key = '']: readonly string[],
  bit: number,
): number {
  // The command refuses such an offset, and its error tells more.
  if (bit >= stringBytesMax * 8) return 0;
  const elements = Math.max(0, bit / 8 / bytesPerElement - sizeOf(db.peek(key))) || 0;
  return keyspace.revision >= revision.second ? (elements * bytesPerElement) / 2 : elements;
}

/** The growth by BITFIELD, whose offsets follow types such as `u8`; `#1` counts whole fields. */
const bitfield: Work = (context, args) => {
  const ends = args.map((arg, i) => {
    const [, bits] = /^[iu](\d+)$/i.exec(args[i - 1] ?? '') ?? [];
    if (bits === undefined) return 0;
    return arg.startsWith('#') ? Number(arg.slice(1)) * Number(bits) : Number(arg);
  });
  return growth(context, args, Math.max(...ends));
};

/** The hash that IFDEQ and IFDNE compute of the value. */
const digesting: Work = (context, args, command) => {
  const isHashed = args.length > 3 && args.some((arg) => /^ifd(?:eq|ne)$/i.test(arg));
  return isHashed && context.keyspace.revision >= revision.second
    ? all(4)(context, args, command)
    : 0;
};

/** A search by position. A polygon adds a test of each member against each edge. */
const searching =
  (units: number): Work =>
  (context, args, command) => {
    const isPolygon =
      context.keyspace.revision >= revision.second && args.some((arg) => /^bypolygon$/i.test(arg));
    return all(units + (isPolygon ? args.length / 4 : 0))(context, args, command);
  };

const works: Readonly<Record<string, Work>> = {
  keys: ({ db }) => (unitsPerKey / 2) * db.size,
  ...{ scan: page, hscan: page, sscan: page, zscan: page },
  ...{ sort: all(60), sort_ro: all(60), copy: storing(all(20), all(40)), dump: all(8) },
  ...{ lpos: all(2), lrem: all(4), linsert: all(2) },
  ...{
    sdiff: all(20),
    sdiffstore: storing(all(30), all(50)),
    sunion: all(20),
    sunionstore: storing(all(30), all(50)),
  },
  ...{ sinter: smallest(60), sintercard: smallest(60), sinterstore: smallest(60) },
  ...{ zdiff: all(60), zdiffstore: all(80), zunion: all(60), zunionstore: all(80) },
  ...{ zinter: smallest(60), zintercard: smallest(20), zinterstore: smallest(80) },
  ...{ digest: all(4), delex: digesting, set: digesting },
  ...{ geosearch: searching(20), geosearchstore: searching(40) },
  ...{ georadius: all(40), georadius_ro: all(20) },
  ...{ georadiusbymember: all(40), georadiusbymember_ro: all(20) },
  ...{ bitcount: all(1), bitpos: all(1), bitop: storing(all(4), all(16)) },
  zrangestore: storing(() => 0, all(40)),
  ...streamWorks,
  bitfield,
  setbit: (context, args) => growth(context, args, Number(args[2])),
  setrange: (context, args) => growth(context, args, 8 * Number(args[2])),
  lcs: (context, args, command) =>
    bytesPerElement ** 2 * sizesOf(context, args, command).reduce((area, size) => area * size, 1),
  ...{ pfcount: hyperLogLogs, pfmerge: hyperLogLogs },
};

function hyperLogLogs(_: CommandContext, args: readonly string[]): number {
  return hyperLogLogUnits * (args.length - 1);
}

/**
 * The cost of a command without its arguments and its reply, in units of about one Lua instruction.
 * Null if there is none. It depends only on the sizes of values, so it is the same on every node.
 */
export function workOf({
  name,
  demandOf,
}: CommandInfo & Pick<DataCommand, 'demandOf'>): Work | null {
  if (demandOf !== undefined) {
    return ({ db }, args) => {
      const { bytes, steps } = demandOf(db, args);
      return bytes / 2 + steps;
    };
  }
  return works[name] ?? null;
}

function sizesOf(
  { db }: CommandContext,
  args: readonly string[],
  command: CommandInfo,
): readonly number[] {
  return (keyArguments(command, args) ?? [])
    .filter(({ flags }) => !flags.includes('OW'))
    .map(({ key }) => sizeOf(db.peek(key)));
}

function sizeOf(value: ReadonlyValue | undefined): number {
  if (value === undefined || typeof value === 'number') return 0;
  if (typeof value === 'string') return value.length / bytesPerElement;
  if (value.type === 'string') return value.length / bytesPerElement;
  if (value.type === 'MBbloom--') return value.length / bytesPerElement;
  if (value.type === 'ReJSON-RL') return value.memoryBytes / bytesPerElement;
  return value.type === 'stream' ? value.length + (value.producers?.size ?? 0) : value.size;
}
