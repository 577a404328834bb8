import { chunkBytes, ChunkedString, combinedBlock, firstOtherByte } from '@kiwi/datatypes';
import type { BitOperation, ByteString, ReadonlyChunkedString } from '@kiwi/datatypes';
import { revision } from '@kiwi/keyspace';
import type { ReadonlyValue } from '@kiwi/keyspace';
import { reservedBytesOf } from '../limits/reserving.ts';
import { heldValues, sourcesAt } from '../limits/sources.ts';
import type { Source } from '../limits/sources.ts';
import { perElement } from '../limits/work.ts';
import { asByteString, chunkedBytes, plainStringBytesMax } from '../string/string-value.ts';
import { CommandError, syntaxError } from '../table/command-error.ts';
import { bitmapCommand, keyAt, keysFrom } from '../table/definition.ts';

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
    let filledBytes = 0;
    const sizeOf = (value: string | ReadonlyChunkedString) => {
      filledBytes += reservedBytesOf(value);
      return value.length;
    };
    const from = (value: ReadonlyValue = '') => asByteString(value);
    const sources = sourcesAt(context, args.slice(3), { from, sizeOf });
    const length = sources.reduce((longest, { size }) => Math.max(longest, size), 0);
    // Only NOT fills the gaps of a sparse string. The last chunk takes its full size.
    const filled = operation === 'NOT' ? length : Math.min(length, filledBytes);
    if (length > 0)
      context.capacity?.reserve(
        db,
        key,
        chunkedBytes(length, filled + Math.min(length, chunkBytes)),
      );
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

/** Gives the same result as {@link combined}, but needs only one source at a time. */
function folded(
  operation: BitOperation,
  sources: readonly Source<ByteString>[],
  length: number,
): string | ChunkedString {
  const [first, ...others] = sources as [Source<ByteString>, ...Source<ByteString>[]];
  const of = (step: BitOperation, ...values: ByteString[]) => combined(step, values, length);
  if (isContrast(operation)) {
    const union = folded('OR', others, length);
    return of(operation, first.value(), union);
  }
  let all = of(operation, first.value());
  let repeated: ByteString = '';
  for (const other of others) {
    if (operation === 'ONE') repeated = of('OR', repeated, of('AND', all, other.value()));
    all = of(operation === 'ONE' ? 'OR' : operation, all, other.value());
  }
  return operation === 'ONE' ? of('DIFF', all, repeated) : all;
}

function combined(
  operation: BitOperation,
  sources: readonly ByteString[],
  length: number,
): string | ChunkedString {
  const blockAt = (at: number) =>
    combinedBlock(operation, sources, at, Math.min(at + chunkBytes, length));
  if (length <= plainStringBytesMax) {
    let text = '';
    for (let at = 0; at < length; at += chunkBytes) text += blockAt(at).toString('latin1');
    return text;
  }
  const value = new ChunkedString();
  for (let at = 0; at < length; at += chunkBytes) {
    const block = blockAt(at);
    if (firstOtherByte(block, 0) < block.length) value.writeBytes(at, block);
  }
  value.growTo(length);
  return value;
}
