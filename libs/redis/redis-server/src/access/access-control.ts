import { AccessCheck, commandRuleCheck } from '@kiwi/access-control';
import type { CommandRuleCheck, User } from '@kiwi/access-control';
import { secretAdvice } from '@kiwi/cluster-config';
import type { CommandTable } from '@kiwi/commands';
import type { ProcessView } from '../environment/process-view.ts';
import { isForeignName } from '../refused-commands.ts';
import type { ServerSettings } from '../settings.ts';
import type { AccessLog } from './access-log.ts';
import type { CatchUp } from './catch-up.ts';
import type { ConfiguredUsers } from './configured-users.ts';
import type { UserFile } from './user-file.ts';
import { RenamedCommands } from './renamed-commands.ts';

export interface AccessControlOptions {
  readonly users: ConfiguredUsers;
  readonly commands: CommandTable;
  readonly settings: Pick<ServerSettings, 'protectedMode' | 'renamedCommands'>;
  readonly log: AccessLog;
  readonly catchUp: CatchUp;
  readonly userFile: UserFile | null;
  readonly process: ProcessView;
  readonly lacksSecret: boolean;
}

/** Decides who may use this node, and for what. All protocols use it. */
export class AccessControl {
  readonly log: AccessLog;
  readonly catchUp: CatchUp;
  /** It is null if there is no file. */
  readonly userFile: UserFile | null;
  readonly check: AccessCheck;
  readonly checkRule: CommandRuleCheck;
  readonly configured: ConfiguredUsers;
  /** It is null if all commands have their names. */
  readonly renamed: RenamedCommands | null;
  /** An error line if the node may set no password, or null. */
  readonly passwordRefusal: string | null;
  readonly #settings: AccessControlOptions['settings'];
  readonly #process: ProcessView;

  constructor(options: AccessControlOptions) {
    const { users, commands, settings, log, catchUp, userFile, process } = options;
    this.configured = users;
    this.#settings = settings;
    this.#process = process;
    this.passwordRefusal = options.lacksSecret ? secretNeeded : null;
    this.log = log;
    this.catchUp = catchUp;
    this.userFile = userFile;
    this.check = new AccessCheck(() => commands);
    this.checkRule = commandRuleCheck(commands, isForeignName);
    const { renamedCommands } = settings;
    this.renamed =
      renamedCommands.length === 0 ? null : new RenamedCommands(renamedCommands, commands);
  }

  /** The user of connections that have not logged in. */
  get defaultUser(): User {
    return this.configured.default;
  }

  /** Lists the users in the order of their names. */
  get users(): readonly User[] {
    return this.configured.inForce.all.map((user) =>
      user.name === 'default' ? this.defaultUser : user,
    );
  }

  find(name: string): User | undefined {
    return name === 'default' ? this.defaultUser : this.configured.inForce.find(name);
  }

  /**
   * The user with this name and password. Null if there is none, or if it is disabled. Both texts
   * are byte strings: `Buffer.from(text, 'utf8').toString('latin1')`.
   */
  authenticate(name: string, password: string): User | null {
    const user = this.find(name);
    return user?.accepts(password) === true ? user : null;
  }

  /**
   * Whether a client at this address is served at all. In protected mode, a node without a password
   * serves only its own machine.
   */
  admits(address: string | undefined): boolean {
    return (
      !this.#settings.protectedMode ||
      !this.defaultUser.isOpen ||
      isOwnMachine(address, this.#process)
    );
  }

  /** Whether a user may run all commands of the category `@admin`. */
  mayAdminister(user: User): boolean {
    return this.check.allowsCategory(user, 'admin');
  }
}

const secretNeeded = [
  'ERR A password would not protect this cluster.',
  ...secretAdvice.map((line) => line.trim()),
].join(' ');

const loopback = /^(?:(?:::ffff:)?127\.\d+\.\d+\.\d+|::1)$/i;

/** Whether a connection comes from this machine, by the address of its other side. */
export function isOwnMachine(address: string | undefined, process: ProcessView): boolean {
  if (address === undefined) return false;
  if (loopback.test(address)) return true;
  const plain = address.replace(/^::ffff:/i, '').replace(/%.*$/, '');
  return process.ownAddresses().includes(plain);
}

/** The answer to others while the node has no password. */
export const protectedModeText =
  'This node has no password, so it serves only clients on its own machine (protected mode). Do ' +
  'one of these: 1) Set a password: start the node with KIWI_REQUIREPASS=<password> in its ' +
  'environment (docker run -e KIWI_REQUIREPASS=<password> for a container), and use it in your ' +
  'clients. 2) Set one while the node runs, on its own machine (docker exec for a container): ' +
  'redis-cli CONFIG SET requirepass <password>. 3) If nobody else can reach this port, start the ' +
  'node with --protected-mode=no.';
