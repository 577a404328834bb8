export type { LinkIdentity } from './handshake.ts';
export { ShardTransport } from './shard-transport.ts';
export type { LinkAddress, ShardTransportOptions } from './shard-transport.ts';
