import { Metadata, status } from '@grpc/grpc-js';
import type { ServerUnaryCall, UntypedServiceImplementation, sendUnaryData } from '@grpc/grpc-js';
import { messageOf } from '@kiwi/kernel';
import type { MachineSize } from '@kiwi/memory';
import { openAccess } from '../access/admin-access.ts';
import type { AccessPurpose, AdminAccess, AdminCaller } from '../access/admin-access.ts';
import type { AdminPort } from '../admin-port.ts';
import { ClusterError, codesOfReason } from '../cluster/cluster-error.ts';
import type { CheckpointOffer, NodeIdentity, PieceRequest } from '../cluster/cluster-ports.ts';
import type { ClusterAnswer, ClusterRequest, Switchover } from '../cluster/cluster-request.ts';
import { memberMessage } from './admin-messages.ts';
import type {
  AddLearnerMessage,
  ChangeMembershipMessage,
  NodeMessage,
  RebuildNodeMessage,
  TransferLeaderMessage,
} from './admin-messages.ts';

/**
 * The file that defines the service, relative to the folder of `.proto` files, and its full name.
 */
export const adminProtoFile = 'kiwi/admin/v1/admin.proto';
export const adminServiceName = 'kiwi.admin.v1.Admin';

/**
 * Set in a forwarded request. The receiver must execute it or report that it is not the leader,
 * without forwarding it again.
 */
export const forwardedKey = 'kiwi-forwarded';
/** The metadata with which a node shows that it belongs to the cluster. */
export const memberProofKey = 'kiwi-member-proof';
/** In the trailer of an error: the reason of the ClusterError. */
export const reasonKey = 'kiwi-reason';

type Handler<Message> = (
  call: ServerUnaryCall<Message, object>,
  callback: sendUnaryData<object>,
) => void;

export interface AdminServiceOptions {
  readonly port: AdminPort;
  /** Executes a request on this node without forwarding it (`ClusterAdmin.executeHere`). */
  readonly executeHere: (request: ClusterRequest) => Promise<ClusterAnswer>;
  /** The log features that this release supports. Default: none. */
  readonly logFeatures?: readonly string[];
  /** Returns the id of this node's cluster, or an empty text. Default: none. */
  readonly clusterId?: () => string;
  /** Whether this node's disk is nearly full or fails. */
  readonly lacksSpace?: () => boolean;
  readonly recordsAddresses?: () => boolean;
  readonly size?: MachineSize;
  /** What this node tells about standbys and the takeover by their site. */
  readonly site?: () => Pick<
    NodeIdentity,
    'joinsAsStandby' | 'acceptsStandbys' | 'clusterIdProofs'
  >;
  /** Default: the node sends its checkpoint to nobody. */
  readonly checkpoint?: CheckpointOffer;
  /** Who may call the methods. Default: everybody. */
  readonly access?: AdminAccess;
}

