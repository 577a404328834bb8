import type { Configuration } from '@kiwi/cluster-config';
import { firstToAnswer } from './first-to-answer.ts';
import { namedNode } from './named-node.ts';
import type { NodeOptions } from './named-node.ts';
import { parseTarget } from './target.ts';
import type { Target } from './target.ts';

export interface NodeSources {
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Reads the configuration of a node from a file, if any, and the environment. */
  readonly loadConfiguration: (file: string | null) => Promise<Configuration>;
}

/** The node to ask. */
export async function findNode(
  options: NodeOptions,
  { env, loadConfiguration }: NodeSources,
): Promise<Target> {
  const named = namedNode(options, env);
  if ('address' in named) return parseTarget(named.address);
  // Loaded only when needed, because the status should come at once.
  const { configuredTargets } = await import('./configured-targets.ts');
  // A cluster is also found while the node of this machine is down.
  return firstToAnswer(await configuredTargets(await loadConfiguration(named.file)));
}
