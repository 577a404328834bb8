export { ShardTransport, failureMs as linkFailureMs } from './shard-transport.ts';
export type { LinkAddress } from './shard-transport.ts';
export { otherPinned, runsAlready } from './handshake.ts';
