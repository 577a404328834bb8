import { releasedEntries, streamIdMin } from '@kiwi/datatypes';
import type {
  ConsumerGroup,
  ReadonlyStreamValue,
  StreamId,
  StreamValue,
  Uint64,
} from '@kiwi/datatypes';
import type { Database, Keyspace } from '@kiwi/keyspace';
import { releasedEntriesHolder } from '@kiwi/rdb';
import { integerArgument } from '../table/arguments.ts';
import { CommandError } from '../table/command-error.ts';
import type { DataCommand } from '../table/command.ts';
import { containerOf, helpOf, wrongSubcommandCall } from '../table/container.ts';
import { keyAt } from '../table/definition.ts';
import { followsRedis8 } from '../table/later-commands.ts';
import { groupPositionOnFeed } from './feed-positions.ts';
import { releaseEffects } from './group-effects.ts';
import { idArgument, idOrEdgeArgument } from './id-arguments.ts';
import { noSuchGroup, streamAt, streamForWrite, streamForWriteOrNew } from './stream-at.ts';
import { streamCommand } from './stream-command.ts';

const keyMissing = new CommandError(
  'ERR The XGROUP subcommand requires the key to exist. Note that for CREATE you may want to use the MKSTREAM ' +
    'option to create an empty stream automatically.',
);
const groupExists = new CommandError('BUSYGROUP Consumer Group name already exists');
const badEntriesRead = new CommandError('ERR value for ENTRIESREAD must be positive or -1');

interface Options {
  readonly mayCreate: boolean;
  /** Null: unknown. */
  readonly entriesRead: Uint64 | null;
}

const firstOption = 5;
/**
 * Maximum number of arguments of CREATE and SETID, including the name, even when options repeat.
 */
const createArgumentsMax = 8;
const setidArguments = [5, 7];

function groupOptions(args: readonly string[], isCreate: boolean): Options {
  let mayCreate = false;
  let entriesRead: Uint64 | null = null;
  for (let i = firstOption; i < args.length; i++) {
    const option = (args[i] as string).toLowerCase();
    if (isCreate && option === 'mkstream') mayCreate = true;
    else if (option === 'entriesread' && i + 1 < args.length) {
      const value = integerArgument(args[++i] as string);
      if (value < -1) throw badEntriesRead;
      entriesRead = value < 0 ? null : value;
    } else throw wrongSubcommandCall(args);
  }
  return { mayCreate, entriesRead };
}

/** A group cannot have read more entries than were added. Redis 7.2 believes it. */
function plausible(keyspace: Keyspace, read: Uint64 | null, added: Uint64): Uint64 | null {
  return read !== null && read > added && followsRedis8(keyspace) ? added : read;
}

/** The stream at the key. Throws when it does not exist. */
function existingStream(db: Database, key: string): ReadonlyStreamValue {
  const stream = streamAt(db, key);
  if (stream === undefined) throw keyMissing;
  return stream;
}

/** The group, for writing. Throws when it does not exist. */
function groupForWrite(db: Database, key: string, name: string): ConsumerGroup {
  if (existingStream(db, key).group(name) === undefined) throw noSuchGroup(key, name);
  return streamForWrite(db, key)?.group(name) as ConsumerGroup;
}

const common = {
  since: '5.0.0',
  complexity: 'O(1)',
  work: 'constant',
} as const;

const create = streamCommand({
  ...common,
  name: 'xgroup|create',
  syntax: 'key group id-selector(id | new-id="$") [MKSTREAM] [ENTRIESREAD entries-read:integer]',
  history: [['7.0.0', 'Accepts ENTRIESREAD.']],
  arity: -5,
  flags: ['write', 'denyoom'],
  keys: [keyAt(2, 'RW', 'insert')],
  onFeeds: groupPositionOnFeed,
  summary: 'Creates a consumer group.',
  handler: ({ db, keyspace }, args, reply) => {
    const { mayCreate, entriesRead } = groupOptions(args, true);
    const [, , key = '', name = '', position = ''] = args;
    const stream = streamAt(db, key);
    if (stream === undefined && !mayCreate) throw keyMissing;
    if (args.length > createArgumentsMax) throw wrongSubcommandCall(args);
    const lastId = position === '$' ? (stream?.lastId ?? streamIdMin) : idArgument(position);
    if (stream?.group(name) !== undefined) throw groupExists;
    const read = plausible(keyspace, entriesRead, stream?.entriesAdded ?? 0);
    streamForWriteOrNew(db, key).createGroup(name, lastId, read);
    db.notify('t', 'xgroup-create', key);
    reply.ok();
  },
});

