import type { SessionCommand } from '../../session/session-command.ts';
import { resetSession } from '../../session/session-reset.ts';
import { fastConnection } from '../definitions.ts';

export const select: SessionCommand = {
  ...fastConnection,
  name: 'select',
  databasesOf: (args) => args.slice(1),
  syntax: 'index:integer',
  arity: 2,
  flags: ['loading', 'stale', 'fast'],
  since: '1.0.0',
  summary: 'Selects the database for this connection.',
  barrier: true,
  run(session, args) {
    const text = args[1] as string;
    if (!/^(0|-?[1-9]\d{0,17})$/.test(text)) {
      return session.reply.error('ERR value is not an integer or out of range');
    }
    const db = Number(text);
    if (db < 0 || db >= session.context.keyspace.databases.length) {
      return session.reply.error('ERR DB index is out of range');
    }
    session.attributes.db = db;
    session.reply.ok();
  },
};

export const quit: SessionCommand = {
  ...fastConnection,
  name: 'quit',
  deprecated: { since: '7.2.0', replacedBy: 'closing the connection' },
  arity: -1,
  flags: ['noscript', 'loading', 'stale', 'fast', 'no_auth', 'allow_busy'],
  since: '1.0.0',
  summary: 'Closes the connection after all pending replies.',
  barrier: true,
  runsInTransaction: true,
  inSubscribedMode: true,
  run(session) {
    session.reply.ok();
    session.end();
  },
};

export const reset: SessionCommand = {
  ...fastConnection,
  name: 'reset',
  arity: 1,
  flags: ['noscript', 'loading', 'stale', 'fast', 'no_auth', 'allow_busy'],
  since: '6.2.0',
  summary: 'Resets the connection to its initial state.',
  barrier: true,
  runsInTransaction: true,
  inSubscribedMode: true,
  run(session) {
    resetSession(session);
    session.reply.simple('RESET');
  },
};

/**
 * READONLY and READWRITE matter in mode `redirect`. After READONLY, a follower serves this
 * connection's reads itself instead of redirecting it to the leader. The reads are linearizable
 * unless `readonlyMaxAgeMs` allows older state.
 */
function readMode(name: 'readonly' | 'readwrite', summary: string): SessionCommand {
  return {
    ...fastConnection,
    name,
    group: 'cluster',
    arity: 1,
    flags: ['loading', 'stale', 'fast'],
    since: '3.0.0',
    summary,
    barrier: true,
    run(session) {
      session.attributes.readOnly = name === 'readonly';
      session.reply.ok();
    },
  };
}

export const readonly = readMode(
  'readonly',
  'Allows this connection to read from a follower without redirection.',
);
export const readwrite = readMode('readwrite', 'Undoes READONLY.');

/**
 * Cluster clients send it after -ASK. Kiwi never replies with -ASK, because slots do not migrate.
 */
export const asking: SessionCommand = {
  ...fastConnection,
  group: 'cluster',
  name: 'asking',
  arity: 1,
  flags: ['fast'],
  since: '3.0.0',
  summary: 'Has no effect, because Kiwi never answers ASK.',
  run: (session) => session.reply.ok(),
};
