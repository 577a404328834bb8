import { notEveryMember } from '@kiwi/commands';
import { messageOf } from '@kiwi/kernel';
import { isError } from './replies.ts';
import type { SpanningCall } from './spanning-call.ts';

interface DefinitionChange {
  readonly kind: 'functions' | 'feeds';
  /** Matches the error of a shard that has what the command asks for, as after a retry. */
  readonly doneBefore: RegExp;
}

/**
 * Runs a command in shard 0, and replies when all other shards have copied the result. They also
 * get it if this process or its client dies meanwhile.
 */
export async function changeDefinitions(
  { router: { network, channels }, args }: SpanningCall,
  { kind, doneBefore }: DefinitionChange,
): Promise<string> {
  // A copy has only what has changed under the sixth revision, which also enables the parameters.
  const { users } = network;
  const failure = users.parameters.isEnabled ? null : await users.refresh();
  if (!users.parameters.isEnabled) return `-${failure ?? notEveryMember}\r\n`;
  const reply = await channels.ask(0, 'write', args);
  if (isError(reply) && !doneBefore.test(reply)) return reply;
  try {
    await network.spreadDefinitions(kind);
    return reply;
  } catch (error) {
    const reason = messageOf(error).replaceAll(/[\r\n]/g, ' ');
    return `-INDETERMINATE Some shards may not have the ${kind} of shard 0 yet: ${reason}\r\n`;
  }
}
