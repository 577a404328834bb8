export { connect, needsPassword, connectSocket, dialWith, openSocket } from './connect.ts';
export { logIn, LoginError } from './log-in.ts';
export type { Dial, Endpoint } from './connect.ts';
export { RedisClient, ReplyError } from './redis-client.ts';
export { hostAndPort, isServerUrl, parseServerAddress } from './server-address.ts';
export type { ServerAddress, TlsFiles } from './server-address.ts';
export { SourceConnection } from './source-connection.ts';
