import type { SessionCommand } from '../../session/session-command.ts';
import { notAMember } from '../../session/session-transactions.ts';
import type { Session } from '../../session/session.ts';
import { fastConnection } from '../definitions.ts';

export const auth: SessionCommand = {
  ...fastConnection,
  name: 'auth',
  syntax: '[username@6.0.0] password',
  history: [['6.0.0', 'Accepts a user name.']],
  arity: -2,
  flags: ['noscript', 'loading', 'stale', 'fast', 'no_auth', 'allow_busy'],
  since: '1.0.0',
  summary: 'Authenticates the connection.',
  complexity: 'O(N) for a user with N passwords.',
  barrier: true,
  run(session, args) {
    if (args.length > 3) return session.reply.error('ERR syntax error');
    const [, first = '', second] = args;
    const credentials =
      second === undefined ? { name: null, password: first } : { name: first, password: second };
    logIn(session, credentials, args[0] as string, () => session.reply.ok());
  },
};

// The words of Redis: clients compare them.
const wrongPassword = 'WRONGPASS invalid username-password pair or user is disabled.';
const loadingError = 'LOADING Redis is loading the dataset in memory';
const noPasswordNeeded =
  'ERR AUTH <password> called without any password configured for the default user. ' +
  'Are you sure your configuration is correct?';

export interface Credentials {
  /** It is null for AUTH with nothing but a password, which is that of `default`. */
  readonly name: string | null;
  readonly password: string;
}

/**
 * Logs a connection in and calls `onLoggedIn`, or answers with an error. Another node may have
 * acknowledged a change of the user, so this one has tried to catch up (`UserCheck`). If that has
 * failed, it accepts a password that it knows and checks it again later, but refuses none yet.
 * @param command its name as the client wrote it
 */
export function logIn(
  session: Session,
  credentials: Credentials,
  command: string,
  onLoggedIn: () => void,
): void {
  const { context, reply, transactions } = session;
  const { node, persistence, shards } = context;
  const { catchUp } = context.access;
  const name = credentials.name ?? 'default';
  const find = () => context.access.authenticate(name, credentials.password);
  const user = find();
  const finish = (isConfirmed: boolean) =>
    decide(session, credentials, command, onLoggedIn, isConfirmed);
  const isSure = catchUp.isNeedless || (session.access.hasCaughtUp && !transactions.isRunning);
  const isKnown = user !== null && (catchUp.isDone || !user.account.needsNoPassword);
  if (isSure || isKnown || (shards === null && !node.isMember) || transactions.isRunning) {
    finish(isSure);
  } else if (persistence.loading !== null) {
    if (user === null) reply.error(loadingError);
    else finish(false);
  } else {
    session.replyLater(
      catchUp.run().then((failure) => () => {
        if (failure !== null && find() === null) reply.error(failure);
        else finish(failure === null);
      }),
    );
  }
}

function decide(
  { context, access, reply }: Session,
  { name, password }: Credentials,
  command: string,
  onLoggedIn: () => void,
  isConfirmed: boolean,
): void {
  if (name === null && context.access.defaultUser.account.needsNoPassword) {
    reply.error(noPasswordNeeded);
  } else if (access.logIn(name ?? 'default', password, command, isConfirmed)) onLoggedIn();
  // A node that is joining has only its configured users, so the password may well be right.
  else if (context.shards === null && !context.node.isMember) reply.error(notAMember);
  else reply.error(wrongPassword);
}
