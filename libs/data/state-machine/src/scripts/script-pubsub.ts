import { CommandError, globMatch, wrongSubcommandCall } from '@kiwi/commands';
import type { ScriptReply } from '@kiwi/scripting';
import type { SubscriberCounts } from '../sessions/logged-subscribers.ts';
import type { Publication } from '../sessions/publication.ts';

/** The subscribers as a script sees them. Null if they are too many for the log. */
export type ScriptSubscribers = SubscriberCounts | null;

export const tooManyNames = new CommandError(
  'ERR The cluster has too many subscribed names for PUBLISH or PUBSUB in a script',
);

const unitsPerName = 4;
const stepsPerUnit = 8;

/** The reply to PUBLISH and SPUBLISH. */
export function receiversOf(
  subscribers: SubscriberCounts,
  { isSharded, channel }: Publication,
  reply: ScriptReply,
): number {
  if (isSharded) return subscribers.count('shard', channel);
  let receivers = subscribers.count('channel', channel);
  for (const pattern of subscribers.names('pattern')) {
    if (matches(pattern, channel, reply)) receivers += subscribers.count('pattern', pattern);
  }
  return receivers;
}

export function isPubSubQuestion(command: string): boolean {
  return command.startsWith('pubsub|') && command !== 'pubsub|help';
}

export function answerPubSub(
  subscribers: ScriptSubscribers,
  command: string,
  args: readonly string[],
  reply: ScriptReply,
  isShown: (channel: string) => boolean,
): void {
  if (subscribers === null) throw tooManyNames;
  const kind = command.startsWith('pubsub|shard') ? 'shard' : 'channel';
  if (command.endsWith('numsub')) {
    reply.array(2 * (args.length - 2));
    for (const name of args.slice(2)) {
      reply.bulk(name);
      reply.integer(subscribers.count(kind, name));
    }
    return;
  }
  if (args.length > 3) throw wrongSubcommandCall(args);
  const countsPatterns = command.endsWith('numpat');
  const names: string[] = [];
  for (const name of subscribers.names(countsPatterns ? 'pattern' : kind)) {
    reply.charge(unitsPerName);
    if (!countsPatterns && !isShown(name)) continue;
    if (args[2] === undefined || matches(args[2], name, reply)) names.push(name);
  }
  if (countsPatterns) return reply.integer(names.length);
  reply.array(names.length);
  for (const name of names) reply.bulk(name);
}

/** The script pays for the worst case, in which all after the first star is tried at each byte. */
function matches(pattern: string, name: string, reply: ScriptReply): boolean {
  const star = pattern.indexOf('*');
  const retried = star < 0 ? 0 : pattern.length - star - 1;
  reply.charge(unitsPerName + (pattern.length + retried * name.length) / stepsPerUnit);
  return globMatch(pattern, name);
}