/** The methods of `kiwi.admin.v1.Admin`, for `addService` of a gRPC server. */
export function adminService(options: AdminServiceOptions): UntypedServiceImplementation {
  const { port, executeHere, checkpoint, access = openAccess, logFeatures = [] } = options;
  const check = async (purpose: AccessPurpose, call: ServerUnaryCall<unknown, object>) => {
    const caller = callerOf(call);
    await access.catchUp?.(purpose, caller);
    const refusal = access.refusalOf(purpose, caller);
    if (refusal !== null) throw new ClusterError(refusal.reason, refusal.message);
  };
  const change =
    <Message>(requestOf: (message: Message) => ClusterRequest): Handler<Message> =>
    (call, callback) => {
      const forwarded = call.metadata.get(forwardedKey).length > 0;
      answer(callback, async () => {
        await check('change', call);
        const request = requestOf(call.request);
        return (await (forwarded ? executeHere(request) : port.cluster.execute(request))) ?? {};
      });
    };
  const read =
    (
      purpose: AccessPurpose,
      respond: (caller: AdminCaller) => object | Promise<object>,
    ): Handler<object> =>
    (call, callback) =>
      answer(callback, async () => {
        await check(purpose, call);
        return respond(callerOf(call));
      });
  const readCheckpoint: Handler<PieceRequest> = (call, callback) =>
    answer(callback, async () => {
      await check('member', call);
      if (checkpoint === undefined) throw new ClusterError('refused', 'it offers no checkpoint');
      return checkpoint.read(call.request);
    });
  return {
    ReadCheckpoint: readCheckpoint,
    Identify: read('identity', () => ({
      ...identityMessage(port),
      logFeatures,
      clusterId: options.clusterId?.() ?? '',
      offersCheckpoint: checkpoint?.isOpen ?? false,
      lacksSpace: options.lacksSpace?.() ?? false,
      recordsAddresses: options.recordsAddresses?.() ?? false,
      size: options.size,
      ...options.site?.(),
    })),
    Members: read('read', () => ({ members: port.members().map(memberMessage) })),
    Leader: read('read', () => leaderMessage(port)),
    Metrics: read('metrics', (caller) => port.metrics(access.refusalOf('names', caller) === null)),
    Initialize: change(() => ({ type: 'initialize' })),
    TransferLeader: change<TransferLeaderMessage>(({ nodeId }) => ({
      type: 'transferLeader',
      target: nodeId ?? null,
    })),
    AddLearner: change<AddLearnerMessage>(({ nodeId, address, promote }) => ({
      type: 'addMember',
      nodeId: nodeId ?? null,
      address,
      promote,
    })),
    RemoveNode: change<NodeMessage>(({ nodeId }) => ({ type: 'removeMember', nodeId })),
    RebuildNode: change<RebuildNodeMessage>(({ nodeId, onlyIfSpare }) => ({
      type: 'rebuildMember',
      nodeId,
      ...(onlyIfSpare && { onlyIfSpare }),
    })),
    ChangeMembership: change<ChangeMembershipMessage>((message) => ({
      ...message,
      type: 'changeMembership',
    })),
    Switchover: change<Omit<Switchover, 'type'>>((message) => ({ ...message, type: 'switchover' })),
  };
}

function callerOf(call: ServerUnaryCall<unknown, object>): AdminCaller {
  const peer = call.getPeer();
  const end = peer.lastIndexOf(':');
  return {
    host: end < 0 ? undefined : peer.slice(0, end),
    authorization: call.metadata.get('authorization')[0]?.toString(),
    memberProof: call.metadata.get(memberProofKey)[0]?.toString(),
  };
}

function identityMessage(port: AdminPort): object {
  const { nodeId, version, commitIndex, commitTerm, directory } = port.status();
  const identity = {
    nodeId,
    version,
    members: port.members().map(memberMessage),
    ...(directory && { directoryId: directory.id, recordsDirectories: directory.isRecorded }),
  };
  if (commitTerm === undefined) return identity;
  return { ...identity, committed: { index: commitIndex, term: commitTerm } };
}

function leaderMessage(port: AdminPort): object {
  const { leaderId, leaderAddress, term } = port.status();
  if (leaderId === null) return { term };
  return { nodeId: leaderId, address: leaderAddress ?? '', term };
}

function answer(callback: sendUnaryData<object>, respond: () => object | Promise<object>): void {
  Promise.resolve()
    .then(respond)
    .then(
      (response) => callback(null, response),
      (error: unknown) => callback(faultOf(error)),
    );
}

function faultOf(error: unknown): { code: number; details: string; metadata?: Metadata } {
  if (!(error instanceof ClusterError)) return { code: status.INTERNAL, details: messageOf(error) };
  const metadata = new Metadata();
  metadata.set(reasonKey, error.reason);
  return { code: codesOfReason[error.reason].grpc, details: error.message, metadata };
}
