export { ask, withClient } from './ask.ts';
export { killChildren, runKiwi, runProgram, serverProgram, startChild } from './child-process.ts';
export type { ProgramResult, RunningProgram } from './child-process.ts';
export { freePorts, isFree, releasePorts } from './free-ports.ts';
export { KiwiCluster, secretFlag, testsClusterClient, testShards } from './kiwi-cluster.ts';
export { KiwiProcess, shardCountOf } from './kiwi-process.ts';
export type { ClusterStatus, ProcessLimits } from './kiwi-process.ts';
export { sleep, waitUntil } from './wait-until.ts';
