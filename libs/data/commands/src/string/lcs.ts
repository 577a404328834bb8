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

/** Bytes of memory of the table for two strings of these lengths. */
function lcsTableBytes(aLength: number, bLength: number): number {
  return (aLength + 1) * (bLength + 1) * Uint32Array.BYTES_PER_ELEMENT;
}

/**
 * The longest common subsequence of two byte strings by dynamic programming. Cell (i, j) is the
 * length for the first i bytes of `a` and the first j of `b`. Time and memory are O(a.length *
 * b.length). If there are several solutions, it returns the same one as Redis. Throws a RangeError
 * when the table cannot be allocated.
 */
export class LongestCommonSubsequence {
  readonly #a: string;
  readonly #b: string;
  readonly #width: number;
  readonly #lengths: Uint32Array;

  constructor(a: string, b: string) {
    this.#a = a;
    this.#b = b;
    this.#width = b.length + 1;
    this.#lengths = new Uint32Array((a.length + 1) * this.#width);
    this.#fill();
  }

  get length(): number {
    return this.#at(this.#a.length, this.#b.length);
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
      else if (this.#at(i - 1, j) > this.#at(i, j - 1)) i--;
      else j--;
    }
    return runs;
  }

  #fill(): void {
    const lengths = this.#lengths;
    const width = this.#width;
    for (let i = 1; i <= this.#a.length; i++) {
      const byte = this.#a.charCodeAt(i - 1);
      const row = i * width;
      for (let j = 1; j < width; j++) {
        const cell = row + j;
        const above = lengths[cell - width] as number;
        const left = lengths[cell - 1] as number;
        if (byte === this.#b.charCodeAt(j - 1))
          lengths[cell] = (lengths[cell - width - 1] as number) + 1;
        else lengths[cell] = above > left ? above : left;
      }
    }
  }

  #at(i: number, j: number): number {
    return this.#lengths[i * this.#width + j] as number;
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
