import type { CommandInfo, CommandTable } from '@kiwi/commands';
import type { CommandRules } from '../user/command-rules.ts';

/** Applies the rules about commands to the commands of this release. */
export class CommandPermissions {
  readonly #allowsOthers: boolean;
  /** Maps the full name of each command that a rule mentions to whether it is allowed. */
  readonly #allowed = new Map<string, boolean>();
  /** Commands that are allowed only with certain first arguments (`select|0`), by name. */
  readonly #firstArguments = new Map<string, Set<string>>();

  constructor(rules: CommandRules, commands: CommandTable) {
    this.#allowsOthers = rules.allowsOthers;
    for (const rule of rules.exceptions) {
      const isAllowed = rule.startsWith('+');
      const name = rule.slice(1);
      if (name.startsWith('@')) this.#setCategory(commands, name.slice(1), isAllowed);
      else this.#setNamed(commands, name, isAllowed);
    }
  }

  /** Whether a call is allowed. Commands for logging in always are. */
  allows(command: CommandInfo, args: readonly string[]): boolean {
    const { name, flags } = command;
    if (this.#allowed.get(name) ?? this.#allowsOthers) return true;
    const first = this.#firstArguments.get(name);
    if (first?.has((args[1] ?? '').toLowerCase()) === true && args.length > 1) return true;
    return flags.includes('no_auth');
  }

  #setNamed(commands: CommandTable, name: string, isAllowed: boolean): void {
    const command = commands.find(name);
    if (command !== undefined) {
      this.#set(command, isAllowed);
      return;
    }
    const [parent = '', argument] = name.split('|');
    if (argument === undefined || commands.find(parent)?.subcommands !== undefined) return;
    this.#firstArguments.getOrInsert(parent, new Set()).add(argument);
  }

  #setCategory(commands: CommandTable, category: string, isAllowed: boolean): void {
    for (const command of commands.list) {
      if (command.categories.includes(category)) this.#set(command, isAllowed);
      for (const sub of command.subcommands ?? []) {
        if (sub.categories.includes(category)) this.#set(sub, isAllowed);
      }
    }
  }

  /** A command includes its subcommands. */
  #set({ name, subcommands = [] }: CommandInfo, isAllowed: boolean): void {
    this.#allowed.set(name, isAllowed);
    this.#firstArguments.delete(name);
    for (const sub of subcommands) this.#allowed.set(sub.name, isAllowed);
  }
}
