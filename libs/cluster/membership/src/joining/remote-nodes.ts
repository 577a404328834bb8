import { adminProtoFile, adminServiceName, GrpcRemoteNodes } from '@kiwi/admin-api';
import type { Configuration } from '@kiwi/cluster-config';
import { readOlderPeers } from '@kiwi/data-directory';
import type { Logger } from '@kiwi/kernel';
import { basicAuthorization, Certificates, ClusterSecrets, memberProof } from '@kiwi/listener';
import type { NodeWorld } from '@kiwi/listener';
import { loadServices, memberCredentials } from '@kiwi/raft-transport';
import { mayLackSecret } from '../upgrades/older-peers.ts';

/** What a node shows to the admin service of another one. Each call reads it anew. */
export interface CallerIdentity {
  readonly credentials: ReturnType<typeof memberCredentials>;
  readonly secrets: ClusterSecrets;
  /** Returns `requirepass` as a byte string (latin1) while `OlderPeers` may lack the secret. */
  readonly password: () => string;
}

/** Creates the client for the admin services of other nodes. */
export function remoteNodes(
  { credentials, secrets, password }: CallerIdentity,
  { network, clock }: NodeWorld,
  service = adminDefinition(),
): GrpcRemoteNodes {
  return new GrpcRemoteNodes(service, {
    openChannel: (address) => network.grpc.openChannel(address, credentials()),
    authorization: () => basicAuthorization(password()),
    memberProof: () => memberProof(secrets.current.accepted, clock.wallClock()),
  });
}

/** Creates that client for a node that has not started yet, from its configuration alone. */
export async function remoteNodesBeforeStart(
  { cluster, server, tls, machineDirectory }: Configuration,
  logger: Logger,
  world: NodeWorld,
): Promise<GrpcRemoteNodes> {
  const certificates = tls.members ? await Certificates.open(tls, logger, world) : null;
  certificates?.stop();
  const secrets = await ClusterSecrets.open(cluster, logger, world);
  secrets.stop();
  const credentials = memberCredentials(certificates && (() => certificates.context));
  const isNeeded = mayLackSecret(await readOlderPeers(machineDirectory, world.disk));
  const password = () => Buffer.from(isNeeded ? server.requirepass : '').toString('latin1');
  return remoteNodes({ credentials, secrets, password }, world);
}

/** `kiwi.admin.v1.Admin` as defined by its `.proto` file. */
export function adminDefinition(): ReturnType<typeof loadServices>[number] {
  const [definition] = loadServices([adminProtoFile], [adminServiceName]);
  if (definition === undefined) throw new Error(`${adminServiceName} was not loaded`);
  return definition;
}
