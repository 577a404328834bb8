// Shard 0 decides first. It knows the feeds of pinned databases too, and it refuses a change while
// new shards copy its feeds.
import { allShards } from '@kiwi/sharding';
import { isError } from '../replies.ts';
import type { SpanningCall, SpanningCommand } from '../spanning-call.ts';
import { FeedParts } from './feed-parts.ts';
import { replying } from './whole-feeds.ts';

/**
 * The replies of all shards, or only that of shard 0 if it has refused.
 * @param isDone whether a shard has what the command asks for, perhaps from an earlier attempt
 */
async function askInTurn({ router, args }: SpanningCall, isDone: (reply: string) => boolean) {
  const ask = (shard: number) => router.channels.ask(shard, 'write', args);
  const first = await ask(0);
  const others = isDone(first) ? allShards(router.network.count).slice(1) : [];
  return { first, replies: [first, ...(await Promise.all(others.map(ask)))] };
}

/** At the end, no shard can give a record an id below the floor of another. */
export const createFeed = replying(async (call) => {
  const isThere = (reply: string) => !isError(reply) || reply.endsWith('already exists\r\n');
  const { first, replies } = await askInTurn(call, isThere);
  if (!isThere(first)) return first;
  const unfinished = (line: string) =>
    `-INDETERMINATE The feed exists in some shards. Send the command again. The error was: ${line}`;
  const failure = replies.find((reply) => !isThere(reply));
  if (failure !== undefined) return unfinished(failure.slice(1));
  const line = await new FeedParts(call, call.args[2] as string).present().then(
    () => null,
    (error: Error) => `${error.message}\r\n`,
  );
  return line === null ? (replies.find((reply) => !isError(reply)) ?? first) : unfinished(line);
});

/** FEED ALTER and FEED DROP. */
export const changeFeed: SpanningCommand = async (call) => {
  const isDone = (reply: string) => !isError(reply) || reply.startsWith('-ERR There is no feed');
  const { first, replies } = await askInTurn(call, isDone);
  const success = replies.find((reply) => !isError(reply));
  const failed = replies.findIndex((reply) => !isDone(reply));
  if (failed < 0) return success ?? first;
  const failure = replies[failed] as string;
  if (success === undefined)
    return replies.find((one) => one.startsWith('-INDETERMINATE')) ?? failure;
  return `-INDETERMINATE The command took effect in some shards, but shard ${failed} answered: ${failure.slice(1)}`;
};
