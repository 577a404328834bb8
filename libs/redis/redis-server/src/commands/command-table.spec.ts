import { beforeAll, it } from '@jest/globals';
import { documentedCommands, followedRelease, isKnownTo } from '@kiwi/redis-oracle';
import { plainReply } from '@kiwi/resp-protocol/testing';
import type { PlainReply, Reply } from '@kiwi/resp-protocol/testing';
import type { SessionCommand } from '../session/session-command.ts';
import { sessionCommands } from './session-commands.ts';
import { describeWithRecording, observing } from '../testing/recorded-redis.ts';

/** The session commands that Redis has too, and their subcommands. */
const own = sessionCommands
  .flatMap((command: SessionCommand) => [command, ...(command.subcommands ?? [])])
  .filter((command) => isKnownTo(followedRelease, command) && !command.name.startsWith('raft.'))
  .filter(({ name }) => !['cluster|forward', 'config|unset', 'once'].includes(name))
  // Only a Sentinel has them, with other categories (`sentinelCommand`).
  .filter(({ group }) => group !== 'sentinel')
  .map(({ name }) => name);

/** Reads all descriptions of a server at once. */
const tableOf = observing(async (client) => {
  const infos = await client.pipeline(own.map((name) => ['COMMAND', 'INFO', name]));
  return {
    info: new Map(infos.map((reply, i) => [own[i], described(reply)])),
    docs: documentedCommands(await client.command('COMMAND', 'DOCS')),
  };
});

describeWithRecording('The table of commands', {}, ({ recording, kiwi }) => {
  let ours: Awaited<ReturnType<typeof tableOf>>;
  let theirs: typeof ours | undefined;
  beforeAll(async () => void (ours = await tableOf(kiwi())));

  const compare = (part: 'info' | 'docs', name: string) =>
    recording.expectSame(`${part} ${name}`, ours[part].get(name), async (redis) =>
      (theirs ??= await tableOf(redis))[part].get(name),
    );

  it.each(own)('COMMAND INFO %s is the same', (name) => compare('info', name));

  it.each(own)('COMMAND DOCS %s has the same arguments, history and flags', (name) =>
    compare('docs', name),
  );
});

/**
 * Arity, flags, keys, categories, tips and key specifications. Subcommands are compared
 * individually.
 */
function described(reply: Reply): unknown {
  const [info] = plainReply(reply) as [PlainReply[]];
  return info
    .map(withoutNotes)
    .slice(0, 9)
    .map((part) => (Array.isArray(part) ? [...(part as unknown[])].sort() : part));
}

/** Kiwi has its own sentences, so only the presence of a note is compared. */
function withoutNotes(part: unknown): unknown {
  if (!Array.isArray(part)) return part;
  return part.map((item, i) => (part[i - 1] === 'notes' ? '' : withoutNotes(item)));
}
