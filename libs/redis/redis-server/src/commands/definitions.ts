import { helpLines } from '@kiwi/commands';
import type { CommandInfo } from '@kiwi/commands';
import type { Client } from '../session/client.ts';
import type { ServerCommand, SessionCommand } from '../session/session-command.ts';

type Details = Partial<Omit<CommandInfo, 'subcommands'>>;

/** What most commands about the server have in common. */
export const ordinary = {
  group: 'server',
  categories: ['slow'],
  keys: [],
  complexity: 'O(1)',
} as const;

/** The same for those that only administrators may run. */
export const administrative = {
  ...ordinary,
  flags: ['admin', 'noscript', 'loading', 'stale'],
  categories: ['admin', 'slow', 'dangerous'],
} as const;

/** The same for quick commands about a connection. */
export const fastConnection = {
  ...ordinary,
  group: 'connection',
  categories: ['fast', 'connection'],
} as const;

/** A command that only holds subcommands. Its arity lets no call without one through. */
export function container<Sender extends Client<never>>(
  info: Pick<SessionCommand<Sender>, 'name' | 'since' | 'summary' | 'subcommands'> & Details,
): SessionCommand<Sender> {
  return {
    ...ordinary,
    arity: -2,
    flags: [],
    complexity: 'Depends on subcommand.',
    run: ({ reply }) => reply.error(`ERR wrong number of arguments for '${info.name}' command`),
    ...info,
  };
}

/** Creates the HELP subcommand of a container from each usage and the lines that explain it. */
export function helpCommand(
  { name, ...info }: Pick<CommandInfo, 'name'> & Details,
  usages: Readonly<Record<string, string | readonly string[]>>,
): ServerCommand<never> {
  const lines = Object.entries(usages).flatMap(([usage, text]) => [
    usage,
    ...[text].flat().map((line) => `    ${line}`),
  ]);
  const all = helpLines(name.toUpperCase(), lines);
  return {
    ...ordinary,
    name: `${name}|help`,
    arity: 2,
    flags: ['loading', 'stale'],
    since: '5.0.0',
    summary: 'Returns a short help text about the subcommands.',
    ...info,
    run({ reply }) {
      reply.array(all.length);
      for (const line of all) reply.simple(line);
    },
  };
}
