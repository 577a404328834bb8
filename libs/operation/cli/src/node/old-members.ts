import { messageOf } from '@kiwi/kernel';
import type { Takeover } from '@kiwi/restore';
import type { CliEnvironment } from '../cli-environment.ts';
import { CliError } from '../cli-error.ts';
import { loadClientConfiguration } from '../load-configuration.ts';

/** How gRPC describes an address at which nothing listens, or that packets do not reach. */
const absence = /ECONNREFUSED|ETIMEDOUT|UNREACH|ENOTFOUND|EAI_|Name resolution|Deadline exceeded/i;

/**
 * Asks the members of a lost site as a member would, because they may serve only TLS.
 * @param file the configuration of a node, which has the certificates
 */
export async function takeoverOf(
  file: string | undefined,
  environment: CliEnvironment,
): Promise<Takeover> {
  const named = file ?? environment.env['KIWI_CONFIG'] ?? null;
  const configuration = await loadClientConfiguration(named, environment);
  const nodes = await environment.remoteNodes(configuration);
  return {
    async presenceAt(address, clusterId) {
      try {
        const identity = await nodes.identify(address);
        if (identity.clusterId !== clusterId) return 'absent';
        const isLeading = identity.members.some(({ isSelf, isLeader }) => isSelf && isLeader);
        return isLeading ? 'leader' : 'member';
      } catch (error) {
        if (absence.test(messageOf(error))) return 'absent';
        if (named !== null || configuration.tls.members) return 'unknown';
        throw new CliError(
          `Something listens at ${address}, but cannot be asked whether it leads. Add --config ` +
            `with the file of a node, which names the certificates. (${messageOf(error)})`,
        );
      }
    },
  };
}
