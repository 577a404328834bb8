import { outOfMemoryMidway } from '@kiwi/commands';
import type { Steps } from '@kiwi/keyspace';
import { ReplyEncoder } from '@kiwi/resp-protocol';
import type { ReplySink } from '@kiwi/resp-protocol';
import type { Reply, Request } from './search-command.ts';

/** A connection may always get this much, so clients that do not read stop no others. */
const shortBytes = 16 * 1024;

/**
 * Encodes a reply in steps, apart from the connection, which may get messages meanwhile. It counts
 * against the memory for unread replies.
 */
export function* encoded({ session }: Request, write: (reply: ReplySink) => Steps): Steps<Reply> {
  const room = session.context.coordinator.stateMachine.executor.replyCapacity;
  const encoder = new ReplyEncoder();
  let counted = 0;
  const check = (length: number): void => {
    room.spend(length - counted);
    counted = length;
    if (length > shortBytes && room.isUsedUp()) throw outOfMemoryMidway;
  };
  encoder.protocol = session.reply.protocol;
  encoder.limit = { check };
  yield* write(encoder);
  check(encoder.length);
  const output = encoder.take();
  return (reply) => {
    if (typeof output === 'string') reply.raw(output);
    else for (const chunk of output) reply.raw(chunk);
  };
}
