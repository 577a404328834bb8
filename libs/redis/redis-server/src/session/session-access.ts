import { denialText, denialTextInTransaction } from '@kiwi/access-control';
import type { Denial, FeedPrefixOf, PrefixCall, User } from '@kiwi/access-control';
import { feedKeysOf } from '@kiwi/commands';
import { CheckedFeeds } from './checked-feeds.ts';
import type { CommandTraits } from './command-traits.ts';
import { FormerLogins } from './former-logins.ts';
import type { FormerLogin } from './former-logins.ts';
import type { Services } from './server-context.ts';
import type { SessionSubscriptions } from './session-subscriptions.ts';
import type { SessionWait } from './session-wait.ts';

interface CheckedClient {
  readonly context: Services<
    'access' | 'audit' | 'clock' | 'commands' | 'coordinator' | 'keyspace' | 'shards' | 'statistics'
  >;
  stamp: string;
  readonly destination: { stampChanged?(): void };
  readonly downstream: object | null;
  readonly reply: { readonly length: number };
  readonly address: string;
  readonly closed: boolean;
  readonly isEnding: boolean;
  readonly pending: number;
  readonly isMonitor: boolean;
  readonly isReplica: boolean;
  readonly isBlocked: boolean;
  readonly waitsForClient: boolean;
  readonly blocked: { readonly command: CommandTraits; readonly args: readonly string[] } | null;
  readonly parser: { authenticated: boolean };
  readonly subscriptions: SessionSubscriptions;
  readonly transactions: Readonly<{ db: number; isOpen: boolean; isRunning: boolean }>;
  readonly wait: Pick<SessionWait, 'endWith'>;
  describe(): string;
  end(): void;
  destroy(): void;
}

/** The user of a connection, and its permissions. */
export class SessionAccess {
  /** Whether no checks are needed. A field, because it is read for every command. */
  isFree = false;
  /** Increases whenever the user may have changed. */
  version = 0;
  /** Whether the node has caught up since the last command of `UserCheck` arrived. */
  hasCaughtUp = false;
  readonly #session: CheckedClient;
  #user: User;
  #hasLoggedIn = false;
  /** No password was asked for, by users that no quorum has confirmed since. */
  #isOpenUnconfirmed = false;
  /** The password of a login that no quorum has confirmed yet. */
  #unconfirmedPassword: string | null = null;
  /** Whether the user may no longer run the command that waits. */
  #isWaitDenied = false;
  #checkedFeeds: CheckedFeeds | null = null;
  /** It is null unless the connection has changed its user while it received data. */
  #formerLogins: FormerLogins | null = null;

