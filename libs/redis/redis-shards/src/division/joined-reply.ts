import { ReplySplitter, textOf } from '@kiwi/resp-protocol';
import type { RawReply } from '@kiwi/resp-protocol';
import { isError } from '../replies.ts';
import type { Division } from './division.ts';

/** A reply up to this length becomes one string, which costs less than its many pieces do. */
const joinedBytesMax = 256 * 1024;

/** What the reply needs of a `Division`. */
export interface ReplyPlan extends Pick<Division, 'subcallOfKey' | 'replyKind'> {
  readonly subcalls: readonly { readonly shard: number }[];
}

/**
 * The reply to a divided command.
 * @param replies those of its subcalls, in the order of `division.subcalls`
 */
export function joinedReply(
  division: ReplyPlan,
  replies: readonly RawReply[],
  isWrite: boolean,
): RawReply {
  const failure = replies.find(isError);
  if (failure !== undefined)
    return isWrite ? failureOfWrite(division, replies.map(textOf)) : failure;
  switch (division.replyKind) {
    case 'status':
      return replies[0] as RawReply;
    case 'count':
      return `:${replies.reduce((sum, one) => sum + Number.parseInt(textOf(one).slice(1)), 0)}\r\n`;
    case 'values':
      return inOrderOfKeys(division.subcallOfKey, replies.map(valuesOf));
  }
}

/** A write has failed only if every shard has refused its subcall. */
export function failureOfWrite(
  { subcalls }: Pick<ReplyPlan, 'subcalls'>,
  replies: readonly string[],
): string {
  const find = (code: string) => replies.find((reply) => reply.startsWith(code));
  const unknown = find('-INDETERMINATE');
  // An error that invites a retry must not hide one that will come again.
  const error = unknown ?? find('-ERR') ?? (find('-') as string);
  if (unknown === undefined && replies.every(isError)) return error;
  const cause = `shard ${subcalls[replies.indexOf(error)]?.shard} answered: ${error.slice(1)}`;
  return `-INDETERMINATE The command may have taken effect in only some shards; ${cause}`;
}

/** The encoded elements of an array, the last one first. */
export function valuesOf(array: RawReply): RawReply[] {
  const [first = '', ...rest] = typeof array === 'string' ? [array] : array;
  const values: RawReply[] = [];
  const splitter = new ReplySplitter((value) => values.push(value));
  splitter.feed(first.slice(first.indexOf('\n') + 1));
  for (const piece of rest) splitter.feed(piece);
  return values.reverse();
}

/** A long reply stays in pieces, because together they may exceed the length of a string. */
export function inOrderOfKeys(
  subcallOfKey: readonly number[],
  valuesOfSubcalls: RawReply[][],
): RawReply {
  const pieces = [`*${subcallOfKey.length}\r\n`];
  for (const subcall of subcallOfKey) {
    const value = valuesOfSubcalls[subcall]?.pop() as RawReply;
    if (typeof value === 'string') pieces.push(value);
    else for (const piece of value) pieces.push(piece);
  }
  const bytes = pieces.reduce((sum, piece) => sum + piece.length, 0);
  return bytes <= joinedBytesMax ? pieces.join('') : pieces;
}
