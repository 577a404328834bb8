import { adminProtoFile, adminServiceName, GrpcRemoteNodes } from '@kiwi/admin-api';
import { otherAddresses } from '@kiwi/cluster-config';
import type { Configuration } from '@kiwi/cluster-config';
import { discover } from '@kiwi/discovery';
import { StorageError } from '@kiwi/kernel';
import type { Logger } from '@kiwi/kernel';
import { basicAuthorization, Certificates, ClusterSecrets, memberProof } from '@kiwi/listener';
import type { NodeWorld } from '@kiwi/listener';
import { loadServices, memberCredentials } from '@kiwi/raft-transport';

/** What a node shows to the admin service of another one. Each call reads it anew. */
export interface CallerIdentity {
  readonly credentials: ReturnType<typeof memberCredentials>;
  readonly secrets: ClusterSecrets;
  /** Returns `requirepass` as a byte string (latin1). */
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
  { cluster, server, tls }: Configuration,
  logger: Logger,
  world: NodeWorld,
): Promise<GrpcRemoteNodes> {
  const certificates = tls.members ? await Certificates.open(tls, logger, world) : null;
  certificates?.stop();
  const secrets = await ClusterSecrets.open(cluster, logger, world);
  secrets.stop();
  const credentials = memberCredentials(certificates && (() => certificates.context));
  const password = () => Buffer.from(server.requirepass, 'utf8').toString('latin1');
  return remoteNodes({ credentials, secrets, password }, world);
}

/** `kiwi.admin.v1.Admin` as defined by its `.proto` file. */
export function adminDefinition(): ReturnType<typeof loadServices>[number] {
  const [definition] = loadServices([adminProtoFile], [adminServiceName]);
  if (definition === undefined) throw new Error(`${adminServiceName} was not loaded`);
  return definition;
}

/**
 * Checks that a node without data is new and has not lost its disk. After such a loss it must not
 * start, because it has forgotten its vote and the entries it acknowledged. A leader that still
 * knows this member's progress reveals the loss. Nor may it bootstrap a cluster with a node that
 * has one of its own: two empty nodes would make a majority, and serve without the data.
 *
 * @throws StorageError `KIWI_DATA_LOST`, `KIWI_DATA_HIDDEN`
 */
export async function assertNoDataLost(
  configuration: Configuration,
  logger: Logger,
  world: NodeWorld,
): Promise<void> {
  const { cluster, dataDirectory } = configuration;
  const remote = await remoteNodesBeforeStart(configuration, logger, world);
  const addresses = await discover(otherAddresses(configuration), world);
  const answers = await Promise.all(
    addresses.map((address) => remote.identify(address).catch(() => null)),
  );
  for (const answer of answers) {
    const held = answer?.members.find(({ nodeId }) => nodeId === cluster.nodeId)?.matchIndex ?? 0;
    if (held === 0) continue;
    throw new StorageError(
      'KIWI_DATA_LOST',
      `${dataDirectory} holds no data of node ${cluster.nodeId}, but the leader knows it to have stored ` +
        `the log up to entry ${held}: the disk was lost or the directory changed.`,
      { details: { dataDirectory, held } },
    );
  }
  const alone = cluster.members.find(
    ({ id }) =>
      id !== cluster.nodeId &&
      answers.some(
        (one) =>
          one?.nodeId === id && one.members.map(({ nodeId }) => nodeId).join() === String(id),
      ),
  );
  if (alone === undefined) return;
  throw new StorageError(
    'KIWI_DATA_HIDDEN',
    `Node ${alone.id} is the only member of its cluster, so this node would bootstrap another one ` +
      'without its data. Start this node on an empty data directory, with cluster.join instead of ' +
      'cluster.members (docs/operating/members.md).',
  );
}
