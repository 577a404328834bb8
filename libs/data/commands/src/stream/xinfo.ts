import { defaultRetention, formatStreamId, streamIdMax, streamIdMin } from '@kiwi/datatypes';
import type { ReadonlyStreamValue } from '@kiwi/datatypes';
import type { Database } from '@kiwi/keyspace';
import type { ReplySink } from '@kiwi/resp-protocol';
import { integerArgument } from '../table/arguments.ts';
import { noSuchKey } from '../table/command-error.ts';
import type { DataCommand } from '../table/command.ts';
import { containerOf, helpOf, wrongSubcommandCall } from '../table/container.ts';
import { keyAt } from '../table/definition.ts';
import { noSuchGroup, streamAt } from './stream-at.ts';
import { streamCommand } from './stream-command.ts';
import { perStream } from './stream-work.ts';
import { entriesBudget, signed, writeEntries, writeEntry, writeFacts } from './write-entries.ts';
import { seenTimesOf, writeFullGroup, writeProgress } from './write-group.ts';

/** Default number of entries and pending entries that FULL shows. */
const defaultCount = 10;

/** The stream at the key. Throws when it does not exist. */
function existingStream(db: Database, key: string): ReadonlyStreamValue {
  const stream = streamAt(db, key);
  if (stream === undefined) throw noSuchKey;
  return stream;
}

/** Reads `FULL [COUNT count]`. Returns null without FULL. */
function fullCount(args: readonly string[]): number | null {
  if (args.length === 3) return null;
  const [, , , full, countWord, countText] = args;
  if ((args.length !== 4 && args.length !== 6) || full?.toLowerCase() !== 'full') {
    throw wrongSubcommandCall(args);
  }
  if (countText === undefined) return defaultCount;
  if (countWord?.toLowerCase() !== 'count') throw wrongSubcommandCall(args);
  const count = integerArgument(countText);
  if (count < 0) return defaultCount;
  return count === 0 ? Infinity : Number(count);
}

function writeCounts(stream: ReadonlyStreamValue, reply: ReplySink): void {
  writeFacts(reply, {
    length: stream.length,
    'radix-tree-keys': stream.nodeCount,
    'radix-tree-nodes': stream.radixNodeCount,
    'last-generated-id': formatStreamId(stream.lastId),
    'max-deleted-entry-id': formatStreamId(stream.maxDeletedId),
    'entries-added': signed(stream.entriesAdded),
    'recorded-first-entry-id': formatStreamId(stream.firstId),
  });
}

function writeProducers({ producers }: ReadonlyStreamValue, nowMs: number, reply: ReplySink): void {
  const { seconds, recordsPerProducer } = producers?.retention ?? defaultRetention;
  const counts = producers?.countsAt(nowMs);
  writeFacts(reply, {
    'idmp-duration': seconds,
    'idmp-maxsize': recordsPerProducer,
    'pids-tracked': counts?.producers ?? 0,
    'iids-tracked': counts?.records ?? 0,
    'iids-added': producers?.added ?? 0,
    'iids-duplicates': producers?.duplicates ?? 0,
  });
}

function writeEdge(stream: ReadonlyStreamValue, isLast: boolean, reply: ReplySink): void {
  const cursor = stream.entries(streamIdMin, streamIdMax, isLast);
  if (cursor.next()) writeEntry(cursor, reply);
  else reply.null();
}

const common = {
  flags: ['readonly'],
  keys: [keyAt(2, 'RO', 'access')],
  since: '5.0.0',
  complexity: 'O(1)',
} as const;

const stream = streamCommand({
  ...common,
  name: 'xinfo|stream',
  syntax: 'key [full-block{FULL [COUNT count:integer]}]',
  history: [
    ['6.0.0', 'Accepts FULL.'],
    [
      '7.0.0',
      'Shows max-deleted-entry-id, entries-added, recorded-first-entry-id, entries-read and lag.',
    ],
    ['7.2.0', 'Shows active-time; seen-time is that of the last attempt.'],
    ['8.6.0', 'Shows the settings and counters of idempotent producers.'],
    ['8.8.0', 'Shows nacked-count with FULL.'],
  ],
  arity: -3,
  onFeeds: true,
  summary: 'Describes a stream and, with FULL, its groups, consumers and pending entries.',
  work: perStream(({ producers }) => producers?.size ?? 0),
  handler: (context, args, reply) => {
    const { db, nowMs } = context;
    const key = args[2] as string;
    const value = existingStream(db, key);
    const count = fullCount(args);
    // Some clients read the fields by position or refuse unknown ones. So only a stream that uses
    // the features of Redis 8 gets their fields.
    const { hasLaterState } = value;
    reply.map((count === null ? 10 : 9) + (hasLaterState ? 6 : 0));
    writeCounts(value, reply);
    if (hasLaterState) writeProducers(value, nowMs, reply);
    if (count === null) {
      writeFacts(reply, { groups: value.groups.length });
      reply.bulk('first-entry');
      writeEdge(value, false, reply);
      reply.bulk('last-entry');
      writeEdge(value, true, reply);
      return;
    }
    reply.bulk('entries');
    writeEntries(value.entries(streamIdMin, streamIdMax), count, entriesBudget(context), reply);
    reply.bulk('groups');
    reply.array(value.groups.length);
    for (const group of value.groups) writeFullGroup(context, key, value, group, count, reply);
  },
});

const groups = streamCommand({
  ...common,
  name: 'xinfo|groups',
  syntax: 'key',
  history: [['7.0.0', 'Shows entries-read and lag.']],
  arity: 3,
  onFeeds: true,
  summary: 'Describes the consumer groups of a stream.',
  work: 'constant',
  handler: ({ db, keyspace }, args, reply) => {
    const value = existingStream(db, args[2] as string);
    reply.array(value.groups.length);
    for (const group of value.groups) {
      reply.map(6);
      writeFacts(reply, {
        name: group.name,
        consumers: group.consumerCount,
        pending: group.pendingCount,
      });
      writeProgress(keyspace, value, group, reply);
    }
  },
});

const consumers = streamCommand({
  ...common,
  name: 'xinfo|consumers',
  syntax: 'key group',
  history: [['7.2.0', 'Shows inactive.']],
  arity: 4,
  onFeeds: true,
  summary: 'Describes the consumers of a group.',
  tips: ['nondeterministic_output'],
  work: 'constant',
  handler: (context, args, reply) => {
    const { db, nowMs } = context;
    const [, , key = '', name = ''] = args;
    const group = existingStream(db, key).group(name);
    if (group === undefined) throw noSuchGroup(key, name);
    const seenMsOf = seenTimesOf(context, key, name);
    reply.array(group.consumerCount);
    for (const consumer of group.consumers()) {
      const { activeMs } = consumer;
      reply.map(4);
      writeFacts(reply, {
        name: consumer.name,
        pending: consumer.pendingCount,
        idle: Math.max(0, nowMs - seenMsOf(consumer)),
        inactive: activeMs === -1 ? -1 : Math.max(0, nowMs - activeMs),
      });
    }
  },
});

const lines = [
  'CONSUMERS <key> <groupname>',
  '    Describe the consumers of a group.',
  'GROUPS <key>',
  '    Describe the groups of a stream.',
  'STREAM <key> [FULL [COUNT <count>]]',
  '    Describe a stream.',
];
const help = streamCommand(helpOf('xinfo', '5.0.0', lines));

export const xinfo: DataCommand = containerOf(
  {
    name: 'xinfo',
    group: 'stream',
    since: '5.0.0',
    summary: 'Describes streams, their groups and consumers.',
  },
  [consumers, help, groups, stream],
);
