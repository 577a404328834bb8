import { noReport } from '@kiwi/admin-api/health';
import { Processes } from '@kiwi/rpc';
import type { ProcessName } from '@kiwi/rpc';
import {
  allShards,
  foundingMap,
  machineOf,
  processCountOf,
  withMachine,
  withShard,
} from '@kiwi/sharding';
import type { ClusterMap, Machine, ShardMember, ShardRecord } from '@kiwi/sharding';
import type { ClusterEvent, LoadPoint, NodeState } from '../browser/console-data.ts';
import { processKey } from '../browser/shards-data.ts';
import type { NodeReport, ReportQuestion } from '../stream/node-report.ts';

export const healthyState: NodeState = {
  version: '0.1.0',
  uptimeMs: 1000,
  loading: false,
  suspended: null,
  warnings: [],
  clients: 0,
  blockedClients: 0,
  memoryBytes: 10,
  memoryBytesMax: 100,
  diskBytes: 100,
  diskUsedBytes: 50,
  hits: 0,
  misses: 0,
  evicted: 0,
  slowCallId: -1,
  lagEntries: {},
  standbyLagMs: {},
  findings: [],
};

const machineAt = (id: number): Machine => ({
  id,
  host: `m${id}`,
  port: 7379,
  clientHost: `10.0.0.${id}`,
  clientPort: 7379,
  zone: '',
  isLeaving: false,
  version: 0,
});

/** A process. Unless a spec says otherwise, it agrees with the map. */
export interface MadeUpProcess {
  behaviour: 'answers' | 'dead' | 'frozen';
  group: { term?: number; leaderId?: number | null };
  /** The members that it has not heard from. */
  failed: number[];
  state: Partial<NodeState>;
  /** Reads per second. */
  load: number;
  readonly points: LoadPoint[];
  readonly events: ClusterEvent[];
}

/** Three machines with shards, as machine 1 sees them. Each shard has 100 keys. */
export class MadeUpMachines extends Processes {
  readonly machine = 1;
  readonly self = { machine: 1, shard: 0 };
  nowMs = 1_000_000;
  questions = 0;
  #map: ClusterMap;
  readonly #processes = new Map<string, MadeUpProcess>();

  /** Machine 1 leads shard 0, machine 2 shard 1, and so on. */
  constructor(shardCount: number) {
    super();
    const map = foundingMap([1, 2, 3].map(machineAt), shardCount, 3);
    const shards = map.shards.map((one, i) => ({ ...one, term: 1, leader: (i % 3) + 1 }));
    this.#map = { ...map, shards };
  }

  get all(): ProcessName[] {
    return this.#map.machines.flatMap((one) =>
      allShards(processCountOf(this.#map, one)).map((shard) => ({ machine: one.id, shard })),
    );
  }

  get map(): ClusterMap {
    return this.#map;
  }

  add(machine: number): void {
    this.#map = withMachine(this.#map, machineAt(machine));
  }

  /** A machine starts again, with this many processes. */
  restart(machine: number, processes: number): void {
    this.#map = withMachine(this.#map, { ...machineAt(machine), processes, version: 1 });
  }

  /** The leader of a shard publishes a change. */
  publish(shard: number, change: Partial<ShardRecord>): void {
    const known = this.#map.shards[shard] as ShardRecord;
    this.#map = withShard(this.#map, shard, { ...known, ...change, version: known.version + 1 });
  }

  process(machine: number, shard: number): MadeUpProcess {
    const key = processKey(machine, shard);
    const process = this.#processes.get(key) ?? {
      behaviour: 'answers',
      group: {},
      failed: [],
      state: {},
      load: 10,
      points: [],
      events: [],
    };
    this.#processes.set(key, process);
    return process;
  }

  processesOn(machine: number): MadeUpProcess[] {
    return this.#map.shards.map((_, shard) => this.process(machine, shard));
  }

  /** A second passes, and each process measures its load. */
  second(): void {
    this.nowMs += 1_000;
    for (const { id } of this.#map.machines) {
      for (const [shard, { points, load }] of this.processesOn(id).entries()) {
        const share = this.#memberOn(id, shard) === undefined ? 0 : 1;
        points.push({
          atMs: this.nowMs,
          reads: share * load,
          writes: 0,
          others: 0,
          readMs: null,
          writeMs: null,
          diskMs: null,
          bytesIn: 0,
          bytesOut: 0,
          keys: share * 100,
          memoryBytes: share * 10,
        });
      }
    }
  }

  protected send(
    { machine, shard }: ProcessName,
    _name: string,
    question: unknown,
  ): Promise<unknown> {
    this.questions++;
    const { behaviour } = this.process(machine, shard);
    if (behaviour === 'dead') return Promise.reject(new Error('the connection was refused'));
    if (behaviour === 'frozen') return new Promise(() => undefined);
    return Promise.resolve(this.#report(machine, shard, question as ReportQuestion));
  }

  #report(machine: number, shard: number, question: ReportQuestion): NodeReport {
    const { group, failed, state, points, events } = this.process(machine, shard);
    const record = this.#map.shards[shard] ?? { term: 0, leader: null, members: [] };
    const own = this.#memberOn(machine, shard);
    const { term = record.term, leaderId = record.leader } = group;
    const members = record.members.map(({ id, isVoter }) => ({
      id,
      address: `m${id}:7379`,
      roundTripMs: null,
      isLeader: id === leaderId,
      isSelf: id === own?.id,
      role: isVoter ? ('voter' as const) : ('learner' as const),
      health: failed.includes(id) ? ('failed' as const) : ('healthy' as const),
    }));
    return {
      nowMs: this.nowMs,
      state: { ...healthyState, ...state },
      report: { ...noReport, metrics: [] },
      points: points.filter(({ atMs }) => atMs > question.pointsAfterMs),
      events: events.filter(({ atMs }) => atMs > question.eventsAfterMs),
      group:
        own === undefined ? { term: 0, leaderId: null, members: [] } : { term, leaderId, members },
    };
  }

  #memberOn(machine: number, shard: number): ShardMember | undefined {
    return this.#map.shards[shard]?.members.find(({ id }) => machineOf(id) === machine);
  }
}
