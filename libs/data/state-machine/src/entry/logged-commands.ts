import { checkArity, wrongArity } from '@kiwi/commands';
import type { CommandInfo, CommandTable, DataCommand } from '@kiwi/commands';
import { EntryFormatError } from './batch-header.ts';

/** Finds commands that only sessions write. */
export interface SystemCommands {
  resolve(args: readonly string[]): CommandInfo | undefined;
}

/** The commands that log entries may hold. */
export class LoggedCommands {
  readonly #table: CommandTable;
  readonly #system: readonly SystemCommands[];
  /** The last command that was found by its name alone. Clients often repeat a command. */
  #last: CommandInfo | undefined;
  #lastName = '';

  constructor(table: CommandTable, ...system: readonly SystemCommands[]) {
    this.#table = table;
    this.#system = system;
  }

  /** The command of these arguments that clients can send. Undefined if there is none. */
  clientCommandOf(args: readonly string[]): DataCommand | undefined {
    const command = this.#table.resolve(args);
    return command !== undefined && 'handler' in command ? (command as DataCommand) : undefined;
  }

  /** Whether the name alone determines the command, because it has no subcommands. */
  isNameEnough(name: string): boolean {
    if (name === this.#lastName) return true;
    const command = this.#table.find(name);
    if (command === undefined || command.subcommands !== undefined) return false;
    this.#last = command;
    this.#lastName = name;
    return true;
  }

  /**
   * The command of these arguments. Only the first two are looked at.
   * @throws EntryFormatError when this release does not know it
   */
  commandOf(args: readonly string[], argumentCount = args.length): DataCommand {
    const command =
      args[0] === this.#lastName
        ? this.#last
        : (this.#table.resolve(args) ?? this.#systemCommandOf(args));
    if (command === undefined || !('handler' in command)) {
      throw new EntryFormatError(
        `log entry holds the command '${args[0]}', which this release does not know`,
      );
    }
    const mayHaveExtra = command.extraWord !== undefined && argumentCount === command.arity + 1;
    if (!checkArity(command, argumentCount) && !mayHaveExtra) {
      throw new EntryFormatError(`log entry holds a malformed command: ${wrongArity(command)}`);
    }
    return command as DataCommand;
  }

  #systemCommandOf(args: readonly string[]): CommandInfo | undefined {
    for (const commands of this.#system) {
      const command = commands.resolve(args);
      if (command !== undefined) return command;
    }
    return undefined;
  }
}
