import { isStandby, processCountOf, standbysOf, votersOf } from './cluster-map.ts';
import type { ClusterMap, Machine, ShardRecord } from './cluster-map.ts';
import { foundingRecord } from './groups.ts';
import { allShards } from './slots.ts';

/** A member of a shard goes to another machine of its site. */
export interface Move {
  readonly shard: number;
  /** Null: the shard has too few voters and gains one. */
  readonly from: number | null;
  readonly to: number;
}

/**
 * Which machines have the voters of each shard, and which moves would improve that. The standby
 * site places its standbys by the same rules, so they count as its voters here.
 */
export class Placement {
  /** For each shard. */
  readonly voters: (readonly number[])[];
  readonly #map: ClusterMap;
  readonly #machines: ReadonlyMap<number, Machine>;
  readonly #loads = new Map<number, number>();

  constructor(map: ClusterMap, site: 'main' | 'standby' = 'main') {
    const ofStandbys = site === 'standby';
    const machines = map.machines.filter(({ id }) => isStandby(map, id) === ofStandbys);
    this.#map = map;
    this.#machines = new Map(machines.map((machine) => [machine.id, machine]));
    this.voters = map.shards.map((one) => (ofStandbys ? standbysOf(map, one) : votersOf(one)));
    for (const machine of this.voters.flat()) this.#count(machine, 1);
  }

  /** The most useful move of one of these shards to one of these machines, or null. */
  bestMove(
    shards: readonly number[] = allShards(this.voters.length),
    targets: readonly number[] = [...this.#machines.keys()],
  ): Move | null {
    let best: Move | null = null;
    let bestGain = 0;
    for (const shard of shards) {
      for (const from of [null, ...(this.voters[shard] ?? [])]) {
        for (const to of targets) {
          const gain = this.#gainOf({ shard, from, to });
          if (gain > bestGain) {
            best = { shard, from, to };
            bestGain = gain;
          }
        }
      }
    }
    return best;
  }

  /** The machines that may take a voter which the shard lacks, the least loaded first. */
  takersOf(shard: number): number[] {
    const takers = [...this.#machines.keys()].filter(
      (to) => this.#gainOf({ shard, from: null, to }) > 0,
    );
    return takers.sort((a, b) => this.#loadOf(a) - this.#loadOf(b));
  }

  apply({ shard, from, to }: Move): void {
    this.voters[shard] = [...(this.voters[shard] ?? []).filter((one) => one !== from), to];
    if (from !== null) this.#count(from, -1);
    this.#count(to, 1);
  }

  /** A leaving machine that is not the shard's last voter. Ask once no move can replace it. */
  spareVoterOf(shard: number): number | undefined {
    const voters = this.voters[shard] ?? [];
    const leaving = voters.filter((id) => this.#machines.get(id)?.isLeaving === true);
    return voters.length > leaving.length ? leaving[0] : undefined;
  }

  /** The standby that a shard can do without, once a move has given it the successor. */
  surplusOf(shard: number): number | undefined {
    const all = this.voters[shard] ?? [];
    const without = (id: number) => all.filter((one) => one !== id);
    const misplaced = all.find((id) => !this.#fits(id, without(id)));
    if (all.length > this.#map.replicas)
      return misplaced ?? all.toSorted((a, b) => this.#loadOf(b) - this.#loadOf(a))[0];
    // A standby may leave without a successor, because no quorum needs it.
    return this.bestMove([shard]) === null ? misplaced : undefined;
  }

  /** Gives voters to shards that have none, and moves no other shard. */
  found(shards: readonly number[]): void {
    for (const shard of shards) {
      this.voters[shard] = [];
      for (let voter = 0; voter < this.#map.replicas; voter++) {
        const move = this.bestMove([shard]);
        if (move !== null) this.apply(move);
      }
    }
    this.improve(shards);
  }

  /** Applies moves until none is useful, and returns them. */
  improve(shards?: readonly number[]): Move[] {
    const moves: Move[] = [];
    for (let move = this.bestMove(shards); move !== null; move = this.bestMove(shards)) {
      this.apply(move);
      moves.push(move);
    }
    return moves;
  }

  /**
   * Above 0 for a useful move. Missing voters come first, then misplaced ones, then uneven loads.
   * No useful move undoes another, so rebalancing ends.
   */
  #gainOf({ shard, from, to }: Move): number {
    const voters = this.voters[shard] ?? [];
    const staying = voters.filter((machine) => machine !== from);
    if (voters.includes(to) || !this.#fits(to, staying) || !this.#runs(to, shard)) return 0;
    const aboveAnyLoad = this.voters.length + 1;
    const load = this.#loadOf(to);
    if (from === null) return voters.length < this.#map.replicas ? 3 * aboveAnyLoad - load : 0;
    return this.#fits(from, staying) ? this.#loadOf(from) - load - 1 : 2 * aboveAnyLoad - load;
  }

  /** Whether a machine may have a voter of a shard whose other voters are on `others`. */
  #fits(id: number, others: readonly number[]): boolean {
    const machine = this.#machines.get(id);
    if (machine === undefined || machine.isLeaving) return false;
    const { zone } = machine;
    return zone === '' || others.every((other) => this.#machines.get(other)?.zone !== zone);
  }

  #runs(id: number, shard: number): boolean {
    return shard < processCountOf(this.#map, this.#machines.get(id) as Machine);
  }

  #loadOf(machine: number): number {
    return this.#loads.get(machine) ?? 0;
  }

  #count(machine: number, voters: number): void {
    this.#loads.set(machine, this.#loadOf(machine) + voters);
  }
}

/** The map of a new cluster. Every founder computes the same one from its configuration. */
export function foundingMap(
  machines: readonly Machine[],
  shardCount: number,
  replicas: number,
): ClusterMap {
  const shards = allShards(shardCount).map(() => foundingRecord([]));
  const empty = { clusterId: '', replicas, machines, shards };
  const placement = new Placement(empty);
  placement.found(allShards(shardCount));
  return { ...empty, shards: placement.voters.map((voters) => foundingRecord(voters)) };
}

/** The machines of the first voters of each group that the map lacks below `count`. */
export function foundersFor(map: ClusterMap, count: number): number[][] {
  const placement = new Placement(map);
  placement.found(allShards(count).slice(map.shards.length));
  return placement.voters.slice(map.shards.length).map((ids) => ids.toSorted((a, b) => a - b));
}

/** Everything that rebalancing would do. */
export function plannedMoves(map: ClusterMap): Move[] {
  return [...new Placement(map).improve(), ...new Placement(map, 'standby').improve()];
}

/**
 * The shards that cannot do without the leaving machines, because no other may take their place. A
 * shard with too few copies needs only one, or a small cluster could never replace a machine.
 */
export function strandedShards(map: ClusterMap): number[] {
  const placement = new Placement(map);
  placement.improve();
  const leaving = new Set(map.machines.filter(({ isLeaving }) => isLeaving).map(({ id }) => id));
  return allShards(map.shards.length).filter((shard) => {
    const planned = placement.voters[shard] ?? [];
    const staying = planned.filter((id) => !leaving.has(id));
    const isComplete = votersOf(map.shards[shard] as ShardRecord).length >= map.replicas;
    return staying.length < planned.length && staying.length < (isComplete ? map.replicas : 1);
  });
}
