import { SeededRandom } from '@kiwi/kernel/testing';
import {
  foundingMap,
  machineOf,
  mergeMaps,
  nextHandOver,
  nextStep,
  shardOfSlot,
  slotsOf,
  votersOf,
  withMachine,
  withShard,
} from '@kiwi/sharding';
import type { ClusterMap, Machine, ShardRecord } from '@kiwi/sharding';
import type { SimulatedRequest } from '../application/request.ts';
import { encodeWrite, SimulatedShard } from './simulated-shard.ts';
import type { SlotHistories } from './simulated-shard.ts';

const roundMs = 100;
const replicas = 3;
const zoneOf = (machine: number): string => `zone ${machine % replicas}`;

/**
 * Several Raft groups on common machines, which crash and are cut off as a whole. Each machine has
 * its own cluster map, and any of them may rebalance by it, however old it is. The groups check the
 * rules of Raft. The world checks the rules of shards, and throws when one is broken.
 */
export class ShardedWorld {
  /** How often a machine has deleted a shard that moved away. */
  retirements = 0;
  readonly #random: SeededRandom;
  readonly #machines: readonly number[];
  readonly #shards: readonly SimulatedShard[];
  readonly #maps = new Map<number, ClusterMap>();
  readonly #crashed = new Set<number>();
  readonly #writes: { readonly slot: number; readonly request: SimulatedRequest }[] = [];
  #cutOff = new Set<number>();
  #version = 0;

