import { CommandTable } from '@kiwi/commands';
import type { CommandInfo } from '@kiwi/commands';
import type { Argument } from '@kiwi/commands/testing';
import { parseSyntax } from '@kiwi/commands/testing';
import { followedRelease, isAmong, isKnownTo } from '@kiwi/redis-recording';
import { groupsWithoutServer, incomparableCommands } from '../differences.ts';
import { matchSyntax } from './match-syntax.ts';

/** HELP subcommands are excluded, because their text is our own. */
const isHelp = ({ name }: CommandInfo): boolean => name.endsWith('|help');

function isComparable(name: string): boolean {
  const [container = ''] = name.split('|');
  return incomparableCommands[container] === undefined && incomparableCommands[name] === undefined;
}

/**
 * Records which commands and options have been called. An option counts only in a call that
 * succeeded.
 */
export class OptionCoverage {
  readonly #release: string;
  readonly #table: CommandTable;
  readonly #commands: readonly CommandInfo[];
  readonly #syntaxes = new Map<CommandInfo, readonly Argument[]>();
  readonly #called = new Set<CommandInfo>();
  readonly #used = new Set<Argument>();

  /** Considers only commands and options that came up to this release and can be compared. */
  constructor(commands: readonly CommandInfo[], release = followedRelease) {
    this.#release = release;
    this.#table = new CommandTable(commands);
    this.#commands = commands
      .flatMap((command) => command.subcommands ?? [command])
      .filter((command) => isKnownTo(release, command) && !isHelp(command))
      .filter(({ group }) => !(group in groupsWithoutServer))
      .filter(({ name }) => !name.startsWith('raft.') && isComparable(name));
    for (const command of this.#commands) {
      this.#syntaxes.set(command, parseSyntax(command.syntax ?? ''));
    }
  }

  /** The number of different commands called. Each subcommand counts separately. */
  get commandCount(): number {
    return this.#called.size;
  }

  /** Records a call to which Redis did not reply with an error. */
  record(args: readonly string[]): void {
    const command = this.#table.resolve(args);
    const syntax = command && this.#syntaxes.get(command);
    if (command === undefined || syntax === undefined) return;
    this.#called.add(command);
    const words = args.slice(command.name.includes('|') ? 2 : 1);
    for (const argument of matchSyntax(syntax, words) ?? []) this.#used.add(argument);
  }

  /** The names of the commands that were never called. */
  unreachedCommands(): readonly string[] {
    return this.#commands.filter((command) => !this.#called.has(command)).map(({ name }) => name);
  }

  /**
   * The options that were never used, of commands that were called: `set EXAT unix-time-seconds`.
   */
  unusedOptions(): readonly string[] {
    return [...this.#syntaxes]
      .filter(([command]) => this.#called.has(command))
      .flatMap(([{ name }, syntax]) =>
        [...this.#unused(syntax)].map((argument) => `${name} ${labelOf(argument)}`),
      )
      .filter((option) => incomparableCommands[option] === undefined);
  }

  *#unused(syntax: readonly Argument[]): Generator<Argument> {
    for (const argument of syntax) {
      if (!isAmong(this.#release, argument)) continue;
      if (!this.#used.has(argument)) yield argument;
      // Arguments inside an unused option are not listed separately.
      else if (argument.arguments !== undefined) yield* this.#unused(argument.arguments);
    }
  }
}

function labelOf({ name, token, type }: Argument): string {
  if (type === 'pure-token') return String(token);
  return token === undefined ? name : `${token} ${name}`;
}
