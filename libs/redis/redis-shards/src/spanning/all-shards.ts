import { sumOf } from '@kiwi/kernel';
import { slotOfScanCursor } from '@kiwi/keyspace';
import { allShards, shardOfSlot, slotsOf } from '@kiwi/sharding';
import { isError } from '../replies.ts';
import { askAll, numberOf, runHere } from '../spanning-call.ts';
import type { SpanningCommand } from '../spanning-call.ts';

function joinArrays(arrays: readonly string[]): string {
  const items = arrays.map((array) => array.slice(array.indexOf('\n') + 1));
  return `*${sumOf(arrays, numberOf)}\r\n${items.join('')}`;
}

/** A read of all shards. It fails if one of them does. */
function combining(combine: (replies: readonly string[]) => string): SpanningCommand {
  return async (call) => {
    const replies = await askAll(call, 'read');
    return replies.find(isError) ?? combine(replies);
  };
}

export const dbSize = combining((replies) => `:${sumOf(replies, numberOf)}\r\n`);

export const keys = combining(joinArrays);

/** Combines replies of the same shape by taking the smallest integer in each position. */
export const smallest = combining((replies) => {
  const numbers = replies.map((reply) => (reply.match(/:\d+/g) ?? []).map(numberOf));
  let position = -1;
  return (replies[0] as string).replaceAll(/:\d+/g, () => {
    position++;
    return `:${Math.min(...numbers.map((ofShard) => ofShard[position] ?? 0))}`;
  });
});

/** Asks the shards in random order until one has a key. */
export const randomKey: SpanningCommand = async ({ session, router, args }) => {
  const left = allShards(router.network.count);
  for (;;) {
    const [shard = 0] = left.splice(Math.floor(session.context.random.next() * left.length), 1);
    const reply = await router.channels.ask(shard, 'read', args);
    if (left.length === 0 || !/^(?:\$-1|_)/.test(reply)) return reply;
  }
};

/** The cursor names a slot, and with it the shard. A short page goes on in the next shard. */
export const scan: SpanningCommand = async ({ router, args }) => {
  const { count } = router.network;
  const countAt = args.findLastIndex((arg, i) => i % 2 === 0 && /^count$/i.test(arg));
  const wanted = countAt < 0 ? 10 : Number(args[countAt + 1]);
  let cursor = args[1] as string;
  // The last shard explains what is wrong with any other cursor.
  const slot = Number.isInteger(+cursor) && +cursor >= 0 ? slotOfScanCursor(+cursor) : null;
  let index = slot === null ? count - 1 : shardOfSlot(slot, count);
  const pages: string[] = [];
  do {
    const reply = await router.channels.ask(index, 'read', args.with(1, cursor));
    const head = /^\*2\r\n\$\d+\r\n(\d+)\r\n/.exec(reply);
    if (head === null) return reply;
    pages.push(reply.slice(head[0].length));
    cursor = head[1] as string;
    if (cursor !== '0' || ++index === count) break;
    cursor = String(slotsOf({ index, count }).first);
  } while (sumOf(pages, numberOf) < wanted);
  return `*2\r\n$${cursor.length}\r\n${cursor}\r\n${joinArrays(pages)}`;
};

/** A shard has what the command asks for already, from another client or an earlier attempt. */
const doneBefore = /^-ERR (?:Library .*(?:already exists|not found)|Background .* in progress)/;

/** Each shard makes the change in its own log. So it is not atomic, and may succeed in part. */
export const changeAll: SpanningCommand = async (call) => {
  const replies = await askAll(call, call.command.data === null ? 'unrepeatable' : 'write');
  const success = replies.find((reply) => !isError(reply));
  if (success === undefined) {
    return replies.find((reply) => reply.startsWith('-INDETERMINATE')) ?? (replies[0] as string);
  }
  const failed = replies.findIndex((reply) => isError(reply) && !doneBefore.test(reply));
  if (failed < 0) return success;
  return `-INDETERMINATE The command took effect in some shards, but shard ${failed} answered: ${replies[failed]?.slice(1)}`;
};

/** SCRIPT KILL and FUNCTION KILL answer for the shard in which something runs. */
export const kill: SpanningCommand = async (call) => {
  const replies = await askAll(call, 'unrepeatable');
  const busy = replies.filter((reply) => !reply.startsWith('-NOTBUSY'));
  return busy.find((reply) => !isError(reply)) ?? busy[0] ?? (replies[0] as string);
};

export const changeUsers: SpanningCommand = async ({ router, args }) => {
  const reply = await router.channels.ask(0, 'unrepeatable', args);
  if (!isError(reply)) await router.network.users.refreshEverywhere();
  return reply;
};

export const configSet: SpanningCommand = async (call) => {
  const reply = runHere(call);
  if (isError(reply)) return reply;
  const failure = await call.router.network.spreadParameters(call.args);
  return failure === null ? reply : `-${failure.replaceAll(/[\r\n]/g, ' ')}\r\n`;
};

/** A shard that lacks data refuses a takeover. It is asked first, so that no other takes over. */
export const replicaOf: SpanningCommand = async (call) => {
  const { router, args } = call;
  if (!/^no one$/i.test(args.slice(1).join(' '))) {
    // Only shard 0 knows whether keys are about to change their shards.
    const reply = await router.channels.ask(0, 'unrepeatable', args);
    if (isError(reply)) return reply;
    const ofAll = await changeAll(call);
    if (!isError(ofAll)) return reply;
    return ofAll.replace(/^-(?!INDETERMINATE)/, '-INDETERMINATE Only shard 0 has confirmed it: ');
  }
  const sections = await askAll({ ...call, args: ['INFO', 'replication'] }, 'read');
  const lacking = sections.findIndex((section) => section.includes('kiwi_master_data_missing'));
  const reply = lacking < 0 ? '' : await router.channels.ask(lacking, 'unrepeatable', args);
  return isError(reply) ? reply : changeAll(call);
};
