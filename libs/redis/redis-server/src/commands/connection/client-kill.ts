import type { Session } from '../../session/session.ts';
import type { SessionCommand } from '../session-command.ts';
import { forAdmins, perConnection } from './client-command.ts';
import { isClientType, isOfType } from './client-type.ts';

type Filter = (candidate: Session) => boolean;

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
    'NO)] | [MAXAGE maxage:integer@7.4.0])...)',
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
    else killByFilters(session, args);
  },
};

function killByAddress(session: Session, address: string): void {
  for (const candidate of session.context.sessions) {
    if (candidate.address === address) {
      session.reply.ok();
      kill(candidate, session);
      return;
    }
  }
  session.reply.error('ERR No such client');
}

function killByFilters(session: Session, args: readonly string[]): void {
  const filters = parseFilters(session, args);
  if (typeof filters === 'string') {
    session.reply.error(filters);
    return;
  }
  const victims = [...session.context.sessions].filter((candidate) =>
    filters.every((matches) => matches(candidate)),
  );
  session.reply.integer(victims.length);
  for (const victim of victims) kill(victim, session);
}

/** Returns the filters or an error line. A client does not kill itself unless SKIPME is `no`. */
function parseFilters(session: Session, args: readonly string[]): Filter[] | string {
  if (args.length % 2 !== 0) return 'ERR syntax error';
  const filters: Filter[] = [];
  let skipSelf = true;
  for (let i = 2; i < args.length; i += 2) {
    const value = args[i + 1] as string;
    switch ((args[i] as string).toUpperCase()) {
      case 'ID': {
        if (!/^\d{1,15}$/.test(value) || Number(value) < 1) {
          return 'ERR client-id should be greater than 0';
        }
        filters.push((candidate) => candidate.id === Number(value));
        break;
      }
      case 'ADDR':
        filters.push((candidate) => candidate.address === value);
        break;
      case 'LADDR':
        filters.push((candidate) => candidate.localAddress === value);
        break;
      case 'USER':
        if (session.context.access.find(value) === undefined) return `ERR No such user '${value}'`;
        filters.push((candidate) => candidate.access.user.name === value);
        break;
      case 'TYPE':
        if (!isClientType(value)) return `ERR Unknown client type '${value}'`;
        filters.push((candidate) => isOfType(candidate, value));
        break;
      case 'MAXAGE':
        if (!/^\d{1,15}$/.test(value) || Number(value) < 1) {
          return 'ERR maxage is not an integer or out of range';
        }
        filters.push((candidate) => ageS(candidate) >= Number(value));
        break;
      case 'SKIPME':
        if (!/^(yes|no)$/i.test(value)) return 'ERR syntax error';
        skipSelf = value.toLowerCase() === 'yes';
        break;
      default:
        return 'ERR syntax error';
    }
  }
  if (skipSelf) filters.push((candidate) => candidate !== session);
  return filters;
}

function ageS({ context, createdMs }: Session): number {
  return (context.wallClock() - createdMs) / 1000;
}

/** A client that kills itself still gets its reply. */
function kill(victim: Session, by: Session): void {
  by.context.onClientKilled(victim.address, by.address);
  if (victim === by) victim.end();
  else victim.destroy();
}
