import { examine, quorumOf } from '@kiwi/admin-api/health';
import type { Finding } from '@kiwi/admin-api/health';
import {
  allShards,
  hotShards,
  machineOf,
  machinesOf,
  nextStep,
  plannedMoves,
  processCountOf,
  slotCountOf,
  tableOf,
} from '@kiwi/sharding';
import type { ClusterMap, Machine, RebalancingStep, SlotRanges } from '@kiwi/sharding';
import type { ClusterEvent, LoadPoint } from '../browser/console-data.ts';
import { processKey, shardEventsMax } from '../browser/shards-data.ts';
import type {
  ConsoleMove,
  ConsoleShard,
  ShardEvent,
  ShardsUpdate,
} from '../browser/shards-data.ts';
import { groupFindings } from '../stream/group-findings.ts';
import type { Watch } from '../stream/live-streams.ts';
import type { Reports } from '../stream/reports.ts';
import { assessShard, healthOf } from './assess-shard.ts';

/** A shard's load is the mean of this time, so that one busy second does not make it hot. */
const loadMs = 5_000;

/** What follows from a map alone. */
interface Plan {
  readonly map: ClusterMap;
  readonly moves: readonly ConsoleMove[];
  /** Those of the shards in use. */
  readonly slots: readonly SlotRanges[];
}

/** What this process knows about its cluster with shards. */
export interface ShardedCluster {
  readonly machine: number;
  readonly map: ClusterMap;
}

/** Makes the messages to the page of a cluster with shards. */
export class ShardsWatch implements Watch {
  /** The first question to a process has to dial it. */
  readonly firstWaitMs = 2_500;
  readonly reports: Reports;
  readonly #cluster: ShardedCluster;
  /** Planning is expensive, and the map rarely changes. */
  #plan: Plan | null = null;

  constructor(cluster: ShardedCluster, reports: Reports) {
    this.#cluster = cluster;
    this.reports = reports;
  }

  update(seen: Map<string, number>): ShardsUpdate {
    const isFirst = seen.size === 0;
    const { map } = this.#cluster;
    const machines = machinesOf(map).filter(({ id }) => !this.#isNew(map, id));
    const points: Record<string, readonly LoadPoint[]> = {};
    const events: ShardEvent[] = [];
    for (const machine of machines) {
      const { id } = machine;
      for (const shard of allShards(processCountOf(map, machine))) {
        const key = processKey(id, shard);
        const news = this.reports.recordOf(id, shard)?.newsFor(seen, key);
        points[key] = news?.points ?? [];
        events.push(...(news?.events ?? []).map((event) => ofMachines(event, shard)));
      }
    }
    if (this.#plan?.map !== map) this.#plan = planOf(map);
    const shards = this.#shardsOf(this.#plan, machines);
    const spares = this.#sparesOf(map, machines);
    const groups = [...shards, ...spares].map((row) => healthOf(row, this.#findingsOf(row)));
    const hot = shards
      .filter(({ isHot }) => isHot)
      .map(({ index, load }) => ({ shard: index, load }));
    const shown = machines.map(
      ({ id, clientHost: host, clientPort, zone, isLeaving, processes }) => ({
        id,
        zone,
        isLeaving,
        isSelf: id === this.#cluster.machine,
        hasShards: processes !== 0,
        address: `${host.includes(':') ? `[${host}]` : host}:${clientPort}`,
      }),
    );
    const resharding = map.shards[0]?.resharding ?? null;
    return {
      atMs: this.reports.wallClock(),
      isFirst,
      machines: shown,
      shards,
      spares,
      resharding,
      findings: examine({ hasShards: true, machines: shown, groups, resharding, hot }),
      spareVoters: Math.min(
        ...groups.filter((one) => one.isInUse).map((one) => quorumOf(one).spare),
      ),
      moves: this.#plan.moves,
      points,
      events: events.sort((a, b) => a.atMs - b.atMs).slice(-shardEventsMax),
    };
  }

  #findingsOf({ index, processes }: Pick<ConsoleShard, 'index' | 'processes'>): Finding[] {
    const members = processes.filter(({ role }) => role !== 'forwarder');
    const answers = members.flatMap(({ machine }) => this.reports.of(machine, index) ?? []);
    return groupFindings(answers, this.reports.wallClock());
  }

  /** A machine that was just added would look unreachable until it has had time to answer. */
  #isNew({ shards }: ClusterMap, machine: number): boolean {
    const isMember = shards.some(({ members }) =>
      members.some(({ id }) => machineOf(id) === machine),
    );
    const records = allShards(shards.length).flatMap(
      (shard) => this.reports.recordOf(machine, shard) ?? [],
    );
    return !isMember && (records.length === 0 || records.some(({ isSettled }) => !isSettled));
  }

  #shardsOf({ map, slots }: Plan, machines: readonly Machine[]): readonly ConsoleShard[] {
    const shards = map.shards.map((record, index) => {
      // Only the leader knows whether a node without shards lives.
      const answerOf = ({ id, processes }: Machine) =>
        processes === 0 ? ('unsharded' as const) : this.reports.of(id, index);
      const answers = new Map(machines.map((machine) => [machine.id, answerOf(machine)]));
      const assessment = assessShard(record, answers);
      const loads = assessment.processes
        .filter(({ role, state }) => role !== 'forwarder' && state !== null)
        .map(({ machine }) =>
          this.reports.recordOf(machine, index)?.points.after(this.reports.wallClock() - loadMs),
        )
        .map((points) => meanLoad(points ?? []));
      const load = loads.length === 0 ? null : Math.round(loads.reduce((a, b) => a + b));
      return {
        index,
        slots: slots[index] ?? [],
        isInUse: index < slots.length,
        load,
        ...assessment,
      };
    });
    // Shards with unequal numbers of slots cannot be compared.
    const counts = slots.map(slotCountOf);
    const isEven = Math.max(...counts) - Math.min(...counts) <= 1;
    const hot = isEven ? hotShards(shards.slice(0, slots.length).map(({ load }) => load)) : [];
    return shards.map((shard) => ({ ...shard, isHot: hot.includes(shard.index) }));
  }

  #sparesOf(map: ClusterMap, machines: readonly Machine[]): ShardsUpdate['spares'] {
    const count = Math.max(0, ...machines.map((machine) => processCountOf(map, machine)));
    return allShards(count)
      .slice(map.shards.length)
      .map((index) => {
        const asked = machines.filter(({ id }) => this.reports.recordOf(id, index)?.isSettled);
        const answers = asked.map(({ id }) => [id, this.reports.of(id, index)] as const);
        return { index, processes: assessShard(noGroup, new Map(answers)).processes };
      });
  }
}

