export type { AdminPort, BackupAnswer, Condition, MemberStatus, NodeStatus } from './admin-port.ts';
export type { AdminRequest, AdminResponse, AdminRoute } from './admin-route.ts';
export type {
  AccessPurpose,
  AccessRefusal,
  AdminAccess,
  AdminCaller,
  BasicCredentials,
} from './access/admin-access.ts';
export { parseBasic } from './access/admin-access.ts';
/** @public The example of the README imports this. */
export { createAdminApi, deferredAdminApi } from './create-admin-api.ts';
export type { AttachedAdminApi } from './create-admin-api.ts';
export { readinessJson, statusJson } from './status-json.ts';
export { ClusterAdmin } from './cluster/cluster-admin.ts';
export { ClusterError, clusterErrorReason } from './cluster/cluster-error.ts';
export type {
  CheckpointOffer,
  CheckpointPiece,
  NodeIdentity,
  PieceRequest,
} from './cluster/cluster-ports.ts';
export type { ClusterAnswer, ClusterRequest, NewMember } from './cluster/cluster-request.ts';
export { GrpcRemoteNodes } from './grpc/grpc-remote-nodes.ts';
export { adminProtoFile, adminService, adminServiceName } from './grpc/admin-service.ts';
export type { Switchover } from './cluster/cluster-request.ts';
