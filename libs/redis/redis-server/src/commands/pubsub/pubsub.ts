import { seesMessage } from '@kiwi/access-control';
import { CommandError, globMatch, wrongSubcommandCall } from '@kiwi/commands';
import type { SubscriptionKind } from '../../pubsub/subscriptions.ts';
import type { SessionCommand } from '../../session/session-command.ts';
import type { Session } from '../../session/session.ts';
import type { CountedShare } from '../../session/client.ts';
import { container, helpCommand } from '../definitions.ts';
import { writeTexts } from '../reply-fields.ts';
import { countedShareOf, lacksMaster, shardOfChannel } from './counted-share.ts';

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

/**
 * The user may have changed, or have lost a channel, while the command waited for its turn. Nothing
 * would end such a subscription later.
 */
function refusalOfSubscriber(session: Session, name: string, args: readonly string[]) {
  const { access, context, transactions } = session;
  const traits = context.commands.find(name);
  if (access.isFree || traits === undefined) return null;
  return transactions.isRunning
    ? access.refusalInTransaction(traits, args, session.db)
    : access.refusalOf(traits, args);
}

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
    run(session, args) {
      const refusal = action === 'subscribe' ? refusalOfSubscriber(session, name, args) : null;
      if (refusal === null) session.subscriptions[action](kind, args.slice(1));
      else session.reply.error(refusal);
    },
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

const subcommand = {
  flags: ['pubsub', 'loading', 'stale'],
  group: 'pubsub',
  categories: ['pubsub', 'slow'],
  keys: [],
} as const;

/** @throws CommandError if the nodes together would not report everything */
function shareOf(session: Session): CountedShare {
  if (lacksMaster(session)) throw new CommandError('CLUSTERDOWN No leader is known at present');
  return countedShareOf(session);
}

/** Returns a test of whether this node reports a channel to the client. */
function reportedBy(session: Session): (channel: string) => boolean {
  const share = shareOf(session);
  return (channel) => share === 'all' || share === shardOfChannel(session, channel);
}

function writeNames(session: Session, kind: SubscriptionKind, args: readonly string[]): void {
  if (args.length > 3) throw wrongSubcommandCall(args);
  const [, , pattern = '*'] = args;
  const isReported = reportedBy(session);
  const all = session.context.pubsub.census.names(kind);
  const { user } = session.access;
  const names = all.filter(
    (name) => seesMessage(user, name) && globMatch(pattern, name) && isReported(name),
  );
  writeTexts(session.reply, names);
}

function writeCounts(session: Session, kind: SubscriptionKind, names: readonly string[]): void {
  const isReported = reportedBy(session);
  session.reply.array(2 * names.length);
  for (const name of names) {
    session.reply.bulk(name);
    session.reply.integer(isReported(name) ? session.context.pubsub.census.count(kind, name) : 0);
  }
}

/** A pattern belongs to no slot, so the first shard reports all of them. */
function writePatternCount(session: Session): void {
  const share = shareOf(session);
  const isReported = share === 'all' || share === 0;
  session.reply.integer(isReported ? session.context.pubsub.census.names('pattern').length : 0);
}

const help = helpCommand(
  { name: 'pubsub', group: 'pubsub', since: '6.2.0' },
  {
    'CHANNELS [<pattern>]': 'List the channels that have subscribers.',
    NUMPAT: 'Count the patterns that have subscribers.',
    'NUMSUB [<channel> ...]': 'Count the subscribers of channels.',
    'SHARDCHANNELS [<pattern>]': 'List the shard channels that have subscribers.',
    'SHARDNUMSUB [<shardchannel> ...]': 'Count the subscribers of shard channels.',
  },
);

/** It covers the subscribers of all nodes; see `countedShareOf`. */
export const pubsub: SessionCommand = container<Session>({
  name: 'pubsub',
  group: 'pubsub',
  since: '2.8.0',
  summary: 'A container for commands about subscriptions.',
  complexity: 'Depends on the subcommand.',
  subcommands: [
    {
      ...subcommand,
      name: 'pubsub|channels',
      syntax: '[pattern:pattern]',
      arity: -2,
      since: '2.8.0',
      summary: 'Lists the channels that have subscribers.',
      complexity: 'O(N) where N is the number of channels.',
      run: (session, args) => writeNames(session, 'channel', args),
    },
    {
      ...subcommand,
      name: 'pubsub|numsub',
      syntax: '[channel...]',
      arity: -2,
      since: '2.8.0',
      summary: 'Counts the subscribers of channels.',
      complexity: 'O(N) where N is the number of names.',
      run: (session, args) => writeCounts(session, 'channel', args.slice(2)),
    },
    {
      ...subcommand,
      name: 'pubsub|numpat',
      arity: 2,
      since: '2.8.0',
      summary: 'Counts the patterns that have subscribers.',
      complexity: 'O(N) where N is the number of patterns.',
      run: writePatternCount,
    },
    {
      ...subcommand,
      name: 'pubsub|shardchannels',
      syntax: '[pattern:pattern]',
      arity: -2,
      since: '7.0.0',
      summary: 'Lists the shard channels that have subscribers.',
      complexity: 'O(N) where N is the number of shard channels.',
      run: (session, args) => writeNames(session, 'shard', args),
    },
    {
      ...subcommand,
      name: 'pubsub|shardnumsub',
      syntax: '[shardchannel...]',
      arity: -2,
      since: '7.0.0',
      summary: 'Counts the subscribers of shard channels.',
      complexity: 'O(N) where N is the number of names.',
      run: (session, args) => writeCounts(session, 'shard', args.slice(2)),
    },
    help,
  ],
});
