export { ask, withClient } from './ask.ts';
export { killChildren, runKiwi, runProgram, serverProgram, startChild } from './child-process.ts';
export type { ProgramResult, RunningProgram } from './child-process.ts';
export { DetachedServer } from './detached-server.ts';
export { freePorts, isFree, releasePorts } from './free-ports.ts';
export {
  calmFlags,
  KiwiCluster,
  patientFlags,
  secretFlag,
  testsClusterClient,
  testShards,
} from './kiwi-cluster.ts';
export { kiwiCommand, serverMainOf } from './kiwi-command.ts';
export { KiwiProcess, shardCountOf } from './kiwi-process.ts';
export type { ProcessLimits } from './kiwi-process.ts';
export { clusterStatus, findLeader, memberFlags } from './members.ts';
export { sleep, waitUntil } from './wait-until.ts';
