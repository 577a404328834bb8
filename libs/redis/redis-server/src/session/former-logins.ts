import type { User } from '@kiwi/access-control';
import type { SessionSubscriptions } from './session-subscriptions.ts';

/** A login that AUTH or HELLO has replaced with that of another user. */
export interface FormerLogin {
  /** The user as it was then. */
  readonly user: User;
  /** The password of a login that no quorum has confirmed yet, or null. */
  unconfirmedPassword: string | null;
}

interface Listener {
  readonly isMonitor: boolean;
  readonly isReplica: boolean;
  readonly subscriptions: SessionSubscriptions;
}

/**
 * Subscriptions, MONITOR and a replica's stream outlast a change of user, and bring data without
 * another command. So they still depend on the login that has begun them.
 */
export class FormerLogins {
  readonly #session: Listener;
  #ofMonitor: FormerLogin | null = null;
  #ofReplica: FormerLogin | null = null;

  constructor(session: Listener) {
    this.#session = session;
  }

  /** Assigns to a login everything that has begun since the one before it. */
  add(login: FormerLogin): void {
    const { isMonitor, isReplica, subscriptions } = this.#session;
    if (isMonitor) this.#ofMonitor ??= login;
    if (isReplica) this.#ofReplica ??= login;
    subscriptions.assignTo(login);
  }

  /** RESET has ended everything but a replica's stream. */
  reset(): void {
    this.#ofMonitor = null;
  }

  /** A quorum has confirmed their passwords. */
  confirm(): void {
    for (const login of this.list()) login.unconfirmedPassword = null;
  }

  /** The logins on which anything still depends. */
  list(): FormerLogin[] {
    const ofSubscriptions = this.#session.subscriptions.channelNames().map(({ login }) => login);
    const logins = new Set([this.#ofMonitor, this.#ofReplica, ...ofSubscriptions]);
    return [...logins].filter((login) => login !== null);
  }

  /** Whether one of their users is deleted, or may no longer access one of its subscriptions. */
  haveLostAccess(find: (name: string) => User | undefined): boolean {
    if (this.list().some(({ user }) => find(user.name) === undefined)) return true;
    return this.#session.subscriptions.channelNames().some(({ name, isPattern, login }) => {
      const user = login && find(login.user.name);
      return user?.selectors.some(({ channels }) => channels.allows(name, isPattern)) === false;
    });
  }
}