const setid = streamCommand({
  ...common,
  name: 'xgroup|setid',
  syntax: 'key group id-selector(id | new-id="$") [ENTRIESREAD entriesread=entries-read:integer]',
  history: [['7.0.0', 'Accepts ENTRIESREAD.']],
  arity: -5,
  flags: ['write'],
  keys: [keyAt(2, 'RW', 'update')],
  onFeeds: groupPositionOnFeed,
  summary: 'Sets the last delivered id of a consumer group.',
  handler: ({ db, keyspace }, args, reply) => {
    const { entriesRead } = groupOptions(args, false);
    const [, , key = '', name = '', position = ''] = args;
    const { lastId, entriesAdded } = existingStream(db, key);
    if (streamAt(db, key)?.group(name) === undefined) throw noSuchGroup(key, name);
    if (!setidArguments.includes(args.length)) throw wrongSubcommandCall(args);
    const target: StreamId = position === '$' ? lastId : idOrEdgeArgument(position);
    groupForWrite(db, key, name).setPosition(
      target,
      plausible(keyspace, entriesRead, entriesAdded),
    );
    db.notify('t', 'xgroup-setid', key);
    reply.ok();
  },
});

const destroy = streamCommand({
  ...common,
  name: 'xgroup|destroy',
  syntax: 'key group',
  arity: 4,
  flags: ['write'],
  keys: [keyAt(2, 'RW', 'delete')],
  onFeeds: true,
  summary: 'Deletes a consumer group.',
  complexity: 'O(N) for N pending entries.',
  handler: ({ db }, args, reply) => {
    const [, , key = '', name = ''] = args;
    const isThere = existingStream(db, key).group(name) !== undefined;
    if (isThere) {
      streamForWrite(db, key)?.destroyGroup(name);
      db.notify('t', 'xgroup-destroy', key);
    }
    reply.integer(isThere ? 1 : 0);
  },
});

const createconsumer = streamCommand({
  ...common,
  name: 'xgroup|createconsumer',
  syntax: 'key group consumer',
  arity: 5,
  flags: ['write', 'denyoom'],
  keys: [keyAt(2, 'RW', 'insert')],
  since: '6.2.0',
  onFeeds: true,
  summary: 'Creates a consumer of a group.',
  handler: ({ db, nowMs }, args, reply) => {
    const [, , key = '', name = '', consumer = ''] = args;
    const group = groupForWrite(db, key, name);
    const isNew = group.consumer(consumer) === undefined;
    if (isNew) {
      group.createConsumer(consumer, nowMs);
      db.notify('t', 'xgroup-createconsumer', key);
    }
    reply.integer(isNew ? 1 : 0);
  },
});

const delconsumer = streamCommand({
  ...common,
  name: 'xgroup|delconsumer',
  syntax: 'key group consumer',
  arity: 5,
  flags: ['write'],
  keys: [keyAt(2, 'RW', 'delete')],
  onFeeds: true,
  summary: 'Deletes a consumer of a group and returns the number of its pending entries.',
  handler: ({ db, effects }, args, reply) => {
    const [, , key = '', name = '', consumerName = ''] = args;
    const group = groupForWrite(db, key, name);
    const consumer = group.consumer(consumerName);
    const pending = consumer === undefined ? 0 : group.deleteConsumer(consumer);
    if (consumer !== undefined) db.notify('t', 'xgroup-delconsumer', key);
    if (effects != null && consumerName === releasedEntriesHolder && group.releasedCount > 0) {
      // On a replica, this consumer also holds the released entries.
      const released = releasedEntries(group).map(({ id }) => id);
      const stream = streamForWrite(db, key) as StreamValue;
      effects.replaceAll([args, ...releaseEffects(key, stream, group, released)]);
    }
    reply.integer(pending);
  },
});

const lines = [
  'CREATE <key> <groupname> <id|$> [option]',
  '    Create a group that reads from the given id on. Options are:',
  '    * MKSTREAM',
  '      Create the stream, without entries, when there is none.',
  '    * ENTRIESREAD entries_read',
  '      Say how many entries the group has read so far.',
  'CREATECONSUMER <key> <groupname> <consumer>',
  '    Create a consumer of a group.',
  'DELCONSUMER <key> <groupname> <consumer>',
  '    Delete a consumer of a group with its pending entries.',
  'DESTROY <key> <groupname>',
  '    Delete a group.',
  'SETID <key> <groupname> <id|$> [ENTRIESREAD entries_read]',
  '    Set the last delivered id of a group.',
];
const help = streamCommand(helpOf('xgroup', '5.0.0', lines));

export const xgroup: DataCommand = containerOf(
  {
    name: 'xgroup',
    group: 'stream',
    since: '5.0.0',
    summary: 'Creates, changes and deletes consumer groups.',
  },
  [createconsumer, destroy, create, delconsumer, setid, help],
);
