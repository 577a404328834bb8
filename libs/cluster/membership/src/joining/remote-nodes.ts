import { GrpcRemoteNodes } from '@kiwi/admin-api';
import type { Configuration } from '@kiwi/cluster-config';
import type { Logger } from '@kiwi/kernel';
import { basicAuthorization, Certificates, ClusterSecrets, memberProof } from '@kiwi/listener';
import { memberCredentials } from '@kiwi/raft-transport';
import { adminDefinition } from './admin-definition.ts';

/** Access to other nodes before this node has started. */
export async function remoteNodes(
  { cluster, server, tls }: Configuration,
  logger: Logger,
): Promise<GrpcRemoteNodes> {
  const certificates = tls.members ? await Certificates.open(tls, logger) : null;
  certificates?.stop();
  const secrets = await ClusterSecrets.open(cluster, logger);
  secrets.stop();
  const requirepass = Buffer.from(server.requirepass, 'utf8').toString('latin1');
  return new GrpcRemoteNodes(adminDefinition(), {
    authorization: () => basicAuthorization(requirepass),
    memberProof: () => memberProof(secrets.current.accepted, Date.now()),
    credentials: memberCredentials(certificates === null ? null : () => certificates.context),
  });
}
