import { CommandError } from '@kiwi/commands';
import { clientLine } from '../../session/client-line.ts';
import type { SessionCommand } from '../../session/session-command.ts';
import type { Session } from '../../session/session.ts';
import { forAdmins, perConnection } from './client-command.ts';
import { isFilterName, matchingClients, newerFilters } from './client-filters.ts';
import type { Asker } from './client-filters.ts';

export const clientList: SessionCommand = {
  ...forAdmins,
  name: 'client|list',
  syntax:
    '[TYPE client-type(NORMAL | MASTER | REPLICA | PUBSUB)@5.0.0] [ID ' +
    'client-id:integer...@6.2.0] [USER username@8.1.0] [ADDR addr@8.1.0] [LADDR laddr@8.1.0] ' +
    `[SKIPME skipme(YES | NO)@8.1.0] [MAXAGE maxage:integer@8.1.0] ${newerFilters.join(' ')}`,
  history: [
    ['2.8.12', 'Shows id.'],
    ['5.0.0', 'Accepts TYPE.'],
    ['6.0.0', 'Shows user.'],
    ['6.2.0', 'Accepts ID; shows argv-mem, tot-mem, laddr and redir.'],
    ['7.0.0', 'Shows resp, multi-mem, rbs and rbp.'],
    ['7.0.3', 'Shows ssub.'],
  ],
  arity: -2,
  since: '2.4.0',
  summary: 'Describes the open connections of this node, or with shards of the cluster.',
  complexity: perConnection,
  tips: ['nondeterministic_output'],
  run: (session, args) =>
    session.reply.verbatim('txt', clientLines(session, args.slice(2)).join('')),
};

/** One line for each client of this node that matches the filters. @throws CommandError */
export function clientLines(by: Asker, words: readonly string[]): string[] {
  const clients = hasOnlyIds(words)
    ? clientsWithIds(by, words.slice(1))
    : matchingClients(by, words);
  return clients.map((one) => `${clientLine(one)}\n`);
}

/** With nothing but ids, Redis keeps their order and has an error of its own. */
export function hasOnlyIds([option = '', ...ids]: readonly string[]): boolean {
  return option.toUpperCase() === 'ID' && ids.length > 0 && !ids.some(isFilterName);
}

function clientsWithIds({ context }: Asker, ids: readonly string[]): Session[] {
  if (!ids.every((id) => /^\d{1,15}$/.test(id))) throw new CommandError('ERR Invalid client ID');
  return ids.flatMap((id) => context.sessions.get(Number(id)) ?? []);
}

/**
 * Supports the old form (an address, reply `+OK`) and the new one (filters, reply: number of killed
 * clients).
 */
export const clientKill: SessionCommand = {
  ...forAdmins,
  name: 'client|kill',
  syntax:
    'filter(old-format=ip:port!2.8.12 | new-format([ID client-id:integer@2.8.12] | [TYPE ' +
    'client-type(NORMAL | MASTER@3.2.0 | SLAVE | REPLICA@5.0.0 | PUBSUB)@2.8.12] | [USER ' +
    'username] | [ADDR addr=ip:port] | [LADDR laddr=ip:port@6.2.0] | [SKIPME skipme(YES | ' +
    `NO)] | [MAXAGE maxage:integer@7.4.0] | ${newerFilters.join(' | ')})...)`,
  history: [
    ['2.8.12', 'Accepts filters.'],
    ['2.8.12', 'Accepts ID.'],
    ['3.2.0', 'TYPE may be master.'],
    ['5.0.0', 'TYPE may be replica. slave means the same.'],
    ['6.2.0', 'Accepts LADDR.'],
    ['7.4.0', 'Accepts MAXAGE.'],
  ],
  arity: -3,
  since: '2.4.0',
  summary: 'Closes connections by address or by filters.',
  complexity: perConnection,
  run(session, args) {
    if (args.length === 3) killByAddress(session, args[2] as string);
    else killByFilters(session, args.slice(2), (count) => session.reply.integer(count));
  },
};

function killByAddress(session: Session, address: string): void {
  const victim = [...session.context.sessions].find((one) => one.address === address);
  if (victim === undefined) return session.reply.error('ERR No such client');
  session.reply.ok();
  kill(victim, session);
}

/** A client does not kill itself unless SKIPME is `no`. */
export function killByFilters(
  by: Asker,
  words: readonly string[],
  onCounted: (count: number) => void,
): void {
  const victims = matchingClients(by, ['SKIPME', 'yes', ...words]);
  onCounted(victims.length);
  for (const victim of victims) kill(victim, by);
}

/** A client that kills itself still gets its reply. */
function kill(victim: Session, by: Asker): void {
  by.context.audit.clientKilled(victim.address, by.address);
  if (victim.id === by.id) victim.end();
  else victim.destroy();
}
