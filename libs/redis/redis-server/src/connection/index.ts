// An I/O thread loads only this part of the library.
export { ConnectionMap } from './connection-map.ts';
export { SocketConnection } from './socket-connection.ts';
export type { Receiver } from './shared-reads.ts';
