export type { LinkIdentity } from './handshake.ts';
export { ShardTransport, failureMs as linkFailureMs } from './shard-transport.ts';
export type { LinkAddress, LinkSocket, ShardTransportOptions } from './shard-transport.ts';
export { otherPinned } from './handshake.ts';
