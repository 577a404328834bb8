import { User } from '@kiwi/access-control';
import { CommandTable } from '@kiwi/commands';
import { ConfigError } from '@kiwi/kernel';
import { isForeignName } from '../refused-commands.ts';

const noCommands = new CommandTable([]);

/**
 * The commands that the clients of this node know by another name, or not at all. The log and other
 * shards always get the real name.
 */
export class RenamedCommands {
  /** The real name for each changed one, in lower case. Null if a name is gone. */
  readonly #realNames = new Map<string, string | null>();
  /** The rules that deny the renamed commands. */
  readonly #denials: string[] = [];
  readonly #scriptUsers = new WeakMap<User, User>();

  /**
   * @param renames the present and the new name, which is empty for none; applied in order
   * @throws ConfigError `KIWI_CONFIG_INVALID`
   */
  constructor(renames: readonly (readonly [string, string])[], commands: CommandTable) {
    const commandAt = (name: string): string | null => {
      if (this.#realNames.has(name)) return this.#realNames.get(name) ?? null;
      return commands.find(name) !== undefined || isForeignName(name) ? name : null;
    };
    for (const names of renames) {
      const from = names[0].toLowerCase();
      const to = names[1].toLowerCase();
      const real = commandAt(from);
      if (real === null) throw invalid(`there is no command ${from}`);
      this.#realNames.set(from, null);
      if (commandAt(to) !== null) throw invalid(`the new name of ${from} is taken`);
      if (to !== '') this.#realNames.set(to, real);
      this.#denials.push(`-${real}`);
    }
  }

  /** Whether a command has no name any more. */
  isDisabled(name: string): boolean {
    return this.#realNames.get(name) === null && ![...this.#realNames.values()].includes(name);
  }

  /** A call with the real name of its command, or the error line for a name that is gone. */
  resolve(args: string[]): string[] | string {
    const real = this.#realNames.get((args[0] as string).toLowerCase());
    if (real === undefined) return args;
    return real === null ? noCommands.unknownCommand(args) : [real, ...args.slice(1)];
  }

  /**
   * A user without these commands. Every member runs a script, whatever its own settings are, so
   * the log must say what the script may not call.
   */
  forScripts(user: User): User {
    const known = this.#scriptUsers.get(user);
    if (known !== undefined) return known;
    const { name, rules, selectors } = user.store();
    const limited = User.restore({
      name,
      rules: [...rules, ...this.#denials],
      selectors: selectors.map((own) => [...own, ...this.#denials]),
    });
    this.#scriptUsers.set(user, limited);
    return limited;
  }
}

function invalid(problem: string): ConfigError {
  return new ConfigError('KIWI_CONFIG_INVALID', `server.renamed_commands: ${problem}`);
}