  readonly feedPrefixOf: FeedPrefixOf = (key) =>
    (this.#checkedFeeds ??= new CheckedFeeds(this.#session)).prefixOf(key);

  constructor(session: CheckedClient) {
    this.#session = session;
    this.#user = session.context.access.defaultUser;
    this.#becomeDefault();
  }

  get user(): User {
    return this.#user;
  }

  /** Whether the client has logged in, or need not. */
  get isAuthenticated(): boolean {
    return this.#hasLoggedIn || this.#session.context.access.defaultUser.isOpen;
  }

  /** Whether the login rests on users that may be outdated. */
  get isProvisional(): boolean {
    return this.#isOpenUnconfirmed || this.#unconfirmedPassword !== null;
  }

  /** Whether the client is what all clients are in a cluster without ACLs. */
  get isPlainDefault(): boolean {
    const { name, isUnrestricted } = this.#user;
    return name === 'default' && isUnrestricted && this.#unconfirmedPassword === null;
  }

  /** Whether the log of this process has a revocation that the client's stamp lacks. */
  get isOutdated(): boolean {
    const { context, stamp } = this.#session;
    const { revocations } = context.coordinator.stateMachine;
    return revocations.refuses(stamp) && (context.shards === null || revocations.isReplicated);
  }

  /** Whether the client may get output without a command. Otherwise its connection ends. */
  mayListen(): boolean {
    if (!this.isOutdated) return true;
    this.#lockOut();
    return false;
  }

  /** Whether a wait was served after its user had lost the right to it. */
  withholdsReply(): boolean {
    const isDenied = this.#isWaitDenied || this.isOutdated;
    this.#isWaitDenied = false;
    return isDenied && this.#session.reply.length > 0;
  }

  /** Has a provisional login checked again, once the node has the present users. */
  confirmLogin(): void {
    const { catchUp } = this.#session.context.access;
    const logins = this.#formerLogins?.list() ?? [];
    if (this.isProvisional || logins.some((login) => login.unconfirmedPassword !== null))
      catchUp.confirm(this);
    else catchUp.forget(this);
  }

  /** Makes the client the user that a new connection has. */
  reset(): void {
    this.#leaveUser();
    this.#formerLogins?.reset();
    this.#becomeDefault();
    this.confirmLogin();
  }

  /** Takes the user as whom the client has logged in at another process. */
  actAs(user: User, stamp?: string): void {
    this.#user = user;
    this.#hasLoggedIn = true;
    this.#isOpenUnconfirmed = false;
    this.#update();
    if (stamp !== undefined) this.#session.stamp = stamp;
  }

  /** The node knows the present users from now on. A login that they would refuse ends. */
  caughtUp(): void {
    const password = this.#unconfirmedPassword;
    const { access } = this.#session.context;
    const logins = this.#formerLogins?.list() ?? [];
    if (this.#hasLoggedIn) logins.push({ user: this.#user, unconfirmedPassword: password });
    const isRefused = ({ user, unconfirmedPassword: given }: FormerLogin) =>
      given !== null && access.authenticate(user.name, given) === null;
    if (logins.some(isRefused)) return this.#session.destroy();
    this.#formerLogins?.confirm();
    this.#isOpenUnconfirmed = false;
    this.#unconfirmedPassword = null;
    if (this.#session.isEnding) return;
    this.#restamp();
    this.#session.destination.stampChanged?.();
  }

  /**
   * AUTH, or HELLO with AUTH. Returns whether name and password were correct.
   * @param command its name as the client wrote it
   * @param isConfirmed whether the node has caught up since the command arrived
   */
  logIn(name: string, password: string, command: string, isConfirmed: boolean): boolean {
    const { context, address } = this.#session;
    const user = context.access.authenticate(name, password);
    if (user === null) {
      context.statistics.authenticationFailures++;
      this.#log('auth', command, name);
      // People sometimes enter their password as the name, so the log file contains only names of
      // existing users.
      const isKnown = context.access.find(name) !== undefined;
      context.audit.authenticationFailed(address, isKnown ? name : null);
      return false;
    }
    if (user.name !== this.#user.name) this.#leaveUser();
    this.#user = user;
    this.#hasLoggedIn = true;
    this.#isOpenUnconfirmed = !isConfirmed && user.account.needsNoPassword;
    this.#unconfirmedPassword = isConfirmed ? null : password;
    this.#update();
    this.confirmLogin();
    this.#session.destination.stampChanged?.();
    return true;
  }

  /** Why the user may not make this call, as an error line. Null if it is allowed. */
  refusalOf(
    command: CommandTraits,
    args: readonly string[],
    feeds: FeedPrefixOf | 'later' = this.feedPrefixOf,
    isRecorded = true,
  ): string | null {
    const { check } = this.#session.context.access;
    const { db } = this.#session.transactions;
    const denial = check.denialOf(this.#user, command.info, args, db, feeds);
    if (denial === null) return check.optionDenialOf(this.#user, command.info, args, db);
    if (isRecorded) this.#denied(denial);
    return `NOPERM ${denialText(denial, this.#user, command.info)}`;
  }

  /** The same for a call that shows or deletes any key of database 0 with these prefixes. */
  refusalOfPrefixes(call: PrefixCall): string | null {
    const denial = this.#session.context.access.check.prefixDenialOf(this.#user, call);
    if (denial === null) return null;
    this.#denied(denial, this.#session.transactions.isRunning);
    return `NOPERM ${denialText(denial, this.#user, call.command)}`;
  }

  /** The same for a call that was allowed when it was queued in a transaction. */
  refusalInTransaction(
    { info }: CommandTraits,
    args: readonly string[],
    db: number,
  ): string | null {
    const { check } = this.#session.context.access;
    const denial = check.denialOf(this.#user, info, args, db, this.feedPrefixOf);
    if (denial === null) return check.optionDenialOf(this.#user, info, args, db);
    this.#denied(denial, true);
    return `NOPERM ${denialTextInTransaction(denial)}`;
  }

  /** A script of this connection called a command that its user may not run. */
  scriptDenied({ reason, object }: Denial): void {
    this.#count(reason);
    this.#log(reason, object, this.#user.name, 'lua');
  }

  /**
   * Call it after users have changed. The connection ends if its user was deleted or may no longer
   * receive what it listens to, and likewise for `FormerLogins`. A blocked command ends if the user
   * may no longer run it.
   */
  usersChanged(): void {
    const session = this.#session;
    const { access } = session.context;
    if (this.#formerLogins?.haveLostAccess((name) => access.find(name)) === true)
      return this.#lockOut();
    const before = this.#user;
    const after = access.find(before.name);
    const { revocations } = access.configured;
    // A provisional login is checked again anyway, and its node may be replaying old changes.
    const isSuccessor = !this.isProvisional && revocations.hasDeleted(session.stamp);
    if (after === undefined || isSuccessor) return this.#lockOut();
    const isConcerned = revocations.refuses(session.stamp);
    if (after === before) this.#restamp();
    else if (this.#hasLostOutput(before, after)) return this.#lockOut();
    else this.#become(after);
    if (isConcerned) session.destination.stampChanged?.();
  }

  #hasLostOutput(before: User, after: User): boolean {
    const { subscriptions, isMonitor, downstream, context } = this.#session;
    const allows = (user: User, ...call: string[]) => {
      const info = context.commands.table.resolve(call);
      return (
        info !== undefined && context.access.check.denialOf(user, info, call, 0, 'later') === null
      );
    };
    const hasLost = (...call: string[]) => allows(before, ...call) && !allows(after, ...call);
    if (isMonitor && hasLost('monitor')) return true;
    if (downstream !== null && (hasLost('sync') || hasLost('psync', '?', '-1'))) return true;
    return hasLostChannels(subscriptions, before, after);
  }

  #become(after: User): void {
    const session = this.#session;
    this.#user = after;
    if (this.#isOpenUnconfirmed) {
      this.#hasLoggedIn = after.isOpen;
      if (this.#listens && !after.isOpen) session.destroy();
    }
    this.#update();
    if (session.blocked === null || this.isFree) return;
    const { command, args } = session.blocked;
    // The entries that are being applied may serve the wait before its end is logged.
    this.#isWaitDenied =
      !this.isAuthenticated || this.refusalOf(command, args, 'later', false) !== null;
    session.context.clock.atEndOfTurn(() => this.#checkBlocked());
  }

  /**
   * The users of the cluster replace those of the configuration. A login ends if the cluster has
   * other passwords for its user, because the configuration may be outdated.
   */
  clusterUsersTookOver(): void {
    const { access } = this.#session.context;
    const users = this.#formerLogins?.list().map(({ user }) => user) ?? [];
    if (this.#hasLoggedIn) users.push(this.#user);
    const differs = ({ name, account }: User) =>
      JSON.stringify(access.find(name)?.account) !== JSON.stringify(account);
    if (users.some(differs)) this.#session.destroy();
    else this.usersChanged();
  }

  closed(): void {
    this.#checkedFeeds?.clear();
    this.#session.context.access.catchUp.forget(this);
  }

  /** Whether the connection goes on receiving data without another command. */
  get #listens(): boolean {
    const { subscriptions, isMonitor, isReplica } = this.#session;
    return subscriptions.isActive || isMonitor || isReplica;
  }

  #becomeDefault(): void {
    const { access } = this.#session.context;
    this.#user = access.defaultUser;
    this.#hasLoggedIn = this.#user.isOpen;
    this.#isOpenUnconfirmed =
      !access.catchUp.isDone || (this.#hasLoggedIn && !access.catchUp.isNeedless);
    this.#unconfirmedPassword = null;
    access.catchUp.begin();
    this.#update();
  }

  #leaveUser(): void {
    if (!this.#listens) return;
    // A provisional user has needed no password, so any will do unless that has changed.
    const unconfirmedPassword = this.#unconfirmedPassword ?? (this.#isOpenUnconfirmed ? '' : null);
    this.#formerLogins ??= new FormerLogins(this.#session);
    this.#formerLogins.add({ user: this.#user, unconfirmedPassword });
  }

  /** Earlier commands are answered first, but a blocked command or SYNC might never end. */
  #lockOut(): void {
    if (this.#session.waitsForClient || this.#session.downstream !== null) this.#session.destroy();
    else this.#session.end();
  }

  #checkBlocked(): void {
    const session = this.#session;
    if (session.blocked === null || session.closed) return;
    const { command, args } = session.blocked;
    // This process may not know the feed of a command that waits in another one.
    const { feeds } = session.context.keyspace;
    const isKnown = feedKeysOf(command.info, args).every((key) => feeds.prefixOf(key) !== null);
    if (!this.isAuthenticated) return session.destroy();
    const refusal = this.refusalOf(command, args, isKnown ? this.feedPrefixOf : 'later');
    if (refusal === null) return;
    session.wait.endWith((reply) => {
      const { failedCalls } = command.timing;
      this.#isWaitDenied = false;
      reply.error(refusal);
      // As in Redis, the call counts as rejected, and neither as made nor as failed.
      command.timing.failedCalls = failedCalls;
      command.rejectedCalls++;
      command.calls--;
    });
  }

  #update(): void {
    // With renamed commands, the scripts of every user are restricted.
    const { renamed } = this.#session.context.access;
    this.isFree = this.#hasLoggedIn && this.#user.isUnrestricted && renamed === null;
    // Clients that have not logged in may only send small requests.
    this.#session.parser.authenticated = this.#hasLoggedIn;
    this.version++;
    this.#restamp();
  }

  /** A provisional login whose password is gone keeps its stamp, so that its commands fail. */
  #restamp(): void {
    const session = this.#session;
    const { access } = session.context;
    const { name } = this.#user;
    const password = this.#unconfirmedPassword;
    if (password !== null && access.authenticate(name, password) === null) return;
    const isProvisional = this.isProvisional || !this.#hasLoggedIn;
    const stamp = access.configured.stampOf(name, isProvisional);
    if (stamp === session.stamp) return;
    session.stamp = stamp;
    this.version++;
  }

  #denied({ reason, object }: Denial, isInTransaction = false): void {
    this.#count(reason);
    const { isOpen } = this.#session.transactions;
    const context = isInTransaction || isOpen ? 'multi' : 'toplevel';
    this.#log(reason, object, this.#user.name, context);
  }

  #count(reason: Denial['reason']): void {
    this.#session.context.statistics.accessDenials[reason]++;
  }

  #log(
    reason: Denial['reason'] | 'auth',
    object: string,
    userName: string,
    context: 'toplevel' | 'multi' | 'lua' = 'toplevel',
  ): void {
    const session = this.#session;
    session.context.access.log.add({ reason, context, object, userName }, session.describe());
  }
}

/** Whether a connection is subscribed to a channel that its user may no longer access. */
function hasLostChannels(subscriptions: SessionSubscriptions, before: User, after: User): boolean {
  const allowed = after.selectors.map(({ channels }) => channels);
  const previous = before.selectors.map(({ channels }) => channels);
  const hasEach = previous.every(
    ({ isAll, patterns }) =>
      !isAll && [...patterns].every((pattern) => allowed.some((one) => one.patterns.has(pattern))),
  );
  if (hasEach || allowed.some(({ isAll }) => isAll)) return false;
  return subscriptions
    .channelNames()
    .some(({ name, isPattern }) => !allowed.some((channels) => channels.allows(name, isPattern)));
}
