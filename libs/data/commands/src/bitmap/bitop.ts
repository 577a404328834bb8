import { blockOf, chunkBytes, ChunkedString, firstOtherByte } from '@kiwi/datatypes';
import type { ByteString } from '@kiwi/datatypes';
import { revision } from '@kiwi/keyspace';
import { reservedBytesOf } from '../limits/reserving.ts';
import { heldValues, sourcesAt } from '../limits/sources.ts';
import type { Source } from '../limits/sources.ts';
import { perElement } from '../limits/work.ts';
import { chunkedBytes, plainStringBytesMax } from '../string/string-value.ts';
import { CommandError, syntaxError } from '../table/command-error.ts';
import { bitmapCommand, keyAt, keysFrom } from '../table/definition.ts';
import { byteStringKind } from './bit-arguments.ts';

/** These set the first source against the union of the others. */
const contrasts = ['DIFF', 'DIFF1', 'ANDOR'] as const;
const laterOperations = [...contrasts, 'ONE'] as const;
const operations = ['AND', 'OR', 'XOR', 'NOT', ...laterOperations] as const;
type Operation = (typeof operations)[number];

const oneSourceOnly = new CommandError('ERR BITOP NOT must be called with a single source key.');

/** The result and one operand of the current block. */
const result = Buffer.alloc(chunkBytes);
const operand = Buffer.alloc(chunkBytes);
const resultWords = new Int32Array(result.buffer, result.byteOffset, chunkBytes / 4);
const operandWords = new Int32Array(operand.buffer, operand.byteOffset, chunkBytes / 4);
/** The bits of the current block that several sources have. */
const repeatedWords = new Int32Array(chunkBytes / 4);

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
    const sizeOf = (value: ByteString) => {
      filledBytes += reservedBytesOf(value);
      return byteStringKind.sizeOf(value);
    };
    const sources = sourcesAt(context, args.slice(3), { ...byteStringKind, sizeOf });
    const length = sources.reduce((longest, { size }) => Math.max(longest, size), 0);
    // Only NOT fills the gaps of a sparse string. The last chunk takes its full size.
    const filled = operation === 'NOT' ? length : Math.min(length, filledBytes);
    if (length > 0)
      context.room?.reserve(db, key, chunkedBytes(length, filled + Math.min(length, chunkBytes)));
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
  operation: Operation,
  sources: readonly Source<ByteString>[],
  length: number,
): string | ChunkedString {
  const [first, ...others] = sources as [Source<ByteString>, ...Source<ByteString>[]];
  const of = (step: Operation, ...values: ByteString[]) => combined(step, values, length);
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
  operation: Operation,
  sources: readonly ByteString[],
  length: number,
): string | ChunkedString {
  if (length <= plainStringBytesMax) {
    let text = '';
    for (let at = 0; at < length; at += chunkBytes) {
      combineBlock(operation, sources, at);
      text += result.toString('latin1', 0, Math.min(chunkBytes, length - at));
    }
    return text;
  }
  const value = new ChunkedString();
  for (let at = 0; at < length; at += chunkBytes) {
    combineBlock(operation, sources, at);
    const block = result.subarray(0, Math.min(chunkBytes, length - at));
    if (firstOtherByte(block, 0) < block.length) value.writeBytes(at, block);
  }
  value.growTo(length);
  return value;
}

/** Computes the block that starts at byte `at` into `result`. */
function combineBlock(operation: Operation, sources: readonly ByteString[], at: number): void {
  if (operation === 'ONE') return findSingleBits(sources, at);
  if (isContrast(operation)) return contrast(operation, sources, at);
  readBlock(sources[0] as ByteString, at, result);
  if (operation === 'NOT') {
    for (let i = 0; i < resultWords.length; i++) resultWords[i] = ~(resultWords[i] as number);
  }
  for (let source = 1; source < sources.length; source++) {
    readBlock(sources[source] as ByteString, at, operand);
    if (operation === 'AND') intersect();
    else if (operation === 'OR') unite();
    else exclude();
  }
}

function contrast(operation: Operation, sources: readonly ByteString[], at: number): void {
  combineBlock('OR', sources.slice(1), at);
  readBlock(sources[0] as ByteString, at, operand);
  const invertsOthers = operation === 'DIFF' ? -1 : 0;
  const invertsFirst = operation === 'DIFF1' ? -1 : 0;
  for (let i = 0; i < resultWords.length; i++) {
    resultWords[i] =
      ((resultWords[i] as number) ^ invertsOthers) & ((operandWords[i] as number) ^ invertsFirst);
  }
}

/** Finds the bits that exactly one source has. */
function findSingleBits(sources: readonly ByteString[], at: number): void {
  resultWords.fill(0);
  repeatedWords.fill(0);
  for (const source of sources) {
    readBlock(source, at, operand);
    for (let i = 0; i < resultWords.length; i++) {
      const [single, word] = [resultWords[i] as number, operandWords[i] as number];
      const repeated = (repeatedWords[i] as number) | (single & word);
      repeatedWords[i] = repeated;
      resultWords[i] = (single | word) & ~repeated;
    }
  }
}

/** Copies a block from byte `at` on, padded with zeros after the end of the string. */
function readBlock(source: ByteString, at: number, into: Buffer): void {
  const end = Math.min(at + chunkBytes, source.length);
  let from = at;
  while (from < end) {
    const block = blockOf(source, from, end);
    into.set(block, from - at);
    from += block.length;
  }
  into.fill(0, Math.max(0, end - at));
}

function intersect(): void {
  for (let i = 0; i < resultWords.length; i++) {
    resultWords[i] = (resultWords[i] as number) & (operandWords[i] as number);
  }
}

function unite(): void {
  for (let i = 0; i < resultWords.length; i++) {
    resultWords[i] = (resultWords[i] as number) | (operandWords[i] as number);
  }
}

function exclude(): void {
  for (let i = 0; i < resultWords.length; i++) {
    resultWords[i] = (resultWords[i] as number) ^ (operandWords[i] as number);
  }
}
