import type { World } from '../world.ts';

/**
 * A command in words. In the pattern, `A` is a node, `NODES` are several nodes, `N` is a number,
 * `MESSAGES` selects messages, and `TEXT` is anything. They are the arguments, in order.
 */
export interface Command {
  readonly pattern: string;
  readonly run: (world: World, args: readonly string[]) => void;
}

const list = '\\w+(?:, \\w+)*';

const placeholders: readonly (readonly [RegExp, string])[] = [
  [/\bMESSAGES\b/g, `((?:all )?${list} -> ${list}(?: [a-z- ]+)?)`],
  [/\bNODES\b/g, `(${list})`],
  [/\bTEXT\b/g, '(.+)'],
  [/\bA\b/g, '(\\w+)'],
  [/\bN\b/g, '(\\d+)'],
];

/** The regular expression for lines with this command. */
export function expressionOf({ pattern }: Command): RegExp {
  const source = placeholders.reduce((text, [word, group]) => text.replace(word, group), pattern);
  return new RegExp(`^${source}$`);
}
