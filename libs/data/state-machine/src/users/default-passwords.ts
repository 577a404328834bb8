import { User, Users } from '@kiwi/access-control';
import type { StoredUser } from '@kiwi/access-control';
import type { LoggedParameters, ParameterChange } from '../logged-parameters.ts';

/** CONFIG SET logs the hash of a password under this name, or an empty text for none. */
const setName = 'requirepass';
/** A node logs a `PasswordOffer` under this name. */
const offerName = 'requirepass:offer';
/** The logged parameters keep the `PasswordHistory` under this name. */
const historyName = 'requirepass:history';

/** That many beginnings of hashes fit into one parameter. */
const recentMax = 48;
const markOf = (hash: string): string => hash.slice(0, 16);

/** Tells whether the `requirepass` of a node is newer than the passwords of `default`. */
export interface PasswordHistory {
  /** The number of entries that `recent` has ever had. */
  readonly serial: number;
  /** The passwords that were revoked or set as `requirepass`, the newest first. */
  readonly recent: readonly string[];
  /** Whether the last `requirepass` was a password. It is null until the log has one. */
  readonly isRequired: boolean | null;
}

/** The `requirepass` with which a node has started. */
export interface PasswordOffer {
  readonly hash: string;
  /** If the operator has edited it: the serial that the node knew before. */
  readonly editedAfter: number | null;
  readonly isOfLeader: boolean;
}

export function passwordHistoryIn(list: readonly ParameterChange[]): PasswordHistory | null {
  const value = list.find(({ name }) => name === historyName)?.value ?? null;
  return value === null ? null : (JSON.parse(value) as PasswordHistory);
}

/** For a `parametersFrame`, from the ninth revision on. Null stands for no password. */
export function passwordChange(hash: string | null): ParameterChange {
  return { name: setName, value: hash ?? '' };
}

/** For a `parametersFrame`, from the ninth revision on. */
export function offerChange(offer: PasswordOffer): ParameterChange {
  return { name: offerName, value: JSON.stringify(offer) };
}

/** The rules by which an offer changes `default`. Null if the cluster knows better. */
export function rulesOfOffer(
  { hash, editedAfter, isOfLeader }: PasswordOffer,
  { account }: User,
  history: PasswordHistory | null,
): readonly string[] | null {
  const adding = [`#${hash}`];
  if (account.needsNoPassword) return adding;
  if (history === null) return isOfLeader || editedAfter !== null ? adding : null;
  // Another node has brought this password, or it was revoked, since this node last looked.
  const age = history.recent.indexOf(markOf(hash));
  if (age >= 0 && history.serial - age > (editedAfter ?? 0)) return null;
  if (editedAfter !== null) return ['resetpass', ...adding];
  return isOfLeader && history.isRequired === null ? adding : null;
}

/**
 * The user `default` after a file has replaced all users. A line without a password does not undo
 * `requirepass`, because files that go with that setting often say `nopass`.
 * @throws CommandError if its rules would become too long
 */
export function loadedDefault(
  stated: User | undefined,
  present: User,
  keepsPasswords: boolean,
): User {
  if (stated === undefined) return present;
  if (!keepsPasswords || stated.account.passwords.length > 0) return stated;
  const rules = present.account.passwords.map((hash) => `#${hash}`);
  const users = new Users();
  users.set(stated);
  return users.changed('default', rules, null);
}

/** Changes the passwords of `default` inside apply, from the ninth revision on. */
export class DefaultPasswords {
  readonly #users: Users;
  readonly #parameters: LoggedParameters;

  constructor(users: Users, parameters: LoggedParameters) {
    this.#users = users;
    this.#parameters = parameters;
  }

  /**
   * Returns false for a change of another parameter.
   * @throws CommandError if the rules of `default` would become too long
   */
  apply({ name, value }: ParameterChange): boolean {
    if (value === null) return false;
    if (name === setName) this.#require(value, value ? ['resetpass', `#${value}`] : ['nopass']);
    else if (name === offerName) this.#consider(JSON.parse(value) as PasswordOffer);
    else return false;
    return true;
  }

  /** Makes this user `default`. */
  set(user: User): void {
    this.#note(this.#revokedBy(user));
    this.#users.set(user);
  }

  /** Replaces all users by those of a file. */
  load(users: readonly StoredUser[]): void {
    const stated = users.find(({ name }) => name === 'default');
    const keepsPasswords = this.#history?.isRequired === true;
    const user = loadedDefault(stated && User.restore(stated), this.#users.default, keepsPasswords);
    const revoked = this.#revokedBy(user);
    if (revoked.length > 0) this.#note(revoked);
    this.#users.replaceWith([...users.filter((one) => one !== stated), user.store()]);
  }

  get #history(): PasswordHistory | null {
    return passwordHistoryIn(this.#parameters.list);
  }

  #consider(offer: PasswordOffer): void {
    const rules = rulesOfOffer(offer, this.#users.default, this.#history);
    if (rules !== null) this.#require(offer.hash, rules);
  }

  #require(hash: string, rules: readonly string[]): void {
    const user = this.#users.changed('default', rules, null);
    this.#note([...(hash === '' ? [] : [hash]), ...this.#revokedBy(user)], hash !== '');
    this.#users.set(user);
  }

  #revokedBy({ account }: User): readonly string[] {
    const kept = new Set(account.passwords);
    return this.#users.default.account.passwords.filter((hash) => !kept.has(hash));
  }

  #note(hashes: readonly string[], isRequired = this.#history?.isRequired ?? null): void {
    const { serial = 0, recent = [] } = this.#history ?? {};
    const history: PasswordHistory = {
      serial: serial + hashes.length,
      recent: [...hashes.map(markOf), ...recent].slice(0, recentMax),
      isRequired,
    };
    this.#parameters.change({ name: historyName, value: JSON.stringify(history) });
  }
}
