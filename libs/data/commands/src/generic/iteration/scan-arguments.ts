import { cappedDigits, parseInt64 } from '@kiwi/datatypes';
import { revision } from '@kiwi/keyspace';
import type { ReadonlyValue } from '@kiwi/keyspace';
import type { ReplySink } from '@kiwi/resp-protocol';
import { integerArgument } from '../../table/arguments.ts';
import { CommandError, syntaxError } from '../../table/command-error.ts';
import type { CommandContext } from '../../table/command-context.ts';
import { encodingOf } from '../../table/value-types.ts';
import { nameMatcher } from './name-matcher.ts';

/** The default page size of SCAN and its variants. */
const defaultCount = 10;

/** A C string that `strtoul` reads to the end, or an empty one. */
const cursorPattern = /^(?:([+-]?)(\d+))?(?:\0|$)/;
const uint64Max = 2n ** 64n - 1n;

const invalidCursor = new CommandError('ERR invalid cursor');

/** The options of SCAN and its variants. */
export interface ScanOptions {
  readonly count: number;
  readonly pattern: string;
  /** Whether an element matches MATCH, if there is one. It throws beyond the limit of work. */
  matches(element: string): boolean;
  /** The type name given with TYPE, in lower case. Null without TYPE. */
  readonly type: string | null;
  /** NOVALUES or NOSCORES: return names only. */
  readonly noValues: boolean;
}

/** Reads a cursor like C's `strtoul`, as Redis does: from 0 to 2^64, exact below 2^53. */
export function scanCursor(text: string): number {
  const plain = parseInt64(text);
  if (typeof plain === 'number' && plain >= 0) return plain;
  const match = cursorPattern.exec(text);
  if (match === null) throw invalidCursor;
  const [, sign, digits = '0'] = match;
  const value = cappedDigits(digits);
  if (value > uint64Max) throw invalidCursor;
  // A negative number wraps around, as unsigned integers in C do.
  return Number(sign === '-' ? BigInt.asUintN(64, -value) : value);
}

/**
 * Reads the options from argument `first` on. TYPE is an error unless allowed. The last of repeated
 * options wins.
 * @param namesOnly the option that leaves out the values, if the command has one
 */
export function scanOptions(
  context: CommandContext,
  args: readonly string[],
  first: number,
  allowType: boolean,
  namesOnly?: 'novalues' | 'noscores',
): ScanOptions {
  let count = defaultCount;
  let pattern = '*';
  let type: string | null = null;
  let noValues = false;
  for (let i = first; i < args.length; i += 2) {
    const value = args[i + 1];
    if ((args[i] as string).toLowerCase() === namesOnly) {
      noValues = true;
      i--;
      continue;
    }
    if (value === undefined) throw syntaxError;
    switch ((args[i] as string).toLowerCase()) {
      case 'count':
        count = Number(integerArgument(value));
        if (count < 1) throw syntaxError;
        break;
      case 'match':
        pattern = value;
        break;
      case 'type':
        if (!allowType) throw syntaxError;
        type = value.toLowerCase();
        break;
      default:
        throw syntaxError;
    }
  }
  return { count, pattern, matches: nameMatcher(context, pattern), type, noValues };
}

/**
 * Whether a scan of a collection has pages of COUNT elements. Redis returns its compact encodings
 * whole and pages the others. At the first revision, up to 512 elements are always one page.
 */
export function honoursCount(context: CommandContext, collection: ReadonlyValue): boolean {
  if (context.keyspace.revision < revision.second) return false;
  const encoding = encodingOf(collection, context.encodingLimits);
  return encoding === 'hashtable' || encoding === 'skiplist';
}

/** Begins the reply of a scan. The caller writes `length` elements. */
export function beginPage(reply: ReplySink, next: number, length: number): void {
  reply.array(2);
  reply.bulk(String(next));
  reply.array(length);
}
