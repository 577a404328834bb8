import { createHash } from 'node:crypto';
import {
  formatUserFile,
  hashPassword,
  parseUserFile,
  parseUserLines,
  Users,
} from '@kiwi/access-control';
import type { CommandRuleCheck, ParsedUserFile, StoredUser, User } from '@kiwi/access-control';
import { ConfigError, pause } from '@kiwi/kernel';
import type { Logger, Timers } from '@kiwi/kernel';
import { loadedDefault, noStamp, stampOf } from '@kiwi/state-machine';
import type { RevocationsView, UsersView } from '@kiwi/state-machine';
import type { ServerSettings } from '../settings.ts';
import type { ConfiguredPassword } from './configured-password.ts';
import { readRecord } from './user-file.ts';
import type { UserFile } from './user-file.ts';

/** The pause between two attempts to give the cluster the users. */
const retryMs = 50;
const retryMsMax = 1_000;

/** The users in the replicated state, as far as this node knows them. */
export interface ClusterUsers {
  readonly copy: UsersView;
  /** They are as new as `copy`. */
  readonly revocations: RevocationsView;
  /** It is false while `copy` is a placeholder. */
  readonly areKnown: boolean;
  /**
   * Makes these the users of the cluster. Resolves with null when `copy` shows the outcome, or with
   * an error line.
   * @param replaces false: only if nobody has changed the users before
   */
  adopt(users: readonly StoredUser[], replaces: boolean): Promise<string | null>;
}

export interface ConfiguredUsersOptions {
  /** The users of the ACL file or of `server.users`. */
  readonly users: readonly User[];
  readonly cluster: ClusterUsers;
  /** The cluster decides about it after the users. */
  readonly password: Pick<
    ConfiguredPassword,
    'applyTo' | 'history' | 'isPending' | 'settled' | 'start' | 'stop'
  >;
  /** Keeps the digest of the configured users that this node has dealt with last. */
  readonly record: UserFile | null;
  readonly logger: Logger;
  readonly clock: Timers;
  /** It is called when the users of the cluster take over. */
  readonly onSettled: () => void;
}

/**
 * The users in force on this node. The users of its configuration count from its start, until the
 * cluster has them. They become those of a cluster that has no users, and replace its users if the
 * configuration has changed since the last start. An unchanged configuration must not undo ACL
 * SETUSER, and neither must that of a new node.
 */
export class ConfiguredUsers {
  readonly #settled: Promise<void>;
  readonly #options: ConfiguredUsersOptions;
  readonly #digest: string;
  /** Whether this node has not dealt with these users before. */
  readonly #isNew: boolean;
  readonly #replaces: boolean;
  /** The configured users, while they are in force instead of those of the cluster. */
  #pending: Users | null = null;
  /** The user `default` that the pending users leave, and what it was derived from. */
  #pendingDefault: { readonly user: User; readonly from: User; readonly keeps: boolean } | null =
    null;
  /** The users that ACL LOAD is about to give the cluster. */
  #expected: readonly User[] | null = null;
  #settle: () => void = () => undefined;
  #isRunning = false;

