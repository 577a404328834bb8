import { ChannelPatterns, KeyPatterns } from './patterns.ts';
import { CommandRules } from './command-rules.ts';
import { Databases } from './databases.ts';
import { RuleError } from './rule-error.ts';

/** Checks the name in a rule such as `+get`. Throws a `RuleError` if it is unknown. */
export type CommandRuleCheck = (rule: string) => void;

/** Commands, keys, channels and databases that are allowed together. */
export class Selector {
  readonly keys: KeyPatterns;
  readonly channels: ChannelPatterns;
  readonly commands: CommandRules;
  databases: Databases;

  constructor(
    keys = new KeyPatterns(),
    channels = new ChannelPatterns(),
    commands = new CommandRules(),
    databases = Databases.all,
  ) {
    this.keys = keys;
    this.channels = channels;
    this.commands = commands;
    this.databases = databases;
  }

  /** Whether it allows everything. */
  get isAll(): boolean {
    return this.commands.isAll && this.channels.isAll && this.keys.isAll && this.databases.isAll;
  }

  copy(): Selector {
    return new Selector(
      this.keys.copy(),
      this.channels.copy(),
      this.commands.copy(),
      this.databases,
    );
  }

  /** @param check null if the names were checked before; see `CommandRules` */
  apply(rule: string, check: CommandRuleCheck | null): void {
    switch (rule.toLowerCase()) {
      case '':
        return;
      case 'allkeys':
      case '~*':
        return this.keys.allowAll();
      case 'resetkeys':
        return this.keys.reset();
      case 'allchannels':
      case '&*':
        return this.channels.allowAll();
      case 'resetchannels':
        return this.channels.reset();
      case 'allcommands':
      case '+@all':
        return this.commands.reset(true);
      case 'nocommands':
      case '-@all':
        return this.commands.reset(false);
    }
    switch (rule[0]) {
      case '~':
      case '%':
        return this.keys.add(rule);
      case '&':
        return this.channels.add(rule.slice(1));
      case '+':
      case '-':
        check?.(rule);
        return this.commands.add(rule);
    }
    const databases = Databases.ofRule(rule);
    if (databases === null) throw new RuleError('syntax');
    this.databases = databases;
  }

  /** Returns the rules in the format of an ACL file. */
  describe(): string {
    const { keys, channels, commands, databases } = this;
    const reset = channels.isAll ? [] : ['resetchannels'];
    const rules = [...keys.describe(), ...reset, ...channels.describe(), ...databases.rules()];
    return [...rules, commands.describe()].join(' ');
  }

  /** Rules that turn an empty selector into this one. */
  rules(): readonly string[] {
    const { keys, channels, commands, databases } = this;
    const base = commands.allowsOthers ? ['+@all'] : [];
    return [
      ...keys.rules(),
      ...channels.describe(),
      ...databases.rules(),
      ...base,
      ...commands.exceptions,
    ];
  }
}
