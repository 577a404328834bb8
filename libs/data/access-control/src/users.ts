import { CommandError } from '@kiwi/commands';
import { NameMap } from '@kiwi/datatypes';
import { hook } from '@kiwi/kernel';
import { RuleError } from './user/rule-error.ts';
import type { CommandRuleCheck } from './user/selector.ts';
import { User } from './user/user.ts';
import type { StoredUser } from './user/user.ts';
import { hasSpaces, OpenSelectorError } from './user/words.ts';

/** More than any cluster needs. */
export const usersMax = 10_000;

/** Initial rules of the user `default`: everything is allowed, without a password. */
const openRules = ['on', 'nopass', 'allkeys', 'allchannels', '+@all'];

/**
 * The users of a cluster, by name. They are replicated state: changes take effect at a position in
 * the log, so all nodes have the same users at that position.
 */
export class Users {
  #users = new NameMap<User>();
  #memoryBytes = 0;
  /** Called after each change. */
  readonly onChanged = hook();
  /** Called before that, for each user that the change replaces or deletes. */
  readonly onReplaced = hook<User, User | undefined>();

  constructor() {
    this.#addDefault();
  }

  get default(): User {
    return this.#users.get('default') as User;
  }

  /** Estimated memory of all users. */
  get memoryBytes(): number {
    return this.#memoryBytes;
  }

  /** The memory that `set` of this user would add. Negative if it would free some. */
  growthBy(user: User): number {
    return bytesOf(user) - bytesOf(this.#users.get(user.name));
  }

  /** Returns the users sorted by name. */
  get all(): readonly User[] {
    return [...this.#users.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
  }

  find(name: string): User | undefined {
    return this.#users.get(name);
  }

  /**
   * Returns the user that ACL SETUSER would create, without changing anything.
   * @param check null if the names of commands were checked before
   * @throws CommandError in Redis's words
   */
  changed(name: string, rules: readonly string[], check: CommandRuleCheck | null): User {
    if (hasSpaces(name)) {
      throw new CommandError("ERR Usernames can't contain spaces or null characters");
    }
    const present = this.#users.get(name);
    if (present === undefined && this.#users.size >= usersMax) {
      throw new CommandError(`ERR a cluster may have ${usersMax} users at most`);
    }
    let last = '';
    try {
      return (present ?? new User(name)).changed(rules, check, (rule) => (last = rule));
    } catch (error) {
      if (error instanceof OpenSelectorError) {
        throw new CommandError(
          `ERR Unmatched parenthesis in acl selector starting at '${error.rule}'.`,
        );
      }
      if (!(error instanceof RuleError)) throw error;
      throw new CommandError(`ERR Error in ACL SETUSER modifier '${last}': ${error.message}`);
    }
  }

  set(user: User): void {
    this.#memoryBytes += this.growthBy(user);
    const before = this.#users.get(user.name);
    this.#users.set(user.name, user);
    if (before !== undefined) this.onReplaced.emit(before, user);
    this.onChanged.emit();
  }

  /** Returns the number of deleted users. */
  delete(names: readonly string[]): number {
    if (names.includes('default')) {
      throw new CommandError("ERR The 'default' user cannot be removed");
    }
    const deleted = names.filter((name) => {
      const before = this.#users.get(name);
      this.#memoryBytes -= bytesOf(before);
      if (before !== undefined) this.onReplaced.emit(before, undefined);
      return this.#users.delete(name);
    }).length;
    if (deleted > 0) this.onChanged.emit();
    return deleted;
  }

  /** All users, for a checkpoint. Empty while `default` is the only user and unchanged. */
  list(): readonly StoredUser[] {
    const stored = this.all.map((user) => user.store());
    const isUntouched = stored.length === 1 && this.default.describe() === openDefault.describe();
    return isUntouched ? [] : stored;
  }

  /** Replaces all users. */
  replaceWith(users: readonly StoredUser[]): void {
    const former = this.all;
    this.#users = new NameMap(users.map((user) => [user.name, User.restore(user)]));
    this.#addDefault();
    for (const before of former) this.onReplaced.emit(before, this.#users.get(before.name));
    this.onChanged.emit();
  }

  #addDefault(): void {
    if (!this.#users.has('default')) this.#users.set('default', openDefault);
    this.#memoryBytes = this.#users.values().reduce((sum, user) => sum + bytesOf(user), 0);
  }
}

/** A selector consists of several maps, and each rule is a string and an entry in one of them. */
function bytesOf(user: User | undefined): number {
  if (user === undefined) return 0;
  const text = user.describe();
  return text.length + 88 * text.split(' ').length + 1024 * user.selectors.length;
}

const openDefault = new User('default').changed(openRules, null);
