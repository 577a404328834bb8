import { Metadata, status } from '@grpc/grpc-js';
import type { MethodDefinition, ServiceDefinition, ServiceError } from '@grpc/grpc-js';
import { ClusterError, clusterErrorReason } from '../cluster/cluster-error.ts';
import type {
  CheckpointPiece,
  NodeIdentity,
  PieceRequest,
  RemoteNodes,
} from '../cluster/cluster-ports.ts';
import type { ClusterAnswer, ClusterRequest } from '../cluster/cluster-request.ts';
import { answerOfResponse, messageOfRequest } from './admin-messages.ts';
import { forwardedKey, memberProofKey, reasonKey } from './admin-service.ts';

const identifyTimeoutMs = 2_000;
/** This is longer than the default time for which a node retries a request. */
const executeTimeoutMs = 15_000;

/** A connection to another node. `GrpcChannel` of raft-transport is one. */
interface AdminChannel {
  /** Rejects with a `ServiceError`. */
  call(
    method: MethodDefinition<object, object>,
    request: object,
    metadata: Metadata,
    timeoutMs: number,
  ): Promise<unknown>;
  close(): void;
}

export interface RemoteNodesOptions {
  /** Opens a connection to `host:port` that retries no call. */
  readonly openChannel: (address: string) => AdminChannel;
  /** Returns the metadata `authorization` of requests that change the cluster, or null. */
  readonly authorization?: () => string | null;
  /** Returns what shows that the caller is a member or may become one, or null. */
  readonly memberProof?: () => string | null;
}

/**
 * Accesses other nodes through their admin service. Uses one connection per call, because calls are
 * rare.
 */
export class GrpcRemoteNodes implements RemoteNodes {
  readonly #service: ServiceDefinition;
  readonly #options: RemoteNodesOptions;

  /** @param service `kiwi.admin.v1.Admin`, loaded from its `.proto` file */
  constructor(service: ServiceDefinition, options: RemoteNodesOptions) {
    this.#service = service;
    this.#options = options;
  }

  async identify(address: string): Promise<NodeIdentity> {
    try {
      const answer = await this.#call(address, 'Identify', {}, new Metadata(), identifyTimeoutMs);
      return answer as NodeIdentity;
    } catch (error) {
      const text = `no Kiwi node answers at ${address}: ${(error as ServiceError).details}`;
      throw new ClusterError('unreachable', text, { cause: error });
    }
  }

  execute(address: string, request: ClusterRequest): Promise<ClusterAnswer> {
    const metadata = new Metadata();
    metadata.set(forwardedKey, '1');
    return this.#send(address, request, metadata);
  }

  /**
   * As `execute`, but a node that is not the leader forwards the request. For nodes that are not
   * members yet.
   */
  ask(address: string, request: ClusterRequest): Promise<ClusterAnswer> {
    return this.#send(address, request);
  }

  async readCheckpoint(address: string, request: PieceRequest): Promise<CheckpointPiece> {
    return (await this.#callAsMember(address, 'ReadCheckpoint', request)) as CheckpointPiece;
  }

  async #send(
    address: string,
    request: ClusterRequest,
    metadata?: Metadata,
  ): Promise<ClusterAnswer> {
    const { method, message } = messageOfRequest(request);
    return answerOfResponse(request, await this.#callAsMember(address, method, message, metadata));
  }

  #callAsMember(address: string, name: string, message: object, metadata = new Metadata()) {
    const authorization = this.#options.authorization?.() ?? null;
    if (authorization !== null) metadata.set('authorization', authorization);
    const proof = this.#options.memberProof?.() ?? null;
    if (proof !== null) metadata.set(memberProofKey, proof);
    return this.#call(address, name, message, metadata, executeTimeoutMs).catch(
      (error: unknown) => {
        throw errorOf(address, error as ServiceError);
      },
    );
  }

  async #call(
    address: string,
    name: string,
    message: object,
    metadata: Metadata,
    timeoutMs: number,
  ): Promise<unknown> {
    const method = this.#service[name] as MethodDefinition<object, object>;
    const channel = this.#options.openChannel(address);
    try {
      return await channel.call(method, message, metadata, timeoutMs);
    } finally {
      channel.close();
    }
  }
}

function errorOf(address: string, failure: ServiceError): ClusterError {
  const { code, details, metadata } = failure;
  const reason = clusterErrorReason(String(metadata.get(reasonKey)[0] ?? ''));
  if (reason === 'unauthenticated' || reason === 'denied') {
    const text = `the node at ${address} refuses requests of this node, which needs the same cluster secret: ${details}`;
    return new ClusterError('refused', text, { cause: failure });
  }
  if (reason !== null) return new ClusterError(reason, details, { cause: failure });
  // A connection that breaks also gives UNAVAILABLE, although the request may have been received.
  const unsent = code === status.UNAVAILABLE && details.startsWith('No connection established');
  const text = `the node at ${address} did not answer: ${details}`;
  return new ClusterError(unsent ? 'no_leader' : 'indeterminate', text, { cause: failure });
}
