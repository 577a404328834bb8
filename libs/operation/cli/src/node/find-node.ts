import type { CliEnvironment } from '../cli-environment.ts';
import { firstToAnswer } from './admin-client.ts';
import { namedNode } from './named-node.ts';
import type { NodeOptions } from './named-node.ts';
import { kiwiPassword } from './password.ts';
import { parseTarget } from './target.ts';
import type { Target } from './target.ts';

/** Finds the HTTP API of the node that a command line names. */
export async function findNode(options: NodeOptions, environment: CliEnvironment): Promise<Target> {
  const named = namedNode(options, environment.env);
  const withLogin = (target: Target): Target => ({
    ...target,
    password: target.password ?? environment.env[kiwiPassword] ?? null,
  });
  if ('address' in named) return withLogin(parseTarget(named.address));
  // The settings are loaded only here, because the status should come at once.
  const { loadClientConfiguration } = await import('../load-configuration.ts');
  const { configuredTargets } = await import('./own-node.ts');
  const configuration = await loadClientConfiguration(named.file, environment);
  const [own, ...others] = await configuredTargets(configuration);
  // A cluster is also found while the node of this machine is down.
  return firstToAnswer([withLogin(own), ...others.map(withLogin)]);
}
