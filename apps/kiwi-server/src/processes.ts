// What the processes of `kiwi serve` run. The simulator runs the same on worlds of its own.
export type { KiwiServer } from './assembly/kiwi-server.ts';
export type { NodeComponents } from './assembly/assemble.ts';
export { parameterRules } from './assembly/server-settings.ts';
export type { World } from './assembly/world.ts';
export type { ProcessWorld } from './node-process/process-world.ts';
export { stopTimeoutMs } from './node-process/run-member.ts';
export { runNode } from './node-process/run-node.ts';
export { Supervisor } from './shards/machine/supervisor.ts';
export type { ShardProcess, SupervisorWorld } from './shards/machine/supervisor-world.ts';
export { runShard } from './shards/process/run-shard.ts';
