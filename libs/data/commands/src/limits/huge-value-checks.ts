import { wholeValueBytesMax } from '@kiwi/keyspace';
import type { Database, HugeValue, ValueType } from '@kiwi/keyspace';
import { keyArguments, keysOf } from '../table/command-keys.ts';
import type { HugeValueAt, SizeCheck } from '../table/command.ts';
import { quoted, sizeLimit, tooManyElements } from './size-budget.ts';

/** For the commands that hold all of their first key in memory. */
export const holdingAll = holdingAllOf('list', 'stream', 'hash', 'set', 'zset');
/** Before the fourth revision, only these types can be larger than memory. */
export const formerHoldingAll = holdingAllOf('list', 'stream');

function holdingAllOf(...types: readonly ValueType[]): SizeCheck {
  return (db, [, key = ''], hugeValueAt, { name }) => {
    const value = hugeValueAt(db, key);
    if (!isAboveLimit(value) || !types.includes(value.type)) return null;
    return `ERR ${name.toUpperCase()} needs all of ${quoted(key)} at once, and that takes more than ${sizeLimit}. Read it in ranges, or trim it first.`;
  };
}

/** For a union that is stored. */
export const uniting: SizeCheck = (db, args, hugeValueAt, command) => {
  const sources = (keyArguments(command, args) ?? []).filter(({ flags }) => flags.includes('RO'));
  let bytes = 0;
  for (const key of new Set(sources.map(({ key }) => key)))
    bytes += hugeValueAt(db, key)?.bytes ?? 0;
  if (bytes <= wholeValueBytesMax) return null;
  return `OOM the sources of ${quoted(args[1] ?? '')} together take more than ${sizeLimit}. Unite fewer or smaller keys.`;
};

/** The average element stands for all. */
export function refusalOfTaking(
  db: Database,
  hugeValueAt: HugeValueAt,
  key: string,
  count: number,
): string | null {
  const huge = count > 1 ? hugeValueAt(db, key) : undefined;
  if (!isAboveLimit(huge)) return null;
  const value = db.peek(key);
  if (typeof value !== 'object' || (value.type !== 'list' && value.type !== 'stream')) return null;
  const size = value.type === 'list' ? value.size : value.length;
  if ((huge.bytes * count) / size <= wholeValueBytesMax) return null;
  return tooManyElements(key);
}

export const poppingAny: SizeCheck = (db, args, hugeValueAt, command) => {
  const count = args.at(-2)?.toLowerCase() === 'count' ? Number(args.at(-1)) : 1;
  return firstOf(keysOf(command, args), (key) => refusalOfTaking(db, hugeValueAt, key, count));
};

export function isAboveLimit(value: HugeValue | undefined): value is HugeValue {
  return value !== undefined && value.bytes >= wholeValueBytesMax;
}

export function firstOf(
  keys: readonly string[],
  refusalOf: (key: string, index: number) => string | null,
): string | null {
  return keys.reduce<string | null>((found, key, i) => found ?? refusalOf(key, i), null);
}
