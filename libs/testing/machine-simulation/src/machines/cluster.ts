import type { Cancel } from '@kiwi/kernel';
import type { SeededRandom } from '@kiwi/kernel/testing';
import { keySlot } from '@kiwi/keyspace';
import { shardOfSlot } from '@kiwi/sharding';
import type { ClusterMap } from '@kiwi/sharding';
import type { Settings } from '../plan/plan.ts';
import { Machine } from './machine.ts';
import type { SimulatedProcess } from './simulated-process.ts';
import { SlotHistory } from './slot-history.ts';
import type { LogRecord, Surroundings } from './surroundings.ts';

/** The machines of a run. */
export class Cluster {
  readonly slots: SlotHistory;
  /** The settings that a new machine gets. */
  readonly settings: Settings;
  readonly #surroundings: Surroundings;
  readonly #random: SeededRandom;
  readonly #logListeners = new Set<(record: LogRecord) => void>();
  #machines: readonly Machine[] = [];
  #lastId = 0;

  /** Creates the first machines, without starting them. */
  constructor(surroundings: Omit<Surroundings, 'log'>, random: SeededRandom) {
    const log = (record: LogRecord): void => {
      for (const listener of this.#logListeners) listener(record);
    };
    this.#surroundings = { ...surroundings, log };
    this.#random = random;
    const { machines, shards, isStandalone, hasForwarder, settings } = surroundings.plan;
    this.slots = new SlotHistory(surroundings.scheduler, shards);
    this.settings = { ...settings };
    const ids = Array.from({ length: machines }, (_, i) => i + 1);
    const members = ids.map((id) => `${id}:${hostOf(id)}:7379`).join();
    while (this.#lastId < machines) this.add(isStandalone ? {} : { 'cluster-members': members });
    if (hasForwarder) this.add();
  }

  /** The machines that have not been retired, whether they are up or not. */
  get machines(): readonly Machine[] {
    return this.#machines;
  }

  /** Whether some machine runs under a supervisor, even if only one shard is in use. */
  get hasShards(): boolean {
    return this.#machines.some(({ hasSupervisor }) => hasSupervisor);
  }

  /** The number of Raft groups. Those of a resharding may be without slots. */
  get groups(): number {
    const map = this.leaderOf(0)?.server?.components.shard?.map ?? this.#newestMap;
    return Math.max(this.slots.table.count, map?.shards.length ?? 0);
  }

  /** The groups that a leader of shard 0 has founded go on while that shard has no leader. */
  get #newestMap(): ClusterMap | undefined {
    const maps = this.processes.flatMap(({ server }) => server?.components.shard?.map ?? []);
    return maps.sort((a, b) => (b.generation ?? 0) - (a.generation ?? 0))[0];
  }

  /** The addresses of all their processes. Each of them serves every key. */
  get addresses(): string[] {
    return this.#machines.flatMap((machine) => machine.addresses);
  }

  /** The processes that have not ended, with the supervisors. */
  get processes(): SimulatedProcess[] {
    return this.#machines.flatMap((machine) => machine.processes);
  }

  /**
   * Creates a machine with a new id and the common settings, without starting it. By default, it
   * asks the present machines to add it.
   */
  add(
    settings: Settings = { 'cluster-join': this.#machines.map(({ address }) => address).join() },
  ): Machine {
    const id = ++this.#lastId;
    const all = { ...this.settings, ...settings };
    const machine = new Machine(id, hostOf(id), all, this.#surroundings, this.#random.fork());
    this.#machines = [...this.#machines, machine];
    return machine;
  }

  /** Kills a machine that is no member any more. Clients and checks forget it. */
  retire(machine: Machine): void {
    machine.kill();
    this.#machines = this.#machines.filter((one) => one !== machine);
  }

  /** The process that takes itself for the leader of the shard in the highest term, or null. */
  leaderOf(shard: number): SimulatedProcess | null {
    const termOf = ({ server }: SimulatedProcess) => server?.components.raft.status.term ?? 0;
    const leaders = this.processes.filter(
      (process) => process.shard === shard && process.server?.components.raft.role === 'leader',
    );
    return leaders.sort((a, b) => termOf(b) - termOf(a))[0] ?? null;
  }

  /** Passes every record that a process logs to the listener. */
  onLog(listener: (record: LogRecord) => void): Cancel {
    this.#logListeners.add(listener);
    return () => void this.#logListeners.delete(listener);
  }
}

/** Keeps other faults from stopping or starting these machines while the action runs. */
export async function reserving(
  machines: readonly Machine[],
  action: () => Promise<void>,
): Promise<void> {
  for (const machine of machines) machine.isReserved = true;
  await action();
  for (const machine of machines) machine.isReserved = false;
}

/** The shard of a key until slots move. */
export function shardOfKey(key: string, shards: number): number {
  return shardOfSlot(keySlot(key), shards);
}

function hostOf(id: number): string {
  return `10.0.0.${id}`;
}
