import { ClusterError } from '@kiwi/admin-api';
import type { CheckpointPiece, GrpcRemoteNodes, PieceRequest } from '@kiwi/admin-api';
import { otherAddresses } from '@kiwi/cluster-config';
import type { Configuration } from '@kiwi/cluster-config';
import type { FetchSpare, SpareCheckpoint, WantedCheckpoint } from '@kiwi/data-directory';
import { discover } from '@kiwi/discovery';
import type { Logger } from '@kiwi/kernel';
import { withRepairPort } from '@kiwi/listener';
import type { NodeWorld } from '@kiwi/listener';
import { remoteNodesBeforeStart } from '../joining/remote-nodes.ts';

const attemptsPerPiece = 3;

/** A member that offers its checkpoint. */
export interface Donor {
  readonly address: string;
  readonly nodeId: number;
  readonly isVoter: boolean;
}

export interface FetchOptions {
  readonly nodeId: number;
  readonly remote: Pick<GrpcRemoteNodes, 'identify' | 'readCheckpoint'>;
  readonly logger: Logger;
  readonly signal?: AbortSignal;
}

/** The members at these addresses that know of no damage. The leader comes last, to spare it. */
export async function findDonors(
  addresses: readonly string[],
  clusterId: string,
  options: FetchOptions,
): Promise<Donor[]> {
  const ask = async (address: string) => {
    const identity = await options.remote.identify(address).catch(() => null);
    if (identity?.offersCheckpoint !== true || identity.nodeId === options.nodeId) return [];
    const { nodeId, members } = identity;
    if (clusterId !== '' && identity.clusterId !== clusterId) return [];
    if (!members.some((member) => member.nodeId === options.nodeId)) return [];
    const own = members.find((member) => member.nodeId === nodeId);
    return [{ address, nodeId, isVoter: own?.role === 'voter', leads: own?.isLeader === true }];
  };
  const answers = await unlessAborted(Promise.all([...new Set(addresses)].map(ask)), options);
  return answers.flat().sort((a, b) => Number(a.leads) - Number(b.leads));
}

/** Tries one donor after the other. Resolves with whether the spare is complete. */
export async function fetchCheckpoint(
  donors: readonly Donor[],
  spare: SpareCheckpoint,
  wanted: WantedCheckpoint,
  options: FetchOptions,
): Promise<boolean> {
  const { logger, signal } = options;
  for (const { address: peer } of donors) {
    logger.info('repair_started', { peer });
    try {
      await spare.receive(piecesOf(peer, wanted.indexMin, options), wanted);
      return true;
    } catch (error) {
      if (signal?.aborted === true) return false;
      logger.warn('repair_failed', { peer, error });
    }
  }
  return false;
}

/** Fetches a checkpoint for a node that has not started. Without one, it starts with its own. */
export function fetchBeforeStart(
  configuration: Configuration,
  logger: Logger,
  world: NodeWorld,
): FetchSpare {
  return async (spare, wanted, peers) => {
    const remote = await remoteNodesBeforeStart(configuration, logger, world);
    const options = { nodeId: configuration.cluster.nodeId, remote, logger };
    const addresses = await discover([...peers, ...otherAddresses(configuration)], world);
    const donors = await findDonors(addresses, wanted.clusterId, options);
    return withRepairPort(configuration, world, () =>
      fetchCheckpoint(donors, spare, wanted, options),
    );
  };
}

async function* piecesOf(
  address: string,
  indexMin: number,
  options: FetchOptions,
): AsyncGenerator<Uint8Array> {
  for (let transfer = '', sequence = 0; ; sequence++) {
    const piece = await readPiece(address, { transfer, sequence, indexMin }, options);
    if (piece.data.length === 0) return;
    ({ transfer } = piece);
    yield piece.data;
  }
}

async function readPiece(
  address: string,
  request: PieceRequest,
  options: FetchOptions,
): Promise<CheckpointPiece> {
  for (let attempt = 1; ; attempt++) {
    options.signal?.throwIfAborted();
    try {
      return await unlessAborted(options.remote.readCheckpoint(address, request), options);
    } catch (error) {
      const isRefused = error instanceof ClusterError && error.reason === 'refused';
      if (isRefused || attempt === attemptsPerPiece) throw error;
    }
  }
}

/** A node that stops does not wait for a silent peer. */
function unlessAborted<T>(call: Promise<T>, { signal }: FetchOptions): Promise<T> {
  return new Promise((resolve, reject) => {
    const abort = (): void => reject(new Error('the repair was given up'));
    signal?.addEventListener('abort', abort);
    void call.then(resolve, reject).finally(() => signal?.removeEventListener('abort', abort));
  });
}
