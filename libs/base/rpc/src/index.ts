export { describeProcesses } from './process-name.ts';
export type { ProcessName } from './process-name.ts';
export { KnownAbsence, OlderRelease, Processes } from './processes.ts';
export type { Gathered } from './processes.ts';
export { objectionToRelease, ownRelease, previousRelease } from './releases.ts';
export { declaredCalls, Handlers, rpc } from './rpc.ts';
export type { Rpc } from './rpc.ts';
export * from './schemas.ts';
