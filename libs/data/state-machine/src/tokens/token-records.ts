/**
 * A record is a string with a deadline in `Keyspace.tokensOf`, so checkpoints, digests and moves
 * treat it like any key. It has the digest, the protocol, and the reply unless that is too large.
 */
import { CommandError } from '@kiwi/commands';
import type { CommandContext } from '@kiwi/commands';
import { digestBytes, protocolIn, ttlSecondsIn } from '../entry/token-frame.ts';
import type { LoggedCapacity } from '../memory/logged-capacity.ts';
import { droppedReply } from '../memory/write-replies.ts';

// Logs replay with these figures, so a change needs a new revision.
const replyBytesMax = 512 * 1024;
/** A longer reply may far exceed its request, so it needs room. */
const freeReplyBytes = 1024;

const replyAt = digestBytes + 1;
const droppedLine = `-${droppedReply}`;

const otherArguments = new CommandError(
  'ERR This token was already used for a command with other arguments',
);
const notKept = new CommandError(
  'EXECUTED The command has already run, but its reply was too large to keep',
);
const otherProtocol = new CommandError(
  'EXECUTED The command has already run, but its reply is in another version of RESP; retry with the version of the first attempt',
);

/**
 * The encoded reply to a retry, or null if the token is new.
 * @throws CommandError if the token is known, and its reply does not answer this request
 */
export function recordedReply(context: CommandContext, key: string, header: string): string | null {
  const record = context.keyspace.tokensOf(context.db.index).peek(key) as string | undefined;
  if (record === undefined) return null;
  if (!record.startsWith(header.slice(0, digestBytes))) throw otherArguments;
  const reply = record.slice(replyAt);
  // A recorded -INDETERMINATE would ask for retries until the token expires and one of them runs.
  if (reply === '' || reply.startsWith(droppedLine)) throw notKept;
  // Many commands give an aggregate another shape in each protocol, so none is converted.
  if (protocolIn(record) === protocolIn(header) || /^(?:[+:-]|\$\d)/.test(reply)) return reply;
  throw otherProtocol;
}

/** @param output what `ReplyEncoder.take` has returned */
export function recordReply(
  { keyspace, db, nowMs }: CommandContext,
  capacity: LoggedCapacity,
  key: string,
  header: string,
  output: string | readonly string[],
): void {
  const records = keyspace.tokensOf(db.index);
  // An entry can add more records than its end deletes, so each new one deletes an expired one.
  if (keyspace.moving.resting === null && records.firstDeadline() <= nowMs)
    records.deleteFirstExpiring();
  const isText = typeof output === 'string';
  const bytes = isText ? output.length : output.reduce((sum, { length }) => sum + length, 0);
  const fits = bytes <= freeReplyBytes || (bytes <= replyBytesMax && capacity.take(bytes));
  const reply = !fits ? '' : isText ? output : output.join('');
  records.putUntil(key, header.slice(0, replyAt) + reply, nowMs + 1000 * ttlSecondsIn(header));
}
