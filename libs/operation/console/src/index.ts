export { consoleCommands } from './browser/console-data.ts';
export type { ConsoleSession, NodeState } from './browser/console-data.ts';
export type { LocalClient, ServerLine } from './commands/local-connection.ts';
export { Console } from './console.ts';
export type { ConsolePort } from './console.ts';
export type { ClusterKnowledge } from './stream/cluster-update.ts';
export type { LoadCounters } from './stream/load-meter.ts';
