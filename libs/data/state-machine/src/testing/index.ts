export { randomScript } from './random-scripts.ts';
export { batchEntry, randomCommands } from './random-commands.ts';
export { stateMachineOf } from './state-machine-of.ts';
export { transactionFrames } from './transaction-frames.ts';
export type { FrameBytes } from './transaction-frames.ts';
export { ShardMember } from './shard-member.ts';
export { framesOfMove } from './frames-of-move.ts';
