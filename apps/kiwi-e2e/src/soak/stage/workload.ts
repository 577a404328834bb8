import type { KiwiProcess } from '@kiwi/test-cluster';
import type { Choice } from './plan.ts';
import type { Stage } from './stage.ts';

/** Clients that use one feature on keys of their own. */
export interface Workload extends Choice {
  /** With shards, it needs the pinned database, and starts only when all processes run. */
  readonly isPinned?: boolean;
  /** Called before the nodes start. It returns one entry for each library that it checks. */
  create(stage: Stage): Clients[];
}

/** The methods are in the order of their calls, and throw when Kiwi has broken a promise. */
export interface Clients {
  /** How much has succeeded so far. A run fails if this stays 0. */
  readonly operations: number;
  /** While this is true, a run without an operation adds further rounds. */
  readonly isBusy?: boolean;
  start(): Promise<void>;

  /** The victims of a kill, if some matter most to these clients. Kills count from 0. */
  aim?(kill: number, leader: KiwiProcess): readonly KiwiProcess[];
  /** The fault strikes as soon as this resolves. */
  beforeFault?(): Promise<void>;
  /** The victims of a kill stay down until this resolves. */
  whileDown?(victims: readonly KiwiProcess[], isLastRound: boolean): Promise<void>;
  /** Waits until all clients make progress, after the start and after each fault. */
  working?(): Promise<void>;
  /** Checks the data between two rounds, when no slot or shard is moving. */
  verify?(): Promise<void>;

  /** Ends the load, and checks what the clients have seen. */
  finish(): Promise<void>;
  /** Checks the data after the operation has stopped the processes that it has emptied. */
  check?(): Promise<void>;
  /** Frees what the stage's signal does not. It is also called after a failure. */
  stop?(): Promise<unknown>;
}
