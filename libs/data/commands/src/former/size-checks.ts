import { streamIdAfter, streamIdMax } from '@kiwi/datatypes';
import { wholeValueBytesMax } from '@kiwi/keyspace';
import type { Database } from '@kiwi/keyspace';
import { holdingAllOf, isAboveLimit } from '../limits/huge-value-checks.ts';
import { quoted, sizeLimit, tooManyElements } from '../limits/size-budget.ts';
import { readArguments } from '../stream/read-arguments.ts';
import { CommandError } from '../table/command-error.ts';
import { keyArguments, keysOf } from '../table/command-keys.ts';
import type { HugeValueAt, SizeCheck } from '../table/command.ts';
import { byName } from './former-rule.ts';

/** For a union that is stored. */
const uniting: SizeCheck = (db, args, hugeValueAt, command) => {
  const sources = (keyArguments(command, args) ?? []).filter(({ flags }) => flags.includes('RO'));
  let bytes = 0;
  for (const key of new Set(sources.map(({ key }) => key)))
    bytes += hugeValueAt(db, key)?.bytes ?? 0;
  if (bytes <= wholeValueBytesMax) return null;
  return `OOM the sources of ${quoted(args[1] ?? '')} together take more than ${sizeLimit}. Unite fewer or smaller keys.`;
};

/** The average element stands for all. */
function refusalOfTaking(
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

const poppingAny: SizeCheck = (db, args, hugeValueAt, command) => {
  const count = args.at(-2)?.toLowerCase() === 'count' ? Number(args.at(-1)) : 1;
  return firstOf(keysOf(command, args), (key) => refusalOfTaking(db, hugeValueAt, key, count));
};

function firstOf(
  keys: readonly string[],
  refusalOf: (key: string, index: number) => string | null,
): string | null {
  return keys.reduce<string | null>((found, key, i) => found ?? refusalOf(key, i), null);
}

const readingForGroup: SizeCheck = (db, args, hugeValueAt) => {
  try {
    const { keys, ids, group, count } = readArguments(args, 'xreadgroup');
    return firstOf(keys, (key, i) => {
      const stream = isAboveLimit(hugeValueAt(db, key)) ? db.peek(key) : undefined;
      if (typeof stream !== 'object' || stream.type !== 'stream') return null;
      const found = stream.group(group?.name ?? '');
      if (found === undefined) return null;
      if (ids[i] !== '>') {
        const pending = found.consumer(group?.consumer ?? '')?.pendingCount ?? 0;
        return refusalOfTaking(db, hugeValueAt, key, Math.min(count, pending));
      }
      if (refusalOfTaking(db, hugeValueAt, key, count) === null) return null;
      const unread = stream.entries(streamIdAfter(found.lastId) ?? streamIdMax, streamIdMax);
      return refusalOfTaking(db, hugeValueAt, key, unread.countUpTo(count));
    });
  } catch (error) {
    // The command reports its invalid arguments itself.
    if (error instanceof CommandError) return null;
    throw error;
  }
};

/** The checks up to the third revision, in which only lists and streams can exceed the memory. */
export const formerSizeChecks = byName<SizeCheck>({
  'copy dump move sort sort_ro': holdingAllOf('list', 'stream'),
  'lpop rpop': (db, [, key = '', count], at) => refusalOfTaking(db, at, key, Number(count)),
  'blmpop lmpop': poppingAny,
  'sunionstore zunionstore': uniting,
  xreadgroup: readingForGroup,
});
