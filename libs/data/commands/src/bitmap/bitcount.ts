import {
  blockOf,
  byteOf,
  firstBitOf,
  firstOtherByte,
  onesOf,
  populationCount,
} from '@kiwi/datatypes';
import type { ByteString } from '@kiwi/datatypes';
import { revision } from '@kiwi/keyspace';
import { perElement } from '../limits/work.ts';
import { byteStringAt } from '../string/string-value.ts';
import { integerArgument } from '../table/arguments.ts';
import { CommandError, syntaxError } from '../table/command-error.ts';
import type { CommandHandler } from '../table/command.ts';
import { bitmapCommand, oneKey } from '../table/definition.ts';
import { bitRange, isBitUnit } from './bit-arguments.ts';
import type { BitRange } from './bit-arguments.ts';

export const bitcount = bitmapCommand({
  name: 'bitcount',
  syntax: 'key [range{start:integer [end-unit-block{end:integer [unit(BYTE | BIT)@7.0.0]}]}]',
  history: [
    ['7.0.0', 'Accepts BYTE and BIT.'],
    ['8.0.0', 'Accepts a start without an end.'],
  ],
  arity: -2,
  flags: ['readonly'],
  keys: oneKey('RO', 'access'),
  since: '2.6.0',
  summary: 'Counts the bits that are one in the string at a key or in a range of it.',
  complexity: 'O(N)',
  revisionOf: (args) => (args.length === 3 ? revision.second : revision.first),
  work: perElement(1),
  handler: (context, args, reply) => {
    if (args.length > 5) throw syntaxError;
    for (const bound of args.slice(2, 4)) integerArgument(bound);
    isBitUnit(args[4]);
    countBits(context, args, reply);
  },
});

export const countBits: CommandHandler = ({ db }, args, reply) => {
  const value = byteStringAt(db, args[1] as string);
  if (value === undefined) return reply.integer(0);
  if (args.length > 5) throw syntaxError;
  const start = Number(integerArgument(args[2] ?? '0'));
  const end = Number(integerArgument(args[3] ?? '-1'));
  if (start < 0 && end < 0 && start > end) reply.integer(0);
  else reply.integer(countOnes(value, bitRange(value.length, start, end, isBitUnit(args[4]))));
};

function countOnes(value: ByteString, { first, last }: BitRange): number {
  if (first > last) return 0;
  const firstByte = Math.floor(first / 8);
  const lastByte = Math.floor(last / 8);
  const ones = populationCount(value, firstByte, lastByte + 1);
  const before = byteOf(value, firstByte) & (0xff00 >>> (first % 8));
  const behind = byteOf(value, lastByte) & (0x7f >>> (last % 8));
  return ones - onesOf(before & 0xff) - onesOf(behind);
}

const notABit = new CommandError('ERR The bit argument must be 1 or 0.');

/** Without an end, the string counts as if it were followed by zeros. */
export const bitpos = bitmapCommand({
  name: 'bitpos',
  syntax:
    'key bit:integer [range{start:integer [end-unit-block{end:integer [unit(BYTE | ' +
    'BIT)@7.0.0]}]}]',
  history: [['7.0.0', 'Accepts BYTE and BIT.']],
  arity: -3,
  flags: ['readonly'],
  keys: oneKey('RO', 'access'),
  since: '2.8.7',
  summary: 'Returns the position of the first bit that is one or zero in the string at a key.',
  complexity: 'O(N)',
  work: perElement(1),
  handler: (context, args, reply) => {
    bitArgument(args);
    if (args.length > 6) throw syntaxError;
    rangeArguments(args);
    findBit(context, args, reply);
  },
});

export const findBit: CommandHandler = ({ db }, args, reply) => {
  const bit = bitArgument(args);
  const value = byteStringAt(db, args[1] as string);
  if (value === undefined) return reply.integer(bit === 1 ? -1 : 0);
  const { start, end, isBit } = rangeArguments(args);
  if (args.length > 6) throw syntaxError;
  const range = bitRange(value.length, start, end, isBit);
  const position = firstPosition(value, range, bit);
  const isBehind = position === -1 && bit === 0 && args[4] === undefined;
  reply.integer(isBehind && range.first <= range.last ? value.length * 8 : position);
};

function bitArgument(args: readonly string[]): 0 | 1 {
  const bit = integerArgument(args[2] as string);
  if (bit !== 0 && bit !== 1) throw notABit;
  return bit;
}

function rangeArguments(args: readonly string[]): { start: number; end: number; isBit: boolean } {
  const start = Number(integerArgument(args[3] ?? '0'));
  // Redis reads the unit before the end.
  const isBit = args.length > 5 && isBitUnit(args[5]);
  return { start, end: Number(integerArgument(args[4] ?? '-1')), isBit };
}

/** The offset of the first bit with this value in the range, or -1. */
function firstPosition(value: ByteString, { first, last }: BitRange, bit: 0 | 1): number {
  if (first > last) return -1;
  const firstByte = Math.floor(first / 8);
  const lastByte = Math.floor(last / 8);
  const before = 0xff & ~(0xff >>> (first % 8));
  const byte = byteOf(value, firstByte);
  const inFirst = firstBitOf(bit === 1 ? byte & ~before : byte | before, bit);
  if (inFirst < 8) return within(firstByte * 8 + inFirst, last);
  let at = firstByte + 1;
  while (at <= lastByte) {
    const block = blockOf(value, at, lastByte + 1);
    const found = firstOtherByte(block, bit === 1 ? 0 : 0xff);
    if (found < block.length) {
      return within((at + found) * 8 + firstBitOf(block[found] as number, bit), last);
    }
    at += block.length;
  }
  return -1;
}

function within(position: number, last: number): number {
  return position <= last ? position : -1;
}
