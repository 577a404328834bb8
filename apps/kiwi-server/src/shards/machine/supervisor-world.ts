import { fork } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { realDisk } from '@kiwi/data-directory';
import { realClock, realRandomness } from '@kiwi/kernel';
import type { Logger } from '@kiwi/kernel';
import { systemSocketSharing } from '@kiwi/listener';
import { engineOptions, memoryFacts, processorTimeOf } from '@kiwi/process-limits';
import type { MemoryFacts } from '@kiwi/process-limits';
import type { SocketSharing } from '@kiwi/shard-node';
import type { World } from '../../assembly/world.ts';
import { reportReady } from '../../service-manager.ts';
import { stopSignal } from '../../signals.ts';

export type { SendHandle } from 'node:child_process';
export type ShardProcess = Pick<ChildProcess, 'on' | 'once' | 'send' | 'kill' | 'pid'>;

/** Everything outside a supervisor. */
export interface SupervisorWorld extends Pick<World, 'clock' | 'random' | 'disk'> {
  /** The arguments that the configuration was read from. */
  readonly argv: readonly string[];
  readonly memory: MemoryFacts;
  readonly startShard: (shard: number) => ShardProcess;
  /** The supervisor only closes the handles that it has passed on. */
  readonly sockets: Pick<SocketSharing, 'discard'>;
  /** A text that changes while the process computes, or null if that is not known. */
  readonly processorTime: (child: ShardProcess) => string | null;
  /** Resolves with the name of the signal that requests a stop. */
  readonly stopSignal: () => Promise<string>;
  /** Tells the service manager that the machine serves. */
  readonly reportReady: (logger: Logger) => void;
}

/** This process and its machine. */
export function realSupervisorWorld(): SupervisorWorld {
  return {
    clock: realClock,
    random: realRandomness,
    disk: realDisk,
    argv: process.argv.slice(2),
    memory: memoryFacts(),
    startShard,
    sockets: systemSocketSharing,
    processorTime: ({ pid }) => (pid === undefined ? null : processorTimeOf(pid)),
    stopSignal,
    reportReady,
  };
}

function startShard(shard: number): ShardProcess {
  return fork(process.argv[1] as string, ['shard-process', String(shard)], {
    ...engineOptions(),
    serialization: 'advanced',
  });
}
