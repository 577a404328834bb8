import type { CommandTable } from '@kiwi/commands';
import { RuleError } from '../user/rule-error.ts';
import type { CommandRuleCheck } from '../user/selector.ts';

/** The categories of commands, in the order in which Redis lists them. */
export const categories = [
  'keyspace',
  'read',
  'write',
  'set',
  'sortedset',
  'list',
  'hash',
  'string',
  'bitmap',
  'hyperloglog',
  'geo',
  'stream',
  'pubsub',
  'admin',
  'fast',
  'slow',
  'blocking',
  'dangerous',
  'connection',
  'transaction',
  'scripting',
  'json',
  'bloom',
  'search',
] as const;

function isCategory(name: string): boolean {
  return (categories as readonly string[]).includes(name.toLowerCase());
}

/**
 * Checks the names in rules about commands.
 * @param isForeign whether Redis has a command or `@category` that this server lacks. Rules may
 *   name it, so that users of a Redis server can be moved here.
 */
export function commandRuleCheck(
  commands: CommandTable,
  isForeign: (fullName: string) => boolean,
): CommandRuleCheck {
  const isKnown = (name: string): boolean =>
    commands.find(name) !== undefined || isForeign(name.toLowerCase());

  return (rule) => {
    const name = rule.slice(1);
    if (name.startsWith('@')) {
      if (!isCategory(name.slice(1)) && !isForeign(name.toLowerCase()))
        throw new RuleError('unknown');
      return;
    }
    const bar = name.lastIndexOf('|');
    if (rule.startsWith('+') && bar >= 0) {
      const parent = name.slice(0, bar);
      if (!isKnown(parent)) throw new RuleError('unknown');
      if (parent.includes('|')) throw new RuleError('firstArgument');
      if (bar === name.length - 1) throw new RuleError('syntax');
      // If the command has no subcommands, the rule allows calls with this first argument.
      if (commands.find(parent)?.subcommands === undefined) return;
    }
    if (!isKnown(name)) throw new RuleError('unknown');
  };
}
