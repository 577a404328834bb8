import { portableFunctionPayload, withChecksum } from '@kiwi/rdb';
import { withFieldsLast } from '../hash/field-expiry/field-arguments.ts';
import { isComparison } from '../string/comparison.ts';
import { isExpiryUnit } from '../string/extended-options.ts';

/** The number of arguments of each option of XADD and XTRIM, without the sign of a threshold. */
const optionLengths: ReadonlyMap<string, number> = new Map(
  Object.entries({
    nomkstream: 1,
    maxlen: 2,
    minid: 2,
    limit: 2,
    keepref: 1,
    delref: 1,
    acked: 1,
    idmpauto: 2,
    idmp: 3,
  }),
);

/** A replicated XADD or XTRIM without the options that have no effect on its result. */
function withPlainStreamOptions(args: readonly string[]): readonly string[] {
  const options: (readonly [name: string, words: readonly string[]])[] = [];
  let at = 2;
  while (at < args.length) {
    const name = (args[at] as string).toLowerCase();
    const length = optionLengths.get(name);
    if (length === undefined) break;
    const hasSign = isThreshold(name) && (args[at + 1] === '=' || args[at + 1] === '~');
    options.push([name, args.slice(at, (at += hasSign ? length + 1 : length))]);
  }
  const threshold = options.find(([name]) => isThreshold(name))?.[1];
  const kept = options.filter(([name]) => {
    // After trimming approximately, Redis replicates the exact result, but leaves LIMIT in place.
    if (name === 'limit') return threshold?.[1] !== '=';
    if (name === 'delref' || name === 'acked') return threshold !== undefined;
    return name !== 'keepref';
  });
  if (kept.length === options.length) return args;
  return [...args.slice(0, 2), ...kept.flatMap(([, words]) => words), ...args.slice(at)];
}

const isThreshold = (name: string): boolean => name === 'maxlen' || name === 'minid';

type Call = readonly string[];

/** A server replicates a conditional write only if it took effect, so the condition can go. */
const translations: ReadonlyMap<string, (args: Call) => Call | null> = new Map(
  Object.entries({
    set: withoutComparison,
    delex: (args: Call) => ['DEL', ...args.slice(1, 2)],
    msetex: withLastExpiryOnly,
    hpexpireat: (args: Call) => withFieldsLast(args, 3, 1),
    hsetex: (args: Call) => withFieldsLast(args, 2, 2),
    xadd: withPlainStreamOptions,
    xtrim: withPlainStreamOptions,
    xgroup: withValidEntriesRead,
    restore: withSealedPayload,
    // The target of a slot migration replicates RESTORE under this name.
    'restore-asking': (args: Call) => withSealedPayload(args.with(0, 'RESTORE')),
    function: withPortableLibraries,
    cluster: asTrimSlots,
  }),
);

/**
 * The call that has the same effect in Kiwi as one that a Redis or Valkey has replicated, or has
 * written to its append-only file. Null if it has no effect on data that Kiwi holds. A call that
 * needs no translation, or has none, is returned itself.
 */
export function clientCallOf(replicated: Call): Call | null {
  const translate = translations.get((replicated[0] ?? '').toLowerCase());
  return translate === undefined ? replicated : translate(replicated);
}

function withoutComparison(args: Call): Call {
  const at = args.findIndex((word, i) => i > 2 && isComparison(word));
  return at < 0 ? args : withoutComparison(args.toSpliced(at, 2));
}

/** If a client repeats a relative time, the servers make only the last one absolute. */
function withLastExpiryOnly(args: Call): Call {
  const end = 2 + 2 * Number(args[1]);
  if (!(end < args.length)) return args;
  const options = args.slice(end).map((word) => word.toUpperCase());
  const at = options.findLastIndex(isExpiryUnit);
  const expiry = at < 0 ? options.filter((word) => word === 'KEEPTTL') : options.slice(at, at + 2);
  return [...args.slice(0, end), ...expiry];
}

/** Redis replicates HIMPORT SET as a RESTORE without a checksum, which no client may send. */
function withSealedPayload(args: Call): Call {
  const [, , , payload = ''] = args;
  const sealed = withChecksum(payload);
  return sealed === payload ? args : args.with(3, sealed);
}

function withPortableLibraries(args: Call): Call {
  const [, action = '', payload] = args;
  if (!/^restore$/i.test(action) || payload === undefined) return args;
  return args.with(2, portableFunctionPayload(payload));
}

/** CLUSTER FLUSHSLOT of Valkey does what TRIMSLOTS does in Redis. */
function asTrimSlots(args: Call): Call {
  const [, action = '', slot = ''] = args;
  return /^flushslot$/i.test(action) ? ['TRIMSLOTS', 'RANGES', '1', slot, slot] : args;
}

/** A group's count of read entries can overflow in Redis. Then it is unknown, which -1 means. */
function withValidEntriesRead(args: Call): Call {
  const isNegative = /^entriesread$/i.test(args[5] ?? '') && args[6]?.startsWith('-') === true;
  return isNegative ? args.with(6, '-1') : args;
}
