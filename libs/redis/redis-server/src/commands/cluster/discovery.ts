import { sumOf } from '@kiwi/kernel';
import type { Services } from '../../session/server-context.ts';
import type { ServerCommand } from '../../session/session-command.ts';
import { redisMode } from '../server/server-info.ts';

/** Libraries look for this text of Redis. */
export const clusterDisabled = 'ERR This instance has cluster support disabled';

/**
 * Makes a command that describes the cluster obey `server.cluster_discovery`. A port that answers
 * `-MOVED` always describes it.
 */
export function discovering(command: ServerCommand): ServerCommand {
  return {
    ...command,
    run(client, args) {
      const { context, mode, reply } = client;
      const isShown = context.settings.clusterDiscovery || redisMode(context, mode) === 'cluster';
      if (isShown) return command.run(client, args);
      reply.error(clusterDisabled);
      // The default changes when a standalone node grows, and the key names of this library must
      // not. After a failure, its next connection tries again.
      if (detectingLibraries.test(client.attributes.libraryName))
        void context.parameters.logUnlessChosen('kiwi-cluster-discovery', 'no');
    },
  };
}

/** rueidis and its fork valkey-go become cluster clients wherever CLUSTER SLOTS answers. */
const detectingLibraries = /^(?:rueidis|valkey)(?:$|\()/;

/** Counts the connections of libraries that needlessly take this node for a cluster. */
export function clusterDetectingClients(
  context: Services<'sessions' | 'settings' | 'shards'>,
): number {
  const { settings, shards, sessions } = context;
  if (!settings.clusterDiscovery || settings.mode === 'redirect' || shards !== null) return 0;
  return sumOf(sessions, ({ attributes }) =>
    detectingLibraries.test(attributes.libraryName) ? 1 : 0,
  );
}
