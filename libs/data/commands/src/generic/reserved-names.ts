import { isFeedKey, revision } from '@kiwi/keyspace';
import type { Database } from '@kiwi/keyspace';
import { isStream } from '@kiwi/rdb';
import type { RdbKey } from '@kiwi/rdb';
import { CommandError } from '../table/command-error.ts';
import type { DataCommand } from '../table/command.ts';

const reserved = new CommandError("ERR Only a feed's stream has a name that begins with __feed__:");

type NamesLikeFeed = (db: Database, args: readonly string[]) => boolean;

export const fromKey: NamesLikeFeed = (db, args) =>
  isFeedKey(args[2] as string) && db.typeOf(args[1] as string) === 'stream';

export const fromPayload: NamesLikeFeed = (_, args) =>
  isFeedKey(args[1] as string) && isStream({ type: (args[3] as string).charCodeAt(0) } as RdbKey);

/** Refuses to give a stream a name under which the stream commands would look for a feed. */
export function sparingFeedNames(command: DataCommand, namesLikeFeed: NamesLikeFeed): DataCommand {
  return {
    ...command,
    handler(context, args, reply) {
      // A followed Redis has made the change already.
      const isChecked = context.keyspace.revision >= revision.fifth && context.isRepeating !== true;
      if (isChecked && namesLikeFeed(context.db, args)) throw reserved;
      command.handler(context, args, reply);
    },
  };
}
