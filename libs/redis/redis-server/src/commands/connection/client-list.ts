import { CommandError } from '@kiwi/commands';
import { totalOf } from '../../processes/ask-processes.ts';
import { killClients, listClients } from '../../processes/client-topics.ts';
import { askOthers, othersInScope } from '../../session/ask-others.ts';
import { clientLine } from '../../session/client-line.ts';
import type { SessionCommand } from '../../session/session-command.ts';
import type { Session } from '../../session/session.ts';
import { countedShareOf } from '../pubsub/counted-share.ts';
import { perConnection } from './client-command.ts';
import { idsIn, isFilterName, matchingClients, newerFilters } from './client-filters.ts';
import type { Asker } from './client-filters.ts';
import { forAllNodes } from './client-scope.ts';

export const clientList: SessionCommand = {
  ...forAllNodes,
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
  summary: 'Describes the open connections of the cluster.',
  complexity: perConnection,
  tips: ['nondeterministic_output'],
  run(session, args) {
    const { reply } = session;
    const allowsGaps = /^reachable$/i.test(args[2] ?? '');
    const filters = args.slice(allowsGaps ? 3 : 2);
    const own = clientLines(session, filters);
    const ids = idsIn(filters);
    if (ids === undefined && leavesListToLeader(session)) return reply.verbatim('txt', '');
    askOthers(session, othersInScope(session, ids), listClients, filters, (answers) => {
      if (answers.isPartial && !allowsGaps) {
        return reply.error(`CLUSTERDOWN ${answers.gap}. CLIENT LIST REACHABLE shows the rest`);
      }
      const lines = [...own, ...answers.rows];
      reply.verbatim('txt', (hasOnlyIds(filters) ? inOrder(ids ?? [], lines) : lines).join(''));
    });
  },
};

/**
 * A cluster client may share its port with plain ones, and then gets the whole list from the
 * leader. READONLY gives it away at the other nodes, unless plain clients have a use for that too.
 */
function leavesListToLeader(session: Session): boolean {
  const { attributes, context } = session;
  if (attributes.scope !== null || context.settings.readonlyMaxAgeMs > 0) return false;
  const { leader, isLeader } = context.coordinator;
  if (leader === null || isLeader || countedShareOf(session) !== 'none') return false;
  return othersInScope(session).some(
    ({ machine, isNode }) => !isNode || String(machine) === leader,
  );
}

function inOrder(ids: readonly number[], lines: readonly string[]): string[] {
  const byId = new Map(lines.map((line) => [Number.parseInt(line.slice('id='.length)), line]));
  return ids.flatMap((id) => byId.get(id) ?? []);
}

/** One line for each client of this node that matches the filters. @throws CommandError */
export function clientLines(by: Asker, words: readonly string[]): string[] {
  const clients = hasOnlyIds(words)
    ? clientsWithIds(by, words.slice(1))
    : matchingClients(by, words);
  return clients.map((one) => `${clientLine(one)}\n`);
}

/** With nothing but ids, Redis keeps their order and has an error of its own. */
function hasOnlyIds([option = '', ...ids]: readonly string[]): boolean {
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
  ...forAllNodes,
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
    const { reply } = session;
    const isOldForm = args.length === 3;
    const filters = isOldForm ? ['ADDR', args[2] as string, 'SKIPME', 'no'] : args.slice(2);
    const victims = victimsOf(session, filters).slice(0, isOldForm ? 1 : Infinity);
    // An address has one client, so it does not matter what other processes would say.
    const others = isOldForm && victims.length > 0 ? [] : othersInScope(session, idsIn(filters));
    // The end of a lent socket takes a while, so this process is then asked like any other.
    const hasLent = victims.some(({ destination }) => destination.loanEnded);
    const own = hasLent ? [] : victims;
    const asked = hasLent ? [session.context.sessions.processes.self, ...others] : others;
    askOthers(session, asked, killClients, filters, (answers) => {
      const killed = own.length + totalOf(answers);
      if (isOldForm && killed > 0) reply.ok();
      else if (answers.gap !== null) {
        reply.error(`INDETERMINATE ${answers.gap}. The others have killed ${killed}`);
      } else if (isOldForm) reply.error('ERR No such client');
      else reply.integer(killed);
    });
    for (const victim of own) kill(victim, session);
  },
};

/** Resolves with the number of killed clients, once none of them can send another command. */
export async function killByFilters(by: Asker, words: readonly string[]): Promise<number> {
  const victims = victimsOf(by, words);
  for (const victim of victims) kill(victim, by);
  for (const { destination } of victims) await destination.loanEnded;
  return victims.length;
}

/** A client does not kill itself unless SKIPME is `no`. */
function victimsOf(by: Asker, words: readonly string[]): Session[] {
  return matchingClients(by, ['SKIPME', 'yes', ...words]);
}

/** A client that kills itself still gets its reply. */
function kill(victim: Session, by: Asker): void {
  by.context.audit.clientKilled(victim.address, by.address);
  if (victim.id === by.id) victim.end();
  else victim.destroy();
}
