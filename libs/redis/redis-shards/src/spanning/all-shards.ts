import { logParameters, spreadParameters } from '@kiwi/redis-server';
import { incompleteSync } from '@kiwi/state-machine';
import { changeDefinitions } from '../definition-change.ts';
import { isError } from '../replies.ts';
import { askAll, numberOf, runHere } from '../spanning-call.ts';
import type { SpanningCommand } from '../spanning-call.ts';

/** A read of all shards. It fails if one of them does. */
function combining(combine: (replies: readonly string[]) => string): SpanningCommand {
  return async (call) => {
    const replies = await askAll(call, 'read');
    return replies.find(isError) ?? combine(replies);
  };
}

/** Combines replies of the same shape by taking the smallest integer in each position. */
export const smallest = combining((replies) => {
  const numbers = replies.map((reply) => (reply.match(/:\d+/g) ?? []).map(numberOf));
  let position = -1;
  return (replies[0] as string).replaceAll(/:\d+/g, () => {
    position++;
    return `:${Math.min(...numbers.map((ofShard) => ofShard[position] ?? 0))}`;
  });
});

/** A shard has what the command asks for already, from another client or an earlier attempt. */
const doneBefore = /^-ERR (?:Library .*(?:already exists|not found)|Background .* in progress)/;

/** Each shard makes the change in its own log. So it is not atomic, and may succeed in part. */
export const changeAll: SpanningCommand = async (call) =>
  replyToChange(await askAll(call, call.command.data === null ? 'unrepeatable' : 'write'));

/** A cluster client sends the command to each shard, and only that to shard 0 covers them all. */
export const changeFunctions: SpanningCommand = (call) => {
  const { placement, channels } = call.router;
  const { redirects, home } = placement;
  if (redirects && home > 0) return channels.ask(home, 'write', call.args);
  return changeDefinitions(call, { kind: 'functions', doneBefore });
};

/** @param replies that of each shard */
export function replyToChange(replies: readonly string[]): string {
  const success = replies.find((reply) => !isError(reply));
  if (success === undefined) {
    return replies.find((reply) => reply.startsWith('-INDETERMINATE')) ?? (replies[0] as string);
  }
  const failed = replies.findIndex((reply) => isError(reply) && !doneBefore.test(reply));
  if (failed < 0) return success;
  return `-INDETERMINATE The command took effect in some shards, but shard ${failed} answered: ${replies[failed]?.slice(1)}`;
}

/** SCRIPT KILL and FUNCTION KILL answer for the shard in which something runs. */
export const kill: SpanningCommand = async (call) => {
  const replies = await askAll(call, 'unrepeatable');
  const busy = replies.filter((reply) => !reply.startsWith('-NOTBUSY'));
  return busy.find((reply) => !isError(reply)) ?? busy[0] ?? (replies[0] as string);
};

export const changeUsers: SpanningCommand = async ({ router, args }) => {
  const reply = await router.channels.ask(0, 'unrepeatable', args);
  const failure = isError(reply) ? null : await router.network.users.spreadChange();
  return failure === null ? reply : `-${failure}\r\n`;
};

export const configSet: SpanningCommand = async (call) => {
  const refusal = await logParameters(call.session.context, call.args);
  if (refusal !== null) return `-${refusal}\r\n`;
  call.session.flush();
  const reply = runHere(call);
  if (isError(reply)) return reply;
  const failure = await spreadParameters(call.session, call.args, call.router.network.peers.all);
  return failure === null ? reply : `-${failure.replaceAll(/[\r\n]/g, ' ')}\r\n`;
};

/** Processes without data learn their new role with the users. */
export const replicaOf: SpanningCommand = async (call) => {
  const reply = await changeSource(call);
  if (!isError(reply)) await call.router.network.users.refreshEverywhere();
  return reply;
};

/** A shard that lacks data refuses a takeover. It is asked first, so that no other takes over. */
const changeSource: SpanningCommand = async (call) => {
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
  if (lacking < 0 && isCopyIncomplete(sections)) return `-${incompleteSync}\r\n`;
  const reply = lacking < 0 ? '' : await router.channels.ask(lacking, 'unrepeatable', args);
  return isError(reply) ? reply : changeAll(call);
};

/** Whether a shard loads its share, or has never got one although another has. */
function isCopyIncomplete(sections: readonly string[]): boolean {
  const following = sections.filter((section) => section.includes('master_sync_in_progress'));
  const waiting = following.filter((one) => one.includes('master_link_down_since_seconds:-1'));
  if (waiting.length > 0 && waiting.length < following.length) return true;
  return following.some((section) => section.includes('master_sync_in_progress:1'));
}
