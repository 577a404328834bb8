import { feedAddress, feedKey, isFeedKey, revision } from '@kiwi/keyspace';
import type { Keyspace } from '@kiwi/keyspace';
import { CommandError } from '../table/command-error.ts';
import { keysOf } from '../table/command-keys.ts';
import type { CommandContext } from '../table/command-context.ts';
import type { CommandInfo } from '../table/command-info.ts';
import type { DataCommand } from '../table/command.ts';
import { commandOf } from '../table/definition.ts';
import type { Definition } from '../table/definition.ts';
import { feedAt } from './feed-positions.ts';

interface StreamDefinition extends Definition {
  /**
   * Lets the command work on feeds. A function checks the positions in a call, and returns the
   * arguments for the handler.
   */
  readonly onFeeds?:
    | true
    | ((context: CommandContext, args: readonly string[]) => readonly string[]);
}

const mixedKeys = new CommandError('ERR One call reads either feeds or other streams');
const none: readonly string[] = [];

/** The keys of a call if one of them names a feed. Otherwise the list is empty. */
export function feedKeysOf(command: CommandInfo, args: readonly string[]): readonly string[] {
  if (command.group !== 'stream') return none;
  const spec = command.keys[0];
  const isLikely =
    spec?.type === 'range' ? isFeedKey(args[spec.first] ?? '') : args.some(isFeedKey);
  const keys = isLikely ? keysOf(command, args) : none;
  return keys.some(isFeedKey) ? keys : none;
}

const definitionChanges: ReadonlySet<string> = new Set(['feed|create', 'feed|alter', 'feed|drop']);

/**
 * The keys of the whole feeds whose definitions or groups a call changes. XREADGROUP counts,
 * because no other consumer gets the records that it takes.
 */
export function changedFeedKeysOf(
  command: CommandInfo,
  args: readonly string[],
): readonly string[] {
  if (definitionChanges.has(command.name)) return [feedKey({ name: args[2] ?? '', part: null })];
  const keys = feedKeysOf(command, args);
  if (keys.length === 0 || !command.flags.includes('write')) return none;
  return keys.filter(isFeedKey).map((key) => feedKey({ ...feedAddress(key), part: null }));
}

/** Works like {@link feedKeysOf} in apply, where keys name feeds from the fourth revision on. */
export function feedKeysIn(
  keyspace: Keyspace,
  command: CommandInfo,
  args: readonly string[],
): readonly string[] {
  return keyspace.revision < revision.fourth ? none : feedKeysOf(command, args);
}

/** Defines a command for streams. It finds the stream of a feed in the hidden database. */
export function streamCommand({ onFeeds, ...definition }: StreamDefinition): DataCommand {
  const command = commandOf('stream')(definition);
  const { name, handler, work, flags } = command;
  const keysIn = ({ keyspace, isRepeating }: CommandContext, args: readonly string[]) =>
    isRepeating === true ? none : feedKeysIn(keyspace, command, args);
  return {
    ...command,
    work:
      work === 'constant'
        ? work
        : (context, args) =>
            keysIn(context, args).length === 0
              ? work(context, args, command)
              : amongFeeds(context, () => work(context, args, command)),
    handler(context, args, reply) {
      const keys = keysIn(context, args);
      if (keys.length === 0) return handler(context, args, reply);
      if (onFeeds === undefined) {
        throw new CommandError(`ERR Only Kiwi writes the records of a feed, so '${name}' cannot`);
      }
      if (!keys.every(isFeedKey)) throw mixedKeys;
      const feeds = keys.map((key) => feedAt(context, key));
      const call = onFeeds === true ? args : onFeeds(context, args);
      amongFeeds(context, () => handler(context, call, reply));
      if (flags.includes('write')) for (const feed of feeds) context.keyspace.feeds.changed(feed);
    },
  };
}

function amongFeeds<Result>(context: CommandContext, run: () => Result): Result {
  const { db, keyspace } = context;
  context.db = keyspace.feeds.database;
  try {
    return run();
  } finally {
    context.db = db;
  }
}
