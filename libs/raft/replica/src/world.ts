import { nodeFileSystem } from '@kiwi/checkpoint-storage';
import type { FileSystem } from '@kiwi/checkpoint-storage';
import type { DiscoveryWorld } from '@kiwi/discovery';
import { realClock, realRandomness } from '@kiwi/kernel';
import type { Clock, Logger, Randomness } from '@kiwi/kernel';
import { systemNames } from '@kiwi/kernel/names';
import { SegmentLogStorage } from '@kiwi/log-storage';
import { GrpcTransport, systemGrpc } from '@kiwi/raft-transport';
import type { GrpcNetwork, GrpcTransportOptions } from '@kiwi/raft-transport';
import { openLevel } from './state/database.ts';
import type { Database } from './state/database.ts';

/** Everything outside a member. Kiwi's simulator replaces it, and it may change in any release. */
export interface World {
  readonly clock: Clock;
  readonly random: Randomness;
  readonly files: FileSystem;
  readonly network: DiscoveryWorld['network'] & { readonly grpc: GrpcNetwork };
  newLog(directory: string, logger: Logger): SegmentLogStorage;
  newTransport(options: GrpcTransportOptions): GrpcTransport;
  openDatabase(directory: string, logger: Logger): Promise<Database>;
  warn(text: string): void;
  /** The numbers of a process's batches follow this one. Default: 0. */
  readonly serialsFrom?: number;
}

const realWorld: World = {
  clock: realClock,
  random: realRandomness,
  files: nodeFileSystem,
  network: { names: systemNames, grpc: systemGrpc },
  newLog: (directory, logger) => new SegmentLogStorage({ directory, logger }),
  newTransport: (options) => new GrpcTransport(options),
  openDatabase: openLevel,
  warn: (text) => process.emitWarning(text, 'ReplicaWarning'),
};

const worldKey = Symbol('world');

/** Returns options with which the functions of this package run in another world. */
export function inWorld<Options extends object>(world: World, options: Options): Options {
  return { ...options, [worldKey]: world };
}

/** The world that `inWorld` has given to these options, or else the real one. */
export function worldOf(options: object): World {
  return (options as { [worldKey]?: World })[worldKey] ?? realWorld;
}
