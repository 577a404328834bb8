import type { CommandInfo } from './command-info.ts';

/** Redis truncates quoted client input to this length. */
export const quotedMax = 128;

/** All commands of a server by name. Names are case-insensitive. */
export class CommandTable {
  /** The commands in the order given, without subcommands. */
  readonly list: readonly CommandInfo[];
  /**
   * Contains the lower-case and the upper-case spelling of each name, which clients usually send,
   * so that most look-ups need no case conversion.
   */
  readonly #byName = new Map<string, CommandInfo>();
  /** Subcommands by their lower-case name `container|sub`. */
  readonly #byFullName = new Map<string, CommandInfo>();

  /** Throws an Error for duplicate names. */
  constructor(commands: readonly CommandInfo[]) {
    this.list = [...commands];
    for (const command of commands) {
      if (this.#byName.has(command.name)) throw new Error(`command ${command.name} occurs twice`);
      this.#byName.set(command.name, command);
      this.#byName.set(command.name.toUpperCase(), command);
      for (const sub of command.subcommands ?? []) this.#byFullName.set(sub.name, sub);
    }
  }

  /** The command or container with this name. A subcommand needs its full name `container|sub`. */
  find(name: string): CommandInfo | undefined {
    return this.#byName.get(name) ?? this.#findFolded(name.toLowerCase());
  }

  /** The command that these arguments call. For a container, this is the subcommand. */
  resolve(args: readonly string[]): CommandInfo | undefined {
    const command = this.find(args[0] ?? '');
    if (command?.subcommands === undefined || args.length < 2) return command;
    return this.#byFullName.get(`${command.name}|${(args[1] as string).toLowerCase()}`);
  }

  /** The error line when `resolve` finds no command, in the words of Redis 7.0. */
  unknownCommand(args: readonly string[]): string {
    const name = args[0] ?? '';
    if (this.#byName.has(name.toLowerCase())) return unknownSubcommand(name, args[1] ?? '');
    let quoted = '';
    for (let i = 1; i < args.length && quoted.length < quotedMax; i++) {
      quoted += `'${cString(args[i] as string, quotedMax - quoted.length)}' `;
    }
    return `ERR unknown command '${cString(name, quotedMax)}', with args beginning with: ${quoted}`;
  }

  #findFolded(name: string): CommandInfo | undefined {
    return this.#byName.get(name) ?? this.#byFullName.get(name);
  }
}

/** Whether a call may have this number of arguments, including the name. */
export function checkArity(command: CommandInfo, argumentCount: number): boolean {
  return fitsArity(command.arity, argumentCount);
}

/** Works like {@link checkArity}, but also accepts the `extraWord` of the command. */
export function fitsCall(command: CommandInfo, args: readonly string[]): boolean {
  return checkArity(command, args.length) || hasExtraWord(command, args);
}

export function hasExtraWord({ arity, extraWord }: CommandInfo, args: readonly string[]): boolean {
  if (extraWord === undefined || args.length !== arity + 1) return false;
  return args[arity]?.toUpperCase() === extraWord;
}

export function fitsArity(arity: number, argumentCount: number): boolean {
  return arity >= 0 ? argumentCount === arity : argumentCount >= -arity;
}

/** The error line for a call with too few or too many arguments. */
export function wrongArity(command: CommandInfo): string {
  return `ERR wrong number of arguments for '${command.name}' command`;
}

function unknownSubcommand(container: string, sub: string): string {
  return `ERR unknown subcommand '${cString(sub, quotedMax)}'. Try ${container.toUpperCase()} HELP.`;
}

/** The part of a text that C prints with a length limit. It ends at a NUL byte. */
export function cString(text: string, charactersMax: number): string {
  const nul = text.indexOf('\0');
  return text.slice(0, nul === -1 ? charactersMax : Math.min(nul, charactersMax));
}
