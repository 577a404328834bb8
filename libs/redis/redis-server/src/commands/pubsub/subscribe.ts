import type { SubscriptionKind } from '../../pubsub/subscriptions.ts';
import type { SessionCommand } from '../../session/session-command.ts';

/** These commands are barriers: in RESP2, they determine which commands may follow. */
const subscription = {
  flags: ['pubsub', 'noscript', 'loading', 'stale'],
  group: 'pubsub',
  categories: ['pubsub', 'slow'],
  barrier: true,
  inSubscribedMode: true,
} as const;

/** The syntax of one name of each kind. */
const nameOf = { channel: 'channel', pattern: 'pattern:pattern', shard: 'shardchannel' } as const;

const shardKeys = [{ type: 'range', first: 1, last: -1, step: 1, flags: ['not_key'] }] as const;

function command(name: string, kind: SubscriptionKind, summary: string): SessionCommand {
  const action = name.endsWith('unsubscribe') ? 'unsubscribe' : 'subscribe';
  return {
    ...subscription,
    name,
    syntax: action === 'subscribe' ? `${nameOf[kind]}...` : `[${nameOf[kind]}...]`,
    arity: action === 'subscribe' ? -2 : -1,
    keys: kind === 'shard' ? shardKeys : [],
    since: kind === 'shard' ? '7.0.0' : '2.0.0',
    summary,
    complexity: 'O(N) where N is the number of names.',
    run: (session, args) => session.subscriptions[action](kind, args.slice(1)),
  };
}

export const subscribeCommands: readonly SessionCommand[] = [
  command('subscribe', 'channel', 'Subscribes this connection to channels.'),
  command('unsubscribe', 'channel', 'Ends subscriptions to channels.'),
  command(
    'psubscribe',
    'pattern',
    'Subscribes this connection to all channels that match patterns.',
  ),
  command('punsubscribe', 'pattern', 'Ends subscriptions to patterns.'),
  command('ssubscribe', 'shard', 'Subscribes this connection to shard channels.'),
  command('sunsubscribe', 'shard', 'Ends subscriptions to shard channels.'),
];
