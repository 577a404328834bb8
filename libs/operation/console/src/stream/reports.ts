import type { Processes } from '@kiwi/rpc';
import { processKey } from '../browser/shards-data.ts';
import { MemberRecord } from './member-record.ts';
import { observe } from './node-report.ts';
import type { NodeReport } from './node-report.ts';

/** The past load of all processes together that a new page gets. It is about 2 MB. */
const pastPointsMax = 10_000;

/** Asks every process of the cluster for its state while somebody looks at this one. */
export class Reports {
  /** Unix ms. */
  readonly wallClock: () => number;
  readonly #processes: Processes;
  #records = new Map<string, MemberRecord>();

  constructor(processes: Processes, wallClock: () => number) {
    this.#processes = processes;
    this.wallClock = wallClock;
  }

  get areSettled(): boolean {
    return this.#records.values().every(({ isSettled }) => isSettled);
  }

  /** Asks for what is new. The reports arrive later. */
  ask(): void {
    const before = this.#records;
    const { all } = this.#processes;
    const pointsMax = Math.ceil(pastPointsMax / all.length);
    this.#records = new Map();
    for (const process of all) {
      const key = processKey(process.machine, process.shard);
      const record = before.get(key) ?? new MemberRecord();
      this.#records.set(key, record);
      void record.ask(
        (question) => this.#processes.call(process, observe, { ...question, pointsMax }),
        this.wallClock,
      );
    }
  }

  recordOf(machine: number, shard = 0): MemberRecord | undefined {
    return this.#records.get(processKey(machine, shard));
  }

  /** It is null if the process has not answered lately. */
  of(machine: number, shard = 0): NodeReport | null {
    return this.recordOf(machine, shard)?.reportAt(this.wallClock()) ?? null;
  }

  /** Nobody looks any more. */
  clear(): void {
    this.#records.clear();
  }
}
