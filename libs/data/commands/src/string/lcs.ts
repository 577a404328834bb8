import type { Database } from '@kiwi/keyspace';
import type { ReplySink } from '@kiwi/resp-protocol';
import { perPairOfBytes } from '../limits/work.ts';
import { integerArgument } from '../table/arguments.ts';
import { CommandError, syntaxError } from '../table/command-error.ts';
import { stringCommand } from '../table/definition.ts';
import { isString, textOf } from './string-value.ts';

/** A run of bytes that two strings share. Both ends are inclusive. */
export interface CommonRun {
  readonly aStart: number;
  readonly aEnd: number;
  readonly bStart: number;
  readonly bEnd: number;
}

/** Bytes of memory of Redis's table for two strings of these lengths. */
function lcsTableBytes(aLength: number, bLength: number): number {
  return (aLength + 1) * (bLength + 1) * Uint32Array.BYTES_PER_ELEMENT;
}

/**
 * The longest common subsequence of two byte strings by dynamic programming. Its table takes a 32nd
 * of Redis's, so at most 16 MiB outside the heap. If there are several solutions, it returns the
 * same one as Redis. Throws a RangeError when the table cannot be allocated.
 */
export class LongestCommonSubsequence {
  readonly #a: string;
  readonly #b: string;
  /** One bit for each pair of bytes says whether the way back drops that of `a`. */
  readonly #dropsOfA: Uint8Array;
  readonly length: number;

  constructor(a: string, b: string) {
    this.#a = a;
    this.#b = b;
    this.#dropsOfA = new Uint8Array(Math.ceil((a.length * b.length) / 8));
    this.length = a.length < b.length ? this.#fill(b, a, -1) : this.#fill(a, b, 1);
  }

  text(): string {
    return this.runs()
      .map(({ aStart, aEnd }) => this.#a.slice(aStart, aEnd + 1))
      .reverse()
      .join('');
  }

  /**
   * The maximal runs of the subsequence that are contiguous in both strings, from the last to the
   * first.
   */
  runs(): CommonRun[] {
    const runs: CommonRun[] = [];
    let i = this.#a.length;
    let j = this.#b.length;
    while (i > 0 && j > 0) {
      const aEnd = i - 1;
      const bEnd = j - 1;
      while (i > 0 && j > 0 && this.#a.charCodeAt(i - 1) === this.#b.charCodeAt(j - 1)) {
        i--;
        j--;
      }
      if (i <= aEnd) runs.push({ aStart: i, aEnd, bStart: j, bEnd });
      else if (this.#dropsA(i - 1, j - 1)) i--;
      else j--;
    }
    return runs;
  }

  /** Keeps only one row of lengths, and returns the last. `sign` is 1 if `long` is `a`. */
  #fill(long: string, short: string, sign: 1 | -1): number {
    const drops = this.#dropsOfA;
    const row = new Int32Array(short.length);
    for (let i = 0, cell = 0; i < long.length; i++) {
      const byte = long.charCodeAt(i);
      for (let j = 0, left = 0, diagonal = 0; j < row.length; j++, cell++) {
        const above = row[j] as number;
        const isDrop = Math.imul(left - above, sign) >>> 31;
        drops[cell >> 3] = (drops[cell >> 3] as number) | (isDrop << (cell & 7));
        if (byte === short.charCodeAt(j)) left = diagonal + 1;
        else if (above > left) left = above;
        row[j] = left;
        diagonal = above;
      }
    }
    return row.at(-1) ?? 0;
  }

  #dropsA(i: number, j: number): boolean {
    const aLength = this.#a.length;
    const bLength = this.#b.length;
    const cell = aLength < bLength ? j * aLength + i : i * bLength + j;
    return ((this.#dropsOfA[cell >> 3] as number) & (1 << (cell & 7))) !== 0;
  }
}

/** The default of proto-max-bulk-len, which is Redis's limit for the table. */
const tableBytesMax = 512 * 1024 * 1024;

const notStrings = new CommandError('ERR The specified keys must contain string values');
const lengthAndIndexes = new CommandError(
  'ERR If you want both the length and indexes, please just use IDX.',
);
const tooMuchMemory = new CommandError(
  'ERR Insufficient memory, transient memory for LCS exceeds proto-max-bulk-len',
);
const noMemory = new CommandError(
  'ERR Insufficient memory, failed allocating transient memory for LCS',
);

interface LcsOptions {
  length: boolean;
  indexes: boolean;
  matchLengthMin: number;
  withMatchLength: boolean;
}

export const lcs = stringCommand({
  name: 'lcs',
  syntax: 'key1#0 key2#0 [LEN] [IDX] [MINMATCHLEN min-match-len:integer] [WITHMATCHLEN]',
  arity: -3,
  flags: ['readonly'],
  keys: [{ type: 'range', first: 1, last: 2, step: 1, flags: ['RO', 'access'] }],
  since: '7.0.0',
  summary: 'Returns the longest common subsequence of the strings at two keys.',
  complexity: 'O(N*M) where N and M are the lengths of the strings',
  work: perPairOfBytes,
  handler: ({ db }, args, reply) => {
    const a = operand(db, args[1] as string);
    const b = operand(db, args[2] as string);
    const options = parseOptions(args);
    if (lcsTableBytes(a.length, b.length) > tableBytesMax) throw tooMuchMemory;
    const subsequence = compute(a, b);
    if (options.indexes) writeIndexes(subsequence, options, reply);
    else if (options.length) reply.integer(subsequence.length);
    else reply.bulk(subsequence.text());
  },
});

function operand(db: Database, key: string): string {
  const value = db.lookup(key);
  if (value === undefined) return '';
  if (!isString(value)) throw notStrings;
  return textOf(value);
}

function parseOptions(args: readonly string[]): LcsOptions {
  const options: LcsOptions = {
    length: false,
    indexes: false,
    matchLengthMin: 0,
    withMatchLength: false,
  };
  for (let i = 3; i < args.length; i++) {
    const option = (args[i] as string).toUpperCase();
    const next = args[i + 1];
    if (option === 'LEN') options.length = true;
    else if (option === 'IDX') options.indexes = true;
    else if (option === 'WITHMATCHLEN') options.withMatchLength = true;
    else if (option === 'MINMATCHLEN' && next !== undefined) {
      options.matchLengthMin = Number(integerArgument(next));
      i++;
    } else throw syntaxError;
  }
  if (options.length && options.indexes) throw lengthAndIndexes;
  return options;
}

function compute(a: string, b: string): LongestCommonSubsequence {
  try {
    return new LongestCommonSubsequence(a, b);
  } catch (error) {
    if (error instanceof RangeError) throw noMemory;
    throw error;
  }
}

function writeIndexes(
  subsequence: LongestCommonSubsequence,
  options: LcsOptions,
  reply: ReplySink,
): void {
  const matches = subsequence
    .runs()
    .filter(({ aStart, aEnd }) => aEnd - aStart + 1 >= options.matchLengthMin);
  reply.map(2);
  reply.bulk('matches');
  reply.array(matches.length);
  for (const { aStart, aEnd, bStart, bEnd } of matches) {
    reply.array(options.withMatchLength ? 3 : 2);
    writePair(aStart, aEnd, reply);
    writePair(bStart, bEnd, reply);
    if (options.withMatchLength) reply.integer(aEnd - aStart + 1);
  }
  reply.bulk('len');
  reply.integer(subsequence.length);
}

function writePair(start: number, end: number, reply: ReplySink): void {
  reply.array(2);
  reply.integer(start);
  reply.integer(end);
}
