import { portableFunctionPayload } from '@kiwi/rdb';
import { withPlainStreamOptions } from './stream-options.ts';

type Call = readonly string[];

const comparison = /^if(?:eq|ne|deq|dne)$/i;

/** A server replicates a conditional write only if it took effect, so the condition can go. */
const translations: ReadonlyMap<string, (args: Call) => Call | null> = new Map(
  Object.entries({
    set: withoutComparison,
    delex: (args: Call) => ['DEL', ...args.slice(1, 2)],
    hpexpireat: (args: Call) => withFieldsLast(args, 3, 1),
    hsetex: (args: Call) => withFieldsLast(args, 2, 2),
    xadd: withPlainStreamOptions,
    xtrim: withPlainStreamOptions,
    // The target of a slot migration replicates RESTORE under this name.
    'restore-asking': (args: Call) => args.with(0, 'RESTORE'),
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
  const at = args.findIndex((word, i) => i > 2 && comparison.test(word));
  return at < 0 ? args : args.toSpliced(at, 2);
}

/**
 * Redis 8 also accepts options after the fields.
 * @param first the position of the first option
 * @param width the number of arguments per field
 */
function withFieldsLast(args: Call, first: number, width: number): Call {
  const start = args.findIndex((word, i) => i >= first && /^fields$/i.test(word));
  const end = start + 2 + width * Number(args[start + 1]);
  if (start < 0 || !(end < args.length)) return args;
  return [...args.slice(0, start), ...args.slice(end), ...args.slice(start, end)];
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
