export { memberView } from './member-view.ts';
export { MemoryServer } from './memory-server.ts';
export type { MemoryServerOptions } from './memory-server.ts';
export { until } from './until.ts';
export { VirtualServers } from './virtual-servers.ts';
export { SlowSocket } from './slow-socket.ts';
