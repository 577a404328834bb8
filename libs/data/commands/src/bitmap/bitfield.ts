import {
  addToBitField,
  byteOf,
  fitIntoBitField,
  parseInt64,
  readBitField,
  writeBitField,
} from '@kiwi/datatypes';
import type { BitFieldOverflow, BitFieldType, ByteString, Int64 } from '@kiwi/datatypes';
import type { ReplySink } from '@kiwi/resp-protocol';
import { growthWork } from '../limits/work.ts';
import { StringEdit } from '../string/string-edit.ts';
import { byteStringAt } from '../string/string-value.ts';
import { integerArgument } from '../table/arguments.ts';
import { CommandError, syntaxError } from '../table/command-error.ts';
import type { Work } from '../table/command.ts';
import { bitmapCommand, keyAt, oneKey } from '../table/definition.ts';
import { checkWritableBit, fieldOffsetArgument } from './bit-arguments.ts';

const invalidType = new CommandError(
  'ERR Invalid bitfield type. Use something like i16 u8. Note that u64 is not supported but i64 is.',
);
const invalidOverflow = new CommandError('ERR Invalid OVERFLOW type specified');

/** One operation of a BITFIELD call. */
export interface BitFieldStep {
  readonly name: 'GET' | 'SET' | 'INCRBY';
  readonly type: BitFieldType;
  /** Offset of the first bit. */
  readonly offset: number;
  /** Only SET and INCRBY have a value. */
  readonly value: Int64;
  readonly overflow: BitFieldOverflow;
}

/** Reads the arguments of BITFIELD from the third on. */
function bitFieldSteps(args: readonly string[]): BitFieldStep[] {
  const steps: BitFieldStep[] = [];
  let overflow: BitFieldOverflow = 'WRAP';
  let at = 2;
  while (at < args.length) {
    const name = (args[at] as string).toUpperCase();
    const rest = args.length - at - 1;
    if (name === 'OVERFLOW' && rest >= 1) {
      overflow = overflowArgument(args[at + 1] as string);
      at += 2;
    } else if (name === 'GET' && rest >= 2) {
      const type = typeArgument(args[at + 1] as string);
      const offset = fieldOffsetArgument(args[at + 2] as string, type.bits);
      steps.push({ name, type, offset, value: 0, overflow });
      at += 3;
    } else if ((name === 'SET' || name === 'INCRBY') && rest >= 3) {
      const type = typeArgument(args[at + 1] as string);
      const offset = fieldOffsetArgument(args[at + 2] as string, type.bits);
      checkWritableBit(offset + type.bits - 1);
      const value = integerArgument(args[at + 3] as string);
      steps.push({ name, type, offset, value, overflow });
      at += 4;
    } else {
      throw syntaxError;
    }
  }
  return steps;
}

function overflowArgument(text: string): BitFieldOverflow {
  const name = text.toUpperCase();
  if (name !== 'WRAP' && name !== 'SAT' && name !== 'FAIL') throw invalidOverflow;
  return name;
}

function typeArgument(text: string): BitFieldType {
  const isSigned = text.startsWith('i');
  const bits = parseInt64(text.slice(1));
  if (!isSigned && !text.startsWith('u')) throw invalidType;
  if (typeof bits !== 'number' || bits < 1 || bits > (isSigned ? 64 : 63)) throw invalidType;
  return { isSigned, bits };
}

const getOnly = new CommandError('ERR BITFIELD_RO only supports the GET subcommand');

/** The growth by BITFIELD, whose offsets follow types such as `u8`; `#1` counts whole fields. */
const bitfieldWork: Work = (context, args) => {
  const ends = args.map((arg, i) => {
    const [, bits] = /^[iu](\d+)$/i.exec(args[i - 1] ?? '') ?? [];
    if (bits === undefined) return 0;
    return arg.startsWith('#') ? Number(arg.slice(1)) * Number(bits) : Number(arg);
  });
  return growthWork(context, args, Math.max(...ends));
};

