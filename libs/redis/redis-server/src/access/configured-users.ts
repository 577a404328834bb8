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
import type { UsersView } from '@kiwi/state-machine';
import type { ServerSettings } from '../settings.ts';

/** The pause between two attempts to give the cluster the users. */
const retryMs = 50;
const retryMsMax = 1_000;

/** The users in the replicated state, as far as this node knows them. */
export interface ClusterUsers {
  readonly copy: UsersView;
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
  /** Resolves when the users of the cluster take over. */
  readonly settled: Promise<void>;
  readonly #options: ConfiguredUsersOptions;
  readonly #digest: string;
  /** Whether this node has not dealt with these users before. */
  readonly #isNew: boolean;
  readonly #replaces: boolean;
  /** The configured users, while they are in force instead of those of the cluster. */
  #pending: Users | null = null;
  /** The digest of the users that ACL LOAD is about to give the cluster. */
  #expected: string | null = null;
  #settle: () => void = () => undefined;
  #isRunning = false;

  constructor(options: ConfiguredUsersOptions) {
    this.#options = options;
    const users = usersOf(options.users);
    const recorded = readRecord(options.record);
    this.#digest = digestOf(users);
    this.#isNew = recorded !== this.#digest;
    this.#replaces = this.#isNew && recorded !== null;
    this.settled = new Promise((resolve) => (this.#settle = resolve));
    // An empty file never opens a cluster.
    if (users.list().length > 0) this.#pending = users;
    else if (this.#isNew) this.#record(this.#digest);
  }

  get inForce(): UsersView {
    return this.#pending ?? this.#options.cluster.copy;
  }

  /** Whether the cluster does not have the users in force yet. */
  get arePending(): boolean {
    return this.#pending !== null;
  }

  /** Offers the users to the cluster until it has decided. */
  async start(): Promise<void> {
    if (this.#isRunning) return;
    this.#isRunning = true;
    for (let ms = retryMs; this.#isRunning && this.#pending !== null; ms += retryMs) {
      const failure = await this.#options.cluster.adopt(this.#pending.list(), this.#replaces);
      if (failure === null) this.#takeClusterUsers();
      else await pause(this.#options.clock, Math.min(ms, retryMsMax));
    }
  }

  stop(): void {
    this.#isRunning = false;
  }

  /** The ACL file has these users. Once the cluster has them, the file counts as unchanged. */
  fileHas(users: readonly User[]): void {
    this.#expected = digestOf(usersOf(users));
    this.clusterChanged();
  }

  /** Call it whenever the users of the cluster have changed. */
  clusterChanged(): void {
    const { copy, areKnown } = this.#options.cluster;
    if (!areKnown) return;
    if (this.#pending !== null && !this.#replaces && copy.list().length > 0) {
      this.#takeClusterUsers();
    }
    if (this.#expected === null || this.#expected !== digestOf(copy)) return;
    this.#record(this.#expected);
    this.#expected = null;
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
    const { cluster, logger } = this.#options;
    if (digestOf(cluster.copy) === this.#digest) return logger.info('configured_users_applied');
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

function usersOf(list: readonly User[]): Users {
  const users = new Users();
  users.replaceWith(list.map((user) => user.store()));
  return users;
}

function digestOf(users: UsersView): string {
  return createHash('sha256').update(formatUserFile(users.all), 'latin1').digest('hex');
}

/** Null if the node has written no record yet. */
export function readRecord(record: UserFile | null): string | null {
  try {
    return record?.read().trim() ?? null;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return null;
    throw error;
  }
}

/** The ACL file of this node. Implemented where the server is assembled. */
export interface UserFile {
  /** @throws Error whose `message` explains the problem */
  read(): string;
  /** Makes the new text durable, or leaves the file unchanged. */
  write(text: string): void;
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
 * CONFIG REWRITE of Redis repeats `requirepass` in the line of `default`. In the cluster's user,
 * that password would stay valid after `requirepass` has changed.
 */
function withoutRequirepass(user: User, { requirepass }: UserSettings): User {
  const { passwords } = user.account;
  const isRepeated = requirepass !== '' && passwords.join() === hashPassword(requirepass);
  return user.name === 'default' && isRepeated ? user.changed(['nopass'], null) : user;
}
