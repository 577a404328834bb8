import type { Logger } from '@kiwi/kernel';
import { systemSocketSharing } from '@kiwi/listener';
import { LoadingWatch, processCollector, watchThrottling } from '@kiwi/process-limits';
import { realProcess } from '@kiwi/redis-server';
import type { SocketSharing } from '@kiwi/shard-node';
import type { KiwiServer } from '../assembly/kiwi-server.ts';
import { realWorld } from '../assembly/world.ts';
import type { World } from '../assembly/world.ts';
import { reportReady } from '../service-manager.ts';

/** The world of a node that has a process to itself. */
export interface ProcessWorld extends World {
  /** Lets the processes of a machine with shards serve each other's clients. */
  readonly sockets: SocketSharing;
  /** Resolves with the name of the signal that requests a stop. */
  readonly stopSignal: Promise<string>;
  /** Watches the memory while the node loads its data. */
  readonly watchLoading: () => Pick<LoadingWatch, 'exceeded' | 'stop'>;
  /** Tells the service manager that the machine serves. */
  readonly reportReady: (logger: Logger) => void;
  /** Learns of each server that takes over the ports of the process. */
  readonly onServing: (server: KiwiServer) => void;
  /** Ends the process at once. */
  readonly exit: (status: number) => void;
}

/** This process and its machine. */
export function realProcessWorld(stopSignal: Promise<string>, onServing: () => void): ProcessWorld {
  return {
    ...realWorld(),
    processView: { ...realProcess, ...processCollector, throttledShare: watchThrottling() },
    sockets: systemSocketSharing,
    stopSignal,
    watchLoading: () => new LoadingWatch(),
    reportReady,
    onServing,
    exit: (status) => process.exit(status),
  };
}
