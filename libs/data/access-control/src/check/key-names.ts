/**
 * A user sees the name of a key only if one of its selectors allows some access to that key in its
 * database. Names often contain tokens.
 */
import type { CommandContext, DataCommand } from '@kiwi/commands';
import { keyAccess } from '../user/patterns.ts';
import type { Selector } from '../user/selector.ts';
import type { User } from '../user/user.ts';

const coversAll = ({ databases, keys }: Selector): boolean => databases.isAll && keys.coversAll;

export function seesAllKeys(user: User): boolean {
  return user.isUnrestricted || user.selectors.some(coversAll);
}

export function seesKey({ selectors }: User, db: number, key: string): boolean {
  return selectors.some(
    ({ databases, keys }) =>
      databases.allows(db) && (keys.coversAll || keys.allows(key, keyAccess.none)),
  );
}

/** What the context of a command needs to list only the keys of this user. */
export function permittedPatternsOf(user: User): CommandContext['permittedPatternsOf'] {
  if (seesAllKeys(user)) return undefined;
  return (db) => {
    const all = user.selectors.filter(({ databases }) => databases.allows(db));
    return all.some(({ keys }) => keys.coversAll) ? null : all.flatMap(({ keys }) => keys.patterns);
  };
}

/** The form of a command that lists only the keys of a user, whom it asks for when it runs. */
export function listingFor(command: DataCommand, userOf: () => User): DataCommand {
  return {
    ...command,
    handler: (context, args, reply) =>
      command.handler(
        { ...context, permittedPatternsOf: permittedPatternsOf(userOf()) },
        args,
        reply,
      ),
  };
}

const notificationChannel =
  /^__(keyspace|keyevent|subkeyspace|subkeyevent|subkeyspaceitem|subkeyspaceevent)@(\d+)__:/;

/**
 * It is false for a keyspace notification about a key that the user may not see. The text decides,
 * because notifications travel between processes like any other message.
 *
 * @param message without it, only a key in the name of the channel counts
 */
export function seesMessage(user: User, channel: string, message?: string): boolean {
  const match = notificationChannel.exec(channel);
  if (match === null) return true;
  const key = notifiedKey(match[1] as string, channel.slice(match[0].length), message);
  return key === undefined || seesKey(user, Number(match[2]), key);
}

/** @param subject the end of the channel's name, behind its kind and database */
function notifiedKey(kind: string, subject: string, message?: string): string | undefined {
  switch (kind) {
    case 'keyevent':
      return message;
    case 'subkeyevent': {
      // The message is `length:key|fields`.
      const start = (message?.indexOf(':') ?? 0) + 1;
      return message?.slice(start, start + Number(message.slice(0, start - 1)));
    }
    case 'subkeyspaceitem':
      return subject.split('\n', 1)[0];
    case 'subkeyspaceevent':
      return subject.slice(subject.indexOf('|') + 1);
    default:
      return subject;
  }
}
