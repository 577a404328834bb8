import { Worker } from 'node:worker_threads';
import type { WorkerOptions } from 'node:worker_threads';
import { openTarget } from '@kiwi/backup';
import { realDisk } from '@kiwi/data-directory';
import type { Disk } from '@kiwi/data-directory';
import { realClock, realRandomness } from '@kiwi/kernel';
import type { Clock, Randomness } from '@kiwi/kernel';
import type { DiskSettings } from '@kiwi/keyspace';
import { realNetwork } from '@kiwi/listener';
import type { Network } from '@kiwi/listener';
import { garbageCollector, processFacts } from '@kiwi/process-limits';
import type { ProcessFacts } from '@kiwi/process-limits';
import type { SearchPace } from '@kiwi/redis-search';
import { realProcess } from '@kiwi/redis-server';
import type { ProcessView } from '@kiwi/redis-server';
import type { MoveLimits } from '@kiwi/shard-node';

/** Everything outside a node. A node reaches it only through this, so each part can be replaced. */
export interface World {
  readonly clock: Clock;
  readonly random: Randomness;
  readonly disk: Disk;
  readonly network: Network;
  /** Opens the directory or bucket that a backup goes to. */
  readonly openBackupTarget: typeof openTarget;
  readonly process: ProcessFacts;
  /** What INFO and MEMORY report about the process, and the addresses of its machine. */
  readonly processView: ProcessView;
  /** Small limits let a simulation reach the merges and splits that need gigabytes. */
  readonly runLimits?: NonNullable<DiskSettings['limits']>;
  /** The same for the moves of slots. */
  readonly moveLimits?: MoveLimits;
  /** The same for the number of busy clients at which they share lanes and are spread. */
  readonly busyClientsMin?: number;
  /** The same for the slices of search. */
  readonly searchPace?: SearchPace;
  /** Lets a simulation begin the numbers of waits, tickets and the like as in an old process. */
  readonly serialsFrom?: number;
  /** Whether the node's port was chosen at random, so that no earlier cluster will dial it. */
  readonly hasNewAddress?: boolean;
  /** With null, the node has no watchdog, and compacts data on disk between commands. */
  readonly startThread: ((file: URL, options: WorkerOptions) => Worker) | null;
}

/** This process and its machine. */
export function realWorld(): World {
  return {
    clock: realClock,
    random: realRandomness,
    disk: realDisk,
    network: realNetwork,
    openBackupTarget: openTarget,
    process: processFacts(),
    processView: { ...realProcess, ...garbageCollector },
    startThread: (file, options) => new Worker(file, options),
  };
}
