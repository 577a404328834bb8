import type { SeededRandom } from '@kiwi/kernel/testing';
import type { SimulatedBackupStore } from '../backup/simulated-backup-store.ts';
import type { Cluster } from '../machines/cluster.ts';
import type { SimulatedNetwork } from '../network/simulated-network.ts';
import type { Plan } from '../plan/plan.ts';
import type { EventLoop } from '../time/event-loop.ts';
import type { Scheduler } from '../time/scheduler.ts';

/** What a workload or a fault can see and touch. */
export interface Stage {
  readonly plan: Plan;
  readonly scheduler: Scheduler;
  readonly cluster: Cluster;
  readonly network: SimulatedNetwork;
  readonly backupStore: SimulatedBackupStore;
  readonly faults: {
    /** How many are being inflicted now, and how many have begun. */
    underWay: number;
    begun: number;
    /** From this time on, no client may get an error or lose its connection. It may be infinite. */
    calmFromMs: number;
  };
  /** The alarms that a scenario causes on purpose. Any other ends the run. */
  readonly expectedAlarms: Set<string>;
  /** A generator of its own, so that a change to one workload does not change the others. */
  readonly random: SeededRandom;
  /** Whether `note` keeps anything. Ask before you build a text that is expensive. */
  readonly isTracing: boolean;
  /** Adds a line to the trace. */
  note(actor: string, text: string): void;
  /** Counts a rare path for the report of the soak. */
  reached(path: string): void;
  /** Announces that a fault begins or ends, so that clients have commands in flight just then. */
  stir(): void;
  onStir(listener: () => void): void;
  /** Draws how long something lasts: often near a time-out, and at most `plan.longestMs`. */
  drawDuration(): number;
}

export interface Host {
  readonly name: string;
  readonly host: string;
}

/** The part of a stage that does not depend on the program that its machines run. */
export interface BasicStage extends Pick<
  Stage,
  'scheduler' | 'network' | 'random' | 'note' | 'drawDuration'
> {
  readonly plan: Pick<
    Plan,
    'heartbeatMs' | 'electionTimeoutMinMs' | 'electionTimeoutMaxMs' | 'requestTimeoutMs'
  >;
  readonly cluster: {
    readonly machines: readonly Host[];
    readonly processes: readonly { readonly loop: EventLoop }[];
    readonly groups: number;
    leaderOf(group: number): { readonly machine: Host } | null;
  };
}
