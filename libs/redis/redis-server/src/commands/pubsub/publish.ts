import type { SessionCommand } from '../../session/session-command.ts';
import type { Session } from '../../session/session.ts';

const publishing = {
  arity: 3,
  flags: ['pubsub', 'loading', 'stale', 'fast'],
  group: 'pubsub',
  categories: ['pubsub', 'fast'],
  complexity: 'O(N+M) where N is the number of subscribers and M that of all patterns.',
} as const;

/**
 * Messages of a transaction reach other nodes through the log. Each node then notifies its own
 * subscribers.
 */
function publishTo(session: Session, isSharded: boolean, args: readonly string[]): void {
  const published = { isSharded, channel: args[1] ?? '', message: args[2] ?? '' };
  const { reply, context, transactions, publisher } = session;
  const { pubsub } = context;
  if (!transactions.isRunning) return reply.integer(pubsub.publish(published, publisher));
  const elsewhere = pubsub.census.receiversElsewhere(published.channel, published.isSharded);
  reply.integer(pubsub.deliverLogged(published, publisher) + elsewhere);
}

export const publish: SessionCommand = {
  ...publishing,
  name: 'publish',
  syntax: 'channel message',
  keys: [],
  since: '2.0.0',
  summary: 'Sends a message to the subscribers of a channel, on all nodes.',
  run: (session, args) => publishTo(session, false, args),
};

export const shardPublish: SessionCommand = {
  ...publishing,
  name: 'spublish',
  syntax: 'shardchannel message',
  keys: [{ type: 'range', first: 1, last: 1, step: 1, flags: ['not_key'] }],
  since: '7.0.0',
  summary: 'Sends a message to the subscribers of a shard channel, on all nodes.',
  run: (session, args) => publishTo(session, true, args),
};
