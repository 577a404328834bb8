import { byteOf } from '@kiwi/datatypes';
import { growthWork } from '../limits/work.ts';
import { StringEdit } from '../string/string-edit.ts';
import { byteStringAt } from '../string/string-value.ts';
import { CommandError } from '../table/command-error.ts';
import { bitmapCommand, oneKey } from '../table/definition.ts';
import { bitOffsetArgument, checkWritableBit } from './bit-arguments.ts';

const notABit = new CommandError('ERR bit is not an integer or out of range');

/** The mask of a bit within its byte. Bit 0 is the most significant. */
function maskOf(offset: number): number {
  return 0x80 >>> (offset % 8);
}

export const setbit = bitmapCommand({
  name: 'setbit',
  syntax: 'key offset:integer value:integer',
  arity: 4,
  flags: ['write', 'denyoom'],
  keys: oneKey('RW', 'access', 'update'),
  since: '2.2.0',
  summary:
    'Sets or clears a bit of the string at a key and returns its old value. A short string is extended.',
  complexity: 'O(1)',
  work: (context, args) => growthWork(context, args, Number(args[2])),
  handler: (context, args, reply) => {
    const { db } = context;
    const key = args[1] as string;
    const offset = bitOffsetArgument(args[2] as string);
    const bit = args[3] as string;
    if (bit !== '0' && bit !== '1') throw notABit;
    checkWritableBit(offset);
    const old = byteStringAt(db, key) ?? '';
    const index = Math.floor(offset / 8);
    const mask = maskOf(offset);
    const byte = byteOf(old, index);
    const changed = bit === '1' ? byte | mask : byte & ~mask;
    // As in Redis, setting a bit to the value it already has does not change the key.
    if (changed !== byte || index >= old.length) {
      const edit = new StringEdit(context, key, old, index + 1, 1);
      edit.setByte(index, changed);
      edit.finish();
      db.notify('$', 'setbit', key);
    }
    reply.integer((byte & mask) === 0 ? 0 : 1);
  },
});

export const getbit = bitmapCommand({
  name: 'getbit',
  syntax: 'key offset:integer',
  arity: 3,
  flags: ['readonly', 'fast'],
  keys: oneKey('RO', 'access'),
  since: '2.2.0',
  summary: 'Returns a bit of the string at a key, or 0 after its end.',
  complexity: 'O(1)',
  work: 'constant',
  handler: ({ db }, args, reply) => {
    const offset = bitOffsetArgument(args[2] as string);
    const byte = byteOf(byteStringAt(db, args[1] as string) ?? '', Math.floor(offset / 8));
    reply.integer((byte & maskOf(offset)) === 0 ? 0 : 1);
  },
});
