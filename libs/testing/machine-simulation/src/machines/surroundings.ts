import type { LogFields } from '@kiwi/kernel';
import type { KiwiServer } from '@kiwi/kiwi-server/processes';
import type { SimulatedBackupStore } from '../backup/simulated-backup-store.ts';
import type { SimulatedNetwork } from '../network/simulated-network.ts';
import type { Plan } from '../plan/plan.ts';
import type { Scheduler } from '../time/scheduler.ts';
import type { SimulatedProcess } from './simulated-process.ts';

export interface LogRecord {
  readonly process: SimulatedProcess;
  readonly level: 'debug' | 'info' | 'warn' | 'error';
  readonly event: string;
  readonly fields: LogFields;
}

/** What all machines of a run share. */
export interface Surroundings {
  readonly plan: Plan;
  readonly scheduler: Scheduler;
  readonly network: SimulatedNetwork;
  readonly backupStore: SimulatedBackupStore;
  note(actor: string, text: string): void;
  log(record: LogRecord): void;
  /** A process has got a new server. */
  serving(server: KiwiServer, process: SimulatedProcess): void;
}
