import { chunkBytes, ChunkedString, combinedBlock, firstOtherByte, NameMap } from '@kiwi/datatypes';
import type { BitOperation, ReadonlyChunkedString } from '@kiwi/datatypes';
import { revision } from '@kiwi/keyspace';
import type { ReadonlyValue } from '@kiwi/keyspace';
import { reservedBytesOf } from '../limits/reserving.ts';
import { distinct, heldValues, sourcesAt, timesNamed } from '../limits/sources.ts';
import type { Source } from '../limits/sources.ts';
import { perElement } from '../limits/work.ts';
import { asByteString, chunkedBytes, plainStringBytesMax } from '../string/string-value.ts';
import { CommandError, syntaxError } from '../table/command-error.ts';
import { bitmapCommand, keyAt, keysFrom } from '../table/definition.ts';

type Bits = string | ReadonlyChunkedString;

/** These set the first source against the union of the others. */
const contrasts = ['DIFF', 'DIFF1', 'ANDOR'] as const;
const laterOperations = [...contrasts, 'ONE'] as const;
const operations = ['AND', 'OR', 'XOR', 'NOT', ...laterOperations] as const;

const oneSourceOnly = new CommandError('ERR BITOP NOT must be called with a single source key.');

const isContrast = (name: string) => contrasts.some((one) => one === name);

function revisionOf([, name = '']: readonly string[]) {
  const isLater = laterOperations.some((one) => one === name.toUpperCase());
  return isLater ? revision.second : revision.first;
}

export const bitop = bitmapCommand({
  name: 'bitop',
  syntax: 'operation(AND | OR | XOR | NOT | DIFF | DIFF1 | ANDOR | ONE) destkey#0 key#1...',
  arity: -4,
  flags: ['write', 'denyoom'],
  keys: [keyAt(2, 'OW', 'update'), keysFrom(3, 'RO', 'access')],
  since: '2.6.0',
  summary: 'Combines the bits of the strings at several keys and stores the result at a key.',
  complexity: 'O(N)',
  revisionOf,
  work: perElement(16),
  handler: (context, args, reply) => {
    const { db, effects } = context;
    const name = (args[1] as string).toUpperCase();
    const operation = operations.find((one) => one === name);
    if (operation === undefined) throw syntaxError;
    if (isContrast(operation) && args.length < 5) {
      throw new CommandError(
        `ERR BITOP ${operation} must be called with at least two source keys.`,
      );
    }
    if (operation === 'NOT' && args.length !== 4) throw oneSourceOnly;
    const key = args[2] as string;
    const bytesByKey = new NameMap<number>();
    const sizeOf = (value: Bits, source: string) => {
      bytesByKey.set(source, reservedBytesOf(value));
      return value.length;
    };
    const from = (value: ReadonlyValue = '') => asByteString(value);
    const named = sourcesAt(context, args.slice(3), { from, sizeOf });
    const filledBytes = named.reduce((sum, source) => sum + (bytesByKey.get(source.key) ?? 0), 0);
    const length = named.reduce((longest, { size }) => Math.max(longest, size), 0);
    // Only NOT fills the gaps of a sparse string. The last chunk takes its full size.
    const filled = operation === 'NOT' ? length : Math.min(length, filledBytes);
    if (length > 0)
      context.capacity?.reserve(
        db,
        key,
        chunkedBytes(length, filled + Math.min(length, chunkBytes)),
      );
    const sources = withoutRepeats(operation, named);
    const value = sources.every(({ isHeld }) => isHeld)
      ? combined(operation, heldValues(sources), length)
      : folded(operation, sources, length);
    // A replica may not know the operation.
    if (revisionOf(args) > revision.first) {
      effects?.replace(length > 0 ? ['SET', key, value.toString()] : ['DEL', key]);
    }
    if (length > 0) {
      db.put(key, value);
      db.notify('$', 'set', key);
    } else if (db.delete(key)) db.notify('g', 'del', key);
    reply.integer(length);
  },
});

/** The sources that give the same result, each at most twice. */
function withoutRepeats(operation: BitOperation, sources: readonly Source<Bits>[]): Source<Bits>[] {
  if (isContrast(operation)) return [...sources.slice(0, 1), ...distinct(sources.slice(1))];
  return [...timesNamed(sources)].flatMap(([source, times]) => {
    const isTwice = operation === 'XOR' ? times % 2 === 0 : operation === 'ONE' && times > 1;
    return isTwice ? [source, source] : [source];
  });
}

/** Gives the same result as {@link combined}, but needs only one source at a time. */
function folded(
  operation: BitOperation,
  sources: readonly Source<Bits>[],
  length: number,
): string | ChunkedString {
  if (isContrast(operation)) {
    const union = folded('OR', sources.slice(1), length);
    return combined(operation, [(sources[0] as Source<Bits>).value(), union], length);
  }
  // The shortest comes first, so that no step is longer than its source.
  const [first, ...others] = sources.toSorted((a, b) => a.size - b.size);
  let all = (first as Source<Bits>).value();
  let repeated: Bits = '';
  for (const other of others) {
    const of = (step: BitOperation, ...values: Bits[]) => combined(step, values, other.size);
    if (operation === 'ONE') repeated = of('OR', repeated, of('AND', all, other.value()));
    all = of(operation === 'ONE' ? 'OR' : operation, all, other.value());
  }
  return combined(operation === 'NOT' ? 'NOT' : 'DIFF', [all, repeated], length);
}

function combined(
  operation: BitOperation,
  sources: readonly Bits[],
  length: number,
): string | ChunkedString {
  const blockOf = (operands: readonly Bits[], at: number) =>
    combinedBlock(operation, operands, at, Math.min(at + chunkBytes, length));
  if (length <= plainStringBytesMax) {
    let text = '';
    for (let at = 0; at < length; at += chunkBytes) text += blockOf(sources, at).toString('latin1');
    return text;
  }
  const value = new ChunkedString();
  // The first source may have a role of its own. One empty source stands for all other gaps.
  const [first = '', ...others] = sources;
  let unended = others;
  for (let at = 0; at < length; at += chunkBytes) {
    unended = unended.filter((source) => at < source.length);
    const filled = unended.filter((source) => isFilledAt(source, at));
    if (filled.length === 0 && !isFilledAt(first, at) && operation !== 'NOT') continue;
    if (filled.length < others.length) filled.push('');
    const block = blockOf([first, ...filled], at);
    if (firstOtherByte(block, 0) < block.length) value.writeBytes(at, block);
  }
  value.growTo(length);
  return value;
}

function isFilledAt(source: Bits, at: number): boolean {
  return at < source.length && (typeof source === 'string' || !source.isGapAt(at));
}