export const bitfield = bitmapCommand({
  name: 'bitfield',
  syntax:
    'key [operation(GET get-block{encoding offset:integer} | write{[OVERFLOW ' +
    'overflow-block(WRAP | SAT | FAIL)] write-operation(SET set-block{encoding ' +
    'offset:integer value:integer} | INCRBY incrby-block{encoding offset:integer ' +
    'increment:integer})})...]',
  arity: -2,
  flags: ['write', 'denyoom'],
  keys: [
    {
      ...keyAt(1, 'RW', 'access', 'update', 'variable_flags'),
      flagsOf: (args) => (isWrite(args) ? ['RW', 'access', 'update'] : ['RO', 'access']),
      notes: 'The operations of a call decide whether it writes.',
    },
  ],
  since: '3.2.0',
  summary: 'Reads and changes integers of any number of bits within the string at a key.',
  complexity: 'O(1) per operation.',
  work: bitfieldWork,
  handler: (context, args, reply) => {
    const { db } = context;
    const key = args[1] as string;
    const steps = bitFieldSteps(args);
    const bits = bitsWritten(steps);
    if (bits === 0) {
      readFields(byteStringAt(db, key) ?? '', steps, reply);
      return;
    }
    const { changes } = db;
    const old = byteStringAt(db, key) ?? '';
    // A field can reach into a second chunk.
    const edit = new StringEdit(context, key, old, Math.ceil(bits / 8), 2 * steps.length);
    let isWritten = false;
    reply.array(steps.length);
    for (const step of steps) {
      const isRead = step.name === 'GET';
      const result = isRead ? readBitField(edit, step.offset, step.type) : change(edit, step);
      if (!isRead && result !== null) isWritten = true;
      if (result === null) reply.null();
      else reply.integer(result);
    }
    edit.finish();
    if (isWritten && edit.hasChanged) db.notify('$', 'setbit', key);
    if (!edit.hasChanged) db.recountChanges(changes, 0);
  },
});

export const bitfieldRo = bitmapCommand({
  name: 'bitfield_ro',
  syntax: 'key [GET... get-block{encoding offset:integer}]',
  arity: -2,
  flags: ['readonly', 'fast'],
  keys: oneKey('RO', 'access'),
  since: '6.0.0',
  summary: 'Reads integers of any number of bits within the string at a key.',
  complexity: 'O(1) per operation.',
  work: 'constant',
  handler: ({ db }, args, reply) => {
    const steps = bitFieldSteps(args);
    if (bitsWritten(steps) > 0) throw getOnly;
    readFields(byteStringAt(db, args[1] as string) ?? '', steps, reply);
  },
});

/** The number of bits that the string needs for all writes; 0 without writes. */
function bitsWritten(steps: readonly BitFieldStep[]): number {
  let bits = 0;
  for (const { name, offset, type } of steps) {
    if (name !== 'GET') bits = Math.max(bits, offset + type.bits);
  }
  return bits;
}

/** Subcommands that change nothing. */
const readOnlySteps = new Map([
  ['GET', 3],
  ['OVERFLOW', 2],
]);

/** Whether a call writes. A call whose arguments cannot be parsed counts as a write. */
function isWrite(args: readonly string[]): boolean {
  let i = 2;
  while (i < args.length) i += readOnlySteps.get((args[i] as string).toUpperCase()) ?? Infinity;
  return i !== args.length;
}

/**
 * Returns the reply of the operation: the old value for SET, the sum for INCRBY, null when OVERFLOW
 * FAIL rejects it.
 */
function change(
  edit: StringEdit,
  { name, type, offset, value, overflow }: BitFieldStep,
): Int64 | null {
  // The string may end before a field that is only read, but never before one that is written.
  const old = readBitField(edit, offset, type);
  const next =
    name === 'SET'
      ? fitIntoBitField(value, type, overflow)
      : addToBitField(old, value, type, overflow);
  if (next === null) return null;
  writeBitField(edit, offset, type, next);
  return name === 'SET' ? old : next;
}

function readFields(value: ByteString, steps: readonly BitFieldStep[], reply: ReplySink): void {
  const source = { byteAt: (index: number) => byteOf(value, index) };
  reply.array(steps.length);
  for (const { offset, type } of steps) reply.integer(readBitField(source, offset, type));
}
