import { feedKeysOf } from '@kiwi/commands';
import type { RegisteredCommand, Session, UnblockReason } from '@kiwi/redis-server';
import { changeFeed, createFeed } from '../feeds/feed-changes.ts';
import { feedInfo, wholeFeedCommands } from '../feeds/whole-feeds.ts';
import { isError } from '../replies.ts';
import type { SpanningCall, SpanningCommand } from '../spanning-call.ts';
import { resetAllStatistics, resetSlowLog } from '../totals/statistics-topics.ts';
import { changeKeys, dbSize, keys, randomKey, scan } from './all-keys.ts';
import {
  changeAll,
  changeFunctions,
  changeUsers,
  configSet,
  kill,
  replicaOf,
  smallest,
} from './all-shards.ts';
import { info } from './info.ts';
import { listen, subscribe, unsubscribe } from './listening.ts';
import { sendMergedStream } from './merged-stream.ts';
import { resetAll, slowCalls, slowCount } from './process-commands.ts';

const table = (commands: Record<string, SpanningCommand>) => new Map(Object.entries(commands));

const always = table({
  'acl|deluser': changeUsers,
  'acl|load': changeUsers,
  'acl|setuser': changeUsers,
  'client|tracking': listen,
  'config|set': configSet,
  'feed|alter': changeFeed,
  'feed|create': createFeed,
  'feed|drop': changeFeed,
  'feed|info': feedInfo,
  'function|delete': changeFunctions,
  'function|flush': changeFunctions,
  'function|load': changeFunctions,
  'function|restore': changeFunctions,
  psubscribe: subscribe('pattern'),
  punsubscribe: unsubscribe('pattern'),
  replicaof: replicaOf,
  slaveof: replicaOf,
  ssubscribe: subscribe('shard'),
  subscribe: subscribe('channel'),
  sunsubscribe: unsubscribe('shard'),
  swapdb: changeKeys,
  unsubscribe: unsubscribe('channel'),
  // These come here only with the key of a whole feed.
  ...wholeFeedCommands,
});

/** Cluster clients send these to every shard themselves, and combine the replies. */
const unlessRedirecting = table({
  bgrewriteaof: changeAll,
  bgsave: changeAll,
  'commandlog|get': slowCalls,
  'commandlog|len': slowCount,
  'commandlog|reset': resetAll(resetSlowLog),
  'config|resetstat': resetAll(resetAllStatistics),
  dbsize: dbSize,
  flushall: changeKeys,
  flushdb: changeKeys,
  'function|kill': kill,
  info,
  keys,
  psync: sendMergedStream,
  randomkey: randomKey,
  save: changeAll,
  scan,
  'script|exists': smallest,
  'script|flush': changeAll,
  'script|kill': kill,
  'script|load': changeAll,
  'slowlog|get': slowCalls,
  'slowlog|len': slowCount,
  'slowlog|reset': resetAll(resetSlowLog),
  sync: sendMergedStream,
  wait: smallest,
  waitaof: smallest,
});

/** How a command covers all shards. Undefined if it runs in one. */
export function spanningCommandOf(name: string, redirects: boolean): SpanningCommand | undefined {
  return always.get(name) ?? (redirects ? undefined : unlessRedirecting.get(name));
}

export function runSpanning(
  session: Session,
  router: SpanningCall['router'],
  command: RegisteredCommand,
  args: readonly string[],
): void {
  const { name } = command.info;
  const run = spanningCommandOf(name, false) as SpanningCommand;
  session.flush();
  const ending: SpanningCall['ending'] = { reason: null, onEnd: null };
  const mayBlock = command.mayBlock(args);
  if (mayBlock) session.wait.sent();
  const written = run({ session, router, command, args, ending }).then(
    (reply) => () => {
      if (mayBlock && isError(reply) && session.wait.dropsError(reply.slice(1)))
        return session.wait.ended(command);
      session.reply.relay(reply);
      // No shard tracks a whole feed, so a client must not cache what it has read of one.
      const feeds = feedKeysOf(command.info, args);
      if (feeds.length > 0) session.tracking?.invalidate(feeds);
    },
    (error: Error) => () => session.reply.error(`ERR ${error.message}`),
  );
  const unblock = (reason: UnblockReason) => {
    ending.reason = reason;
    ending.onEnd?.();
    if (name.startsWith('wait')) router.channels.replaceProxies();
  };
  const mayWait = name.startsWith('wait') || mayBlock;
  session.replyLater(written, { unblock: mayWait ? unblock : null });
}