  constructor(options: ConfiguredUsersOptions) {
    this.#options = options;
    const users = usersOf(options.users);
    const recorded = readRecord(options.record);
    this.#digest = digestOf(users);
    this.#isNew = recorded !== this.#digest;
    this.#replaces = this.#isNew && recorded !== null;
    this.#settled = new Promise((resolve) => (this.#settle = resolve));
    // An empty file never opens a cluster.
    if (users.list().length > 0) this.#pending = users;
    else if (this.#isNew) this.#record(this.#digest);
  }

  get inForce(): UsersView {
    return this.#pending ?? this.#options.cluster.copy;
  }

  /** The stamp of a user in force; see `Revocations`. */
  stampOf(name: string, isProvisional: boolean): string {
    // Configured users are about to replace those of the log, so its revocations are older.
    if (this.#pending !== null) return noStamp;
    return stampOf(name, this.revocations.version, isProvisional);
  }

  get revocations(): RevocationsView {
    return this.#options.cluster.revocations;
  }

  /** The user `default` that is in force. */
  get default(): User {
    const { cluster, password, users } = this.#options;
    const from = cluster.copy.default;
    if (this.#pending === null) return password.applyTo(from);
    const keeps = password.history?.isRequired === true;
    if (this.#pendingDefault?.from !== from || this.#pendingDefault.keeps !== keeps) {
      this.#pendingDefault = { user: loadedDefault(defaultIn(users), from, keeps), from, keeps };
    }
    return password.applyTo(this.#pendingDefault.user);
  }

  /** Whether the cluster does not have the users or the password in force yet. */
  get arePending(): boolean {
    return this.#pending !== null || this.#options.password.isPending;
  }

  /** Resolves when the cluster has decided about what is pending now. */
  get settled(): Promise<void> {
    return this.#pending === null ? this.#options.password.settled : this.#settled;
  }

  /** Offers the users and then the password to the cluster until it has decided. */
  async start(): Promise<void> {
    if (this.#isRunning) return;
    this.#isRunning = true;
    const { cluster, clock, password, users } = this.#options;
    for (let ms = retryMs; this.#isRunning && this.#pending !== null; ms += retryMs) {
      const stored = users.map((user) => user.store());
      const failure = await cluster.adopt(stored, this.#replaces);
      if (failure === null) this.#takeClusterUsers();
      else await pause(clock, Math.min(ms, retryMsMax));
    }
    if (this.#isRunning) await password.start();
  }

  stop(): void {
    this.#isRunning = false;
    this.#options.password.stop();
  }

  /** The ACL file has these users. Once the cluster has them, the file counts as unchanged. */
  fileHas(users: readonly User[]): void {
    this.#expected = users;
    this.clusterChanged();
  }

  /** Call it whenever the users of the cluster have changed. */
  clusterChanged(): void {
    const { copy, areKnown } = this.#options.cluster;
    if (!areKnown) return;
    if (this.#pending !== null && !this.#replaces && copy.list().length > 0) {
      this.#takeClusterUsers();
    }
    if (this.#expected === null || !this.#clusterHas(this.#expected)) return;
    this.#record(digestOf(usersOf(this.#expected)));
    this.#expected = null;
  }

  /** Whether loading these users would change nothing. */
  #clusterHas(list: readonly User[]): boolean {
    const { cluster, password } = this.#options;
    const users = usersOf(list);
    const keepsPasswords = password.history?.isRequired === true;
    users.set(loadedDefault(defaultIn(list), cluster.copy.default, keepsPasswords));
    return digestOf(users) === digestOf(cluster.copy);
  }

  #takeClusterUsers(): void {
    if (this.#pending === null) return;
    this.#pending = null;
    if (this.#isNew) {
      this.#report();
      this.#record(this.#digest);
    }
    this.#options.onSettled();
    this.#settle();
  }

  #report(): void {
    const { users, logger } = this.#options;
    if (this.#clusterHas(users)) return logger.info('configured_users_applied');
    logger.warn(
      'The cluster has other users than the configuration of this node, and keeps them. ACL LOAD ' +
        'replaces them with those of server.acl_file, and ACL SAVE writes them into that file.',
    );
  }

  #record(digest: string): void {
    try {
      this.#options.record?.write(`${digest}\n`);
    } catch (error) {
      this.#options.logger.error('configured_users_not_recorded', { error });
    }
  }
}

function defaultIn(list: readonly User[]): User | undefined {
  return list.find(({ name }) => name === 'default');
}

function usersOf(list: readonly User[]): Users {
  const users = new Users();
  users.replaceWith(list.map((user) => user.store()));
  return users;
}

function digestOf(users: UsersView): string {
  return createHash('sha256').update(formatUserFile(users.all), 'latin1').digest('hex');
}

type UserSettings = Pick<ServerSettings, 'aclFile' | 'users' | 'aclPubsubDefault' | 'requirepass'>;

/** The users of the ACL file. A file that cannot be read is one of the faults. */
export function readUserFile(
  file: UserFile,
  { aclFile, aclPubsubDefault }: UserSettings,
  check: CommandRuleCheck,
): ParsedUserFile {
  let text: string;
  try {
    text = file.read();
  } catch (error) {
    const { message } = error as Error;
    return { users: [], faults: [`Error loading ACLs, opening file '${aclFile}': ${message}`] };
  }
  return parseUserFile(text, aclFile, check, aclPubsubDefault === 'allchannels');
}

/**
 * The users with which a node starts.
 * @throws ConfigError `KIWI_USERS_INVALID`, because the node would admit others than was meant
 */
export function readConfiguredUsers(
  file: UserFile | null,
  settings: UserSettings,
  check: CommandRuleCheck,
): readonly User[] {
  const lines = settings.users.map((words) => ['user', ...words]);
  const { users, faults } =
    file === null
      ? parseUserLines(lines, 'server.users', check, settings.aclPubsubDefault === 'allchannels')
      : readUserFile(file, settings, check);
  if (faults.length > 0) {
    const advice = file === null ? [] : ['Correct server.acl_file. An empty file names no users.'];
    const text = ['The configured users cannot be used:', ...faults, ...advice].join('\n  ');
    throw new ConfigError('KIWI_USERS_INVALID', text);
  }
  return file === null ? users.map((user) => withoutRequirepass(user, settings)) : users;
}

/**
 * CONFIG REWRITE of Redis repeats `requirepass` in the line of `default`. That copy must not count
 * as an edit of the users when the password changes, nor outlive it under the rules of 1.4.
 */
function withoutRequirepass(user: User, { requirepass }: UserSettings): User {
  const { passwords } = user.account;
  const isRepeated = requirepass !== '' && passwords.join() === hashPassword(requirepass);
  return user.name === 'default' && isRepeated ? user.changed(['nopass'], null) : user;
}
