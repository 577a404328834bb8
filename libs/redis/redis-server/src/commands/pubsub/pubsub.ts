import { CommandError, globMatch, wrongSubcommandCall } from '@kiwi/commands';
import type { SubscriptionKind } from '../../pubsub/subscriptions.ts';
import type { SessionCommand } from '../../session/session-command.ts';
import type { Session } from '../../session/session.ts';
import type { CountedShare } from '../../session/shards.ts';
import { container, helpCommand } from '../definitions.ts';
import { writeTexts } from '../reply-fields.ts';
import { countedShareOf, lacksMaster, shardOfChannel } from './counted-share.ts';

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
  const names = all.filter((name) => globMatch(pattern, name) && isReported(name));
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
