import { wholeValueBytesMax } from '@kiwi/keyspace';
import type { HugeValue, ValueType } from '@kiwi/keyspace';
import type { SizeCheck } from '../table/command.ts';
import { quoted, sizeLimit } from './size-budget.ts';

/** For the commands that hold all of their first key in memory. */
export const holdingAll = holdingAllOf('list', 'stream', 'hash', 'set', 'zset');

export function holdingAllOf(...types: readonly ValueType[]): SizeCheck {
  return (db, [, key = ''], hugeValueAt, { name }) => {
    const value = hugeValueAt(db, key);
    if (!isAboveLimit(value) || !types.includes(value.type)) return null;
    return `ERR ${name.toUpperCase()} needs all of ${quoted(key)} at once, and that takes more than ${sizeLimit}. Read it in ranges, or trim it first.`;
  };
}

export function isAboveLimit(value: HugeValue | undefined): value is HugeValue {
  return value !== undefined && value.bytes >= wholeValueBytesMax;
}