  /** The first three machines found the cluster. */
  constructor(seed: number, shardCount: number, machineCount: number) {
    this.#random = new SeededRandom(seed);
    this.#machines = Array.from({ length: machineCount }, (_, i) => i + 1);
    const founders = this.#machines.slice(0, replicas).map((id) => this.#machine(id, false));
    const map = foundingMap(founders, shardCount, replicas);
    for (const id of this.#machines) this.#maps.set(id, map);
    this.#shards = map.shards.map(
      (record) => new SimulatedShard(this.#random.uint32(), votersOf(record), this.#machines),
    );
  }

  /** Everything that any machine knows. */
  get map(): ClusterMap {
    return [...this.#maps.values()].reduce(mergeMaps);
  }

  /** Adds a machine or marks it as leaving, at any machine. */
  announce(id: number, isLeaving: boolean): void {
    const at = this.#random.pick(this.#machines);
    this.#maps.set(at, withMachine(this.#mapOf(at), this.#machine(id, isLeaving)));
  }

  runWithFaults(rounds: number): void {
    for (let i = 0; i < rounds; i++) {
      if (this.#random.chance(0.08)) this.#strike();
      this.#round();
    }
  }

  /** Ends all faults and runs until nothing moves. Returns the number of acknowledged writes. */
  settle(): number {
    this.#heal();
    for (let round = 0, calm = 0; calm < 50; round++) {
      if (round > 3_000) throw new Error('rebalancing does not end');
      this.#round();
      calm = (nextStep(this.map) ?? nextHandOver(this.map)) === null ? calm + 1 : 0;
    }
    for (const { group } of this.#shards) group.demandConvergence();
    return this.#checkHistories();
  }

  #round(): void {
    const running = this.#machines.filter((id) => !this.#crashed.has(id));
    for (const machine of running) this.#act(machine);
    for (const { group } of this.#shards) group.runFor(roundMs);
  }

  #act(machine: number): void {
    const random = this.#random;
    let map = this.#mapOf(machine);
    const other = random.pick(this.#machines);
    if (this.#reaches(machine, other)) map = mergeMaps(map, this.#mapOf(other));
    const handOver = random.chance(0.05) ? nextHandOver(map) : null;
    for (const [index, shard] of this.#shards.entries()) {
      if (shard.retire(machine, map.shards[index] as ShardRecord)) this.retirements++;
      const record = shard.recordOn(machine, ++this.#version);
      if (record === null) continue;
      checkPlacement(index, record);
      map = withShard(map, index, record);
      if (handOver?.shard !== index) continue;
      shard.group.transferLeadership(
        shard.nodeOn(machine).id,
        shard.nodeOn(machineOf(handOver.to)).id,
      );
    }
    this.#maps.set(machine, map);
    const step = random.chance(0.2) ? nextStep(map) : null;
    if (step !== null) this.#askLeader(machine, step.shard, (shard, at) => shard.take(at, step));
    if (random.chance(0.3)) this.#write(machine);
  }

  /** The slots at the borders between shards are the ones that could end up in two of them. */
  #write(machine: number): void {
    const count = this.#shards.length;
    const { first, last } = slotsOf({ index: this.#random.below(count), count });
    const slot = this.#random.pick([first, last]);
    this.#askLeader(machine, shardOfSlot(slot, count), (shard, at) => {
      const request = shard.group.propose(
        shard.nodeOn(at).id,
        encodeWrite(slot, this.#writes.length),
      );
      this.#writes.push({ slot, request });
    });
  }

  #askLeader(from: number, index: number, ask: (shard: SimulatedShard, at: number) => void): void {
    const { leader } = this.#mapOf(from).shards[index] as ShardRecord;
    if (leader === null || !this.#reaches(from, machineOf(leader))) return;
    ask(this.#shards[index] as SimulatedShard, machineOf(leader));
  }

  /** Every slot has exactly one history, in its own shard, and it has every acknowledged write. */
  #checkHistories(): number {
    const histories = new Map<number, readonly number[]>();
    for (const [index, { group }] of this.#shards.entries()) {
      const { first, last } = slotsOf({ index, count: this.#shards.length });
      for (const [slot, history] of (group.leader?.stateMachine as SlotHistories).bySlot) {
        if (slot < first || slot > last)
          throw new Error(`slot ${slot} has a history in shard ${index}`);
        if (new Set(history).size < history.length)
          throw new Error(`slot ${slot} has a write twice`);
        histories.set(slot, history);
      }
    }
    let acknowledged = 0;
    for (const [write, { slot, request }] of this.#writes.entries()) {
      if (request.outcome?.type !== 'committed') continue;
      const position = request.outcome.results[0] as number;
      if (histories.get(slot)?.[position] !== write)
        throw new Error(`slot ${slot} has lost write ${write}`);
      acknowledged++;
    }
    return acknowledged;
  }

  #strike(): void {
    const fault = this.#random.pick(['crash', 'partition', 'heal']);
    if (fault === 'crash') {
      const machine = this.#random.pick(this.#machines);
      this.#crashed.add(machine);
      for (const shard of this.#shards) shard.group.crash(shard.nodeOn(machine).id);
      return;
    }
    this.#heal();
    if (fault === 'heal') return;
    this.#cutOff = new Set(this.#machines.filter(() => this.#random.chance(0.3)));
    for (const shard of this.#shards) {
      const side = (isCutOff: boolean) =>
        this.#machines
          .filter((id) => this.#cutOff.has(id) === isCutOff)
          .map((id) => shard.nodeOn(id).id);
      shard.group.partition(side(true), side(false));
    }
  }

  #heal(): void {
    for (const shard of this.#shards) {
      shard.group.heal();
      for (const machine of this.#crashed) shard.group.restart(shard.nodeOn(machine).id);
    }
    this.#crashed.clear();
    this.#cutOff.clear();
  }

  #reaches(from: number, to: number): boolean {
    return !this.#crashed.has(to) && this.#cutOff.has(from) === this.#cutOff.has(to);
  }

  #mapOf(machine: number): ClusterMap {
    return this.#maps.get(machine) as ClusterMap;
  }

  #machine(id: number, isLeaving: boolean): Machine {
    const address = { host: `m${id}`, port: 1, clientHost: `m${id}`, clientPort: 1 };
    return { id, ...address, zone: zoneOf(id), isLeaving, version: ++this.#version };
  }
}

function checkPlacement(shard: number, record: ShardRecord): void {
  const voters = votersOf(record);
  const machines = new Set(record.members.map(({ id }) => machineOf(id)));
  const isSpread = voters.length === replicas && new Set(voters.map(zoneOf)).size === replicas;
  if (isSpread && machines.size === record.members.length) return;
  throw new Error(`shard ${shard} is misplaced: ${JSON.stringify(record.members)}`);
}