const noGroup = { term: 0, members: [] };

function planOf(map: ClusterMap): Plan {
  const table = map.shards.length === 0 ? null : tableOf(map);
  const slots = table === null ? [] : allShards(table.count).map((shard) => table.slotsOf(shard));
  return { map, moves: movesOf(map), slots };
}

const meanLoad = (points: readonly LoadPoint[]): number =>
  points.reduce((sum, { reads, writes }) => sum + reads + writes, 0) / (points.length || 1);

/** People know machines. The id of a member only ends with that of its machine. */
function ofMachines({ node, fields, ...event }: ClusterEvent, shard: number): ShardEvent {
  const named = Object.entries({ ...fields }).map(([name, value]) => {
    const isMember = (name === 'leader' || name === 'member') && value !== null;
    return [name, isMember ? machineOf(Number(value)) : value] as const;
  });
  return { ...event, shard, node: machineOf(node), fields: Object.fromEntries(named) };
}

/** The move that has begun, and those that would follow it. */
function movesOf(map: ClusterMap): readonly ConsoleMove[] {
  const step = nextStep(map);
  if (step === null) return [];
  const planned = (after: ClusterMap) =>
    plannedMoves(after).map((move): ConsoleMove => ({ ...move, stage: 'planned' }));
  const { shard, type, member, replaced, basis } = step;
  if (type === 'switch') return [];
  if (type === 'add') return planned(map);
  if (type === 'remove') {
    return [{ shard, from: machineOf(member), to: null, stage: 'finishing' }, ...planned(map)];
  }
  const hasCaughtUp = basis.some(({ id, health }) => id === member && health === 'steady');
  const begun: ConsoleMove = {
    shard,
    from: replaced === null ? null : machineOf(replaced),
    to: machineOf(member),
    stage: hasCaughtUp ? 'copied' : 'copying',
  };
  return [begun, ...planned(afterPromotion(map, step))];
}

function afterPromotion(map: ClusterMap, step: RebalancingStep): ClusterMap {
  const members = step.basis
    .filter(({ id }) => id !== step.replaced)
    .map((one) => (one.id === step.member ? { ...one, isVoter: true } : one));
  const shards = map.shards.map((record, i) =>
    i === step.shard ? { ...record, members } : record,
  );
  return { ...map, shards };
}
