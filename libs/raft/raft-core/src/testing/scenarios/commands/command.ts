import type { NodeId } from '../../../core/types.ts';
import type { ScenarioNode } from '../scenario-node.ts';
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

/** `a, b` */
export function listOf(text: string): readonly string[] {
  return text.split(/, */);
}

export function nodeOf(world: World, id: NodeId): ScenarioNode {
  const node = world.node(id);
  if (node === undefined) throw new Error(`there is no node ${id}`);
  return node;
}

/** A running node, which can answer requests. */
export function runningNodeOf(world: World, id: NodeId): ScenarioNode {
  const node = nodeOf(world, id);
  if (node.core === null) throw new Error(`${id} is down`);
  return node;
}

/** `a, b` or `all` */
export function nodesOf(world: World, text: string): readonly ScenarioNode[] {
  return text === 'all' ? world.nodes : listOf(text).map((id) => nodeOf(world, id));
}
