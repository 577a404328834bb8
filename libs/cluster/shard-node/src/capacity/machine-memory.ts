import { sumOf } from '@kiwi/kernel';
import type { Clock } from '@kiwi/kernel';
import { slotCount } from '@kiwi/keyspace';
import { reserveShare } from '@kiwi/memory';
import { allShards, foundingCountOf, machineOf, slotCountOf } from '@kiwi/sharding';
import type { ClusterMap, SlotTable } from '@kiwi/sharding';
import { budgetParts, memoryShares } from './memory-shares.ts';
import type { MemoryClaim, MemoryShare } from './memory-shares.ts';

/** By process. Null stands for one that has not loaded its data since the machine started. */
export type MemoryClaims = readonly (MemoryClaim | null)[];

export interface MachineMemoryHost {
  readonly index: number;
  readonly machine: number;
  readonly processCount: number;
  readonly map: ClusterMap;
  readonly table: SlotTable;
}

/** The member of this process. */
export interface MemoryUser {
  /** Null while it loads its data. */
  usage(): Pick<MemoryClaim, 'usedBytes' | 'dataBytes'> | null;
  isLeader(): boolean;
}

/** Keys that were announced and have not come by then need a new announcement. */
const awaitedMs = 10_000;

/**
 * This process's share of its machine's memory. The shards of a cluster that is as it was founded
 * have equal shares. After any change, the shares follow the data; see `memoryShares`.
 */
export class MachineMemory {
  readonly #host: MachineMemoryHost;
  readonly #clock: Pick<Clock, 'now'>;
  readonly #member: MemoryUser;
  #claims: MemoryClaims = [];
  #awaited = { levelBytes: 0, untilMs: -Infinity };
  /** What this process used when it had loaded its data. */
  #firstBytes: number | null = null;
  /** Each batch asks for the share, which changes only with these. */
  #known: (MemoryShare & Pick<MachineMemoryHost, 'map' | 'table'>) | null = null;

  constructor(host: MachineMemoryHost, clock: Pick<Clock, 'now'>, member: MemoryUser) {
    this.#host = host;
    this.#clock = clock;
    this.#member = member;
  }

  /** Takes the claims that the supervisor gives to all its processes, and returns the next own. */
  exchange(claims: MemoryClaims): MemoryClaim | null {
    const usage = this.#member.usage();
    this.#claims = claims;
    this.#known = null;
    if (usage === null) return null;
    this.#firstBytes ??= usage.usedBytes;
    const { index, table } = this.#host;
    const slots = this.#slotsOf(index);
    if (this.#clock.now() > this.#awaited.untilMs) return { ...usage, wantedBytes: 0, slots };
    const wantedBytes = Math.max(0, this.#awaited.levelBytes - usage.usedBytes);
    return { ...usage, wantedBytes, slots: Math.max(slots, Math.floor(slotCount / table.count)) };
  }

  /** Asks for room for keys that are about to arrive. The share grows within two seconds. */
  expect(bytes: number): void {
    const levelBytes = (this.#member.usage()?.usedBytes ?? 0) + bytes;
    this.#awaited = { levelBytes, untilMs: this.#clock.now() + awaitedMs };
  }

  /**
   * What this process may use. A follower cannot refuse data, and its leader evicts keys if it says
   * that it is full. So it says that only when the machine is, and not when its share lags behind.
   *
   * @param machineBytes what all processes may use together. It never changes.
   */
  capacityOf(machineBytes: number): number {
    const { bytes, reachableBytes } = this.shareOf(machineBytes);
    return this.#member.isLeader() ? bytes : reachableBytes;
  }

  shareOf(machineBytes: number): MemoryShare {
    const { map, table } = this.#host;
    if (this.#known?.map !== map || this.#known.table !== table) {
      this.#known = { ...this.#computeShare(machineBytes), map, table };
    }
    return this.#known;
  }

  /** This process's part of the machine's budget for data on disk. */
  budgetOf(machineBytes: number): number {
    if (this.#isAsFounded) return machineBytes / this.#localShards;
    const sizes = this.#allClaims?.map(({ dataBytes }) => dataBytes) ?? this.#localSlots;
    return machineBytes * (budgetParts(sizes)[this.#host.index] ?? 0);
  }

  /** What the processes use together, as far as they have told. */
  get usedBytes(): number {
    return sumOf(this.#claims.map((claim) => claim?.usedBytes ?? 0));
  }

  #computeShare(machineBytes: number): MemoryShare {
    const equalBytes = machineBytes / this.#localShards;
    if (this.#isAsFounded)
      return { bytes: equalBytes, reachableBytes: equalBytes, fairBytes: equalBytes };
    const { index } = this.#host;
    const claims = this.#allClaims;
    if (claims !== null) return memoryShares(machineBytes, claims)[index] as MemoryShare;
    // A share that is too small would evict keys, and the memory of those that load is not free.
    const fairBytes = (machineBytes * this.#slotsOf(index)) / Math.max(1, sumOf(this.#localSlots));
    const keptBytes = (this.#firstBytes ?? machineBytes) + machineBytes * reserveShare;
    const bytes = Math.min(machineBytes, Math.max(fairBytes, keptBytes));
    return { bytes, reachableBytes: bytes, fairBytes };
  }

  get #isAsFounded(): boolean {
    const { map, table } = this.#host;
    return table.highestEpoch === 0 && map.shards.length === foundingCountOf(map);
  }

  get #allClaims(): readonly MemoryClaim[] | null {
    const claims = this.#claims.filter((claim) => claim !== null);
    return claims.length === this.#host.processCount ? claims : null;
  }

  /** How many shards have a member on this machine. At least one. */
  get #localShards(): number {
    const { map, machine } = this.#host;
    const members = map.shards.flatMap((shard) => shard.members);
    return members.filter(({ id }) => machineOf(id) === machine).length || 1;
  }

  get #localSlots(): number[] {
    return allShards(this.#host.processCount).map((shard) => this.#slotsOf(shard));
  }

  #slotsOf(shard: number): number {
    const { map, machine, table } = this.#host;
    const isHere = map.shards[shard]?.members.some(({ id }) => machineOf(id) === machine);
    return isHere === true ? slotCountOf(table.slotsOf(shard)) : 0;
  }
}
