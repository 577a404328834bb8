import { NameMap } from '@kiwi/datatypes';

/**
 * The commands that a selector allows: all or none, then exceptions in the order in which they
 * apply. Names are lower case: `get`, `config|set`, `@read`, `select|0`.
 *
 * Rules are stored as text, not as a set of commands, because the users in the log and in
 * checkpoints must not depend on the commands of a release.
 */
export class CommandRules {
  /** Whether commands are allowed that no rule mentions. */
  allowsOthers = false;
  /** By the name in the rule, in the order in which they apply. */
  readonly #exceptions = new NameMap<string>();
  /** The names with `|` that rules have had, by the command before it. */
  readonly #namesBelow = new NameMap<string[]>();

  constructor(exceptions: readonly string[] = []) {
    for (const rule of exceptions) this.add(rule);
  }

  /** Each begins with `+` or `-`. */
  get exceptions(): readonly string[] {
    return [...this.#exceptions.values()];
  }

  /** Whether everything is allowed without exception. */
  get isAll(): boolean {
    return this.allowsOthers && this.exceptions.every((rule) => rule.startsWith('+'));
  }

  copy(): CommandRules {
    const copy = new CommandRules(this.exceptions);
    copy.allowsOthers = this.allowsOthers;
    return copy;
  }

  /** `+@all` or `-@all`. */
  reset(allowsAll: boolean): void {
    this.allowsOthers = allowsAll;
    this.#exceptions.clear();
    this.#namesBelow.clear();
  }

  /** Adds a rule, which replaces earlier ones for the same command and its subcommands. */
  add(rule: string): void {
    const added = rule.toLowerCase();
    const name = added.slice(1);
    for (const replaced of [name, ...(this.#namesBelow.get(name) ?? [])]) {
      this.#exceptions.delete(replaced);
    }
    this.#namesBelow.delete(name);
    this.#exceptions.set(name, added);
    const bar = name.indexOf('|');
    if (bar === -1) return;
    const command = name.slice(0, bar);
    this.#namesBelow.getOrInsert(command, []).push(name);
  }

  describe(): string {
    return [this.allowsOthers ? '+@all' : '-@all', ...this.exceptions].join(' ');
  }
}
