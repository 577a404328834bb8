import type { Clock } from '@kiwi/kernel';
import { footprintOf, reserveShare, wholeBytes } from '@kiwi/memory';
import { machineOf } from '@kiwi/sharding';
import type { MemberCapacity } from './member-capacity.ts';
import type { MemberComponents } from '../member-components.ts';
import type { ShardPeers } from '../shard-peers.ts';
import type { MachineMemory, MemoryUser } from './machine-memory.ts';
import { measureCapacity } from './member-capacity.ts';
import { askAll, forecastCapacity } from './capacity-forecast.ts';
import type { Member, CapacityForecast, SizedTransfer } from './capacity-forecast.ts';
import { processName, shortageOf } from './shortage.ts';

/** The answers of the members serve all moves of this long, as far as their room goes. */
const validMs = 1_000;
/** A member that takes longer is far behind or down, and the shard goes on without it. */
const answerMs = 500;
/** A shard that has filled this much of its fair share will not get much more. */
const fairShareMin = 0.9;

type Peers = Pick<ShardPeers, 'own' | 'map' | 'serve' | 'call'>;

/** Finds out whether shards have room for the keys that are to come. */
export class ShardCapacity {
  readonly #index: number;
  readonly #peers: Peers;
  readonly #clock: Pick<Clock, 'now'>;
  readonly #ownCapacity: (bytes: number) => MemberCapacity;
  #answers: readonly Member[] = [];
  #askedMs = -Infinity;
  #takenBytes = 0;

  /** @param ownCapacity see {@link roomOf} */
  constructor(
    index: number,
    peers: Peers,
    clock: Pick<Clock, 'now'>,
    ownCapacity: (bytes: number) => MemberCapacity,
  ) {
    this.#index = index;
    this.#peers = peers;
    this.#clock = clock;
    this.#ownCapacity = ownCapacity;
    peers.serve(measureCapacity, ({ bytes }) => ownCapacity(bytes));
  }

  /**
   * Says why a member of this shard cannot take so many more bytes now, or returns null. Members
   * that do not answer do not count. It also asks their machines for that memory, so a refusal may
   * end within two seconds. It never rejects.
   */
  async refusalOf(bytes: number): Promise<string | null> {
    const isFresh = this.#clock.now() - this.#askedMs < validMs;
    if (!isFresh || this.#shortage(bytes) !== null) await this.#askMembers(Math.ceil(bytes));
    const refusal = this.#shortage(bytes);
    if (refusal === null) this.#takenBytes += bytes;
    return refusal;
  }

  /** Says beforehand whether these transfers fit. Their targets need not be founded yet. */
  forecast(transfers: readonly SizedTransfer[]): Promise<CapacityForecast> {
    return forecastCapacity(this.#peers.map, transfers, (...place) => this.#ask(...place, 0));
  }

  #shortage(bytes: number): string | null {
    const shortages = (bytes === 0 ? [] : this.#answers).flatMap(
      (one) => shortageOf(processName(one), one.capacity, this.#takenBytes + bytes) ?? [],
    );
    return shortages[0] ?? null;
  }

  async #askMembers(bytes: number): Promise<void> {
    const { map, own } = this.#peers;
    const members =
      map.shards[this.#index]?.members.filter(({ health }) => health !== 'down') ?? [];
    const machines = new Set([own.id, ...members.map(({ id }) => machineOf(id))]);
    const places = [...machines].map((machine) => ({ machine, shard: this.#index }));
    this.#answers = await askAll(places, (...place) => this.#ask(...place, bytes, answerMs));
    this.#askedMs = this.#clock.now();
    this.#takenBytes = 0;
  }

  async #ask(machine: number, shard: number, bytes: number, timeoutMs?: number) {
    const peers = this.#peers;
    if (machine === peers.own.id && shard === this.#index) return this.#ownCapacity(bytes);
    return peers.call({ machine, shard }, measureCapacity, { bytes }, timeoutMs);
  }
}

/** @param bytes what is about to arrive. With 0, the caller only looks. */
export function roomOf(
  { coordinator, redis, capacity, diskWatch }: MemberComponents,
  machine: MachineMemory,
  bytes: number,
): MemberCapacity {
  const { keyspace, settings } = redis.context;
  const { ledger, refusal } = coordinator.memory;
  const usedBytes = ledger.heldBytes;
  const isOnDisk = keyspace.disk !== null || keyspace.diskSettings.memoryBytes !== null;
  if (bytes > 0) machine.expect(isOnDisk ? 0 : bytes);
  const { spareBytes } = diskWatch;
  const machineBytes = capacity.machineBytes - machine.usedBytes;
  return {
    shareBytes: wholeBytes(ledger.freeForKeys('memory')),
    processBytes: wholeBytes(capacity.processBytes - usedBytes),
    machineBytes: wholeBytes(machineBytes),
    heapBytes: wholeBytes(ledger.freeForKeys('heap')),
    allowedBytes:
      settings.maxmemoryBytes === 0 ? null : wholeBytes(ledger.freeForKeys('maxmemory')),
    diskBytes: spareBytes === null ? null : wholeBytes(spareBytes),
    dataBytes: wholeBytes(keyspace.contentBytes),
    heapDataBytes: wholeBytes(Math.min(keyspace.heapBytes, keyspace.contentBytes)),
    isOnDisk,
    evicts: ledger.evicts && refusal === null,
    hasFairShare: usedBytes >= machine.shareOf(capacity.machineBytes).fairBytes * fairShareMin,
    headroomBytes: wholeBytes(capacity.machineBytes * reserveShare - Math.min(0, machineBytes)),
    footprint: footprintOf(ledger),
  };
}

/** @param member gives the present components, if there are any yet */
export function memoryUser(member: () => MemberComponents | undefined): MemoryUser {
  return {
    isLeader: () => member()?.coordinator.isLeader === true,
    usage() {
      const components = member();
      if (components === undefined || components.persistence.loading !== null) return null;
      const usedBytes = components.coordinator.memory.ledger.heldBytes;
      return { usedBytes, dataBytes: components.redis.context.keyspace.contentBytes };
    },
  };
}
