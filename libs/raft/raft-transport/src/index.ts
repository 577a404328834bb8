export { GrpcTransport } from './grpc-transport.ts';
export type {
  ContactListener,
  PeerMessageListener,
  PeerState,
  PeerStateListener,
  PeerStatus,
  TransportStatus,
} from './grpc-transport.ts';
export type {
  GrpcChannel,
  GrpcEndpoint,
  GrpcNetwork,
  GrpcStream,
  SignSender,
  SignSenderOptions,
  SignTarget,
} from './network/grpc-network.ts';
export { systemGrpc } from './system-grpc.ts';
export { GrpcServer } from './server/grpc-server.ts';
export type { GrpcServerOptions } from './server/grpc-server.ts';
export {
  defaultLimits,
  defaultTiming,
  messageBytesCeiling,
  objectionToListening,
} from './transport-options.ts';
export type {
  GrpcTransportOptions,
  MemberSecrets,
  TransportLimits,
  TransportTiming,
} from './transport-options.ts';
export { findProtoFolder } from './wire/proto-folder.ts';
export { loadServices, peerServiceName, raftServiceName } from './wire/services.ts';
export { memberCredentials } from './network/member-credentials.ts';
export type { BusySignOptions, MemberCertificate } from './busy/busy-signals.ts';
