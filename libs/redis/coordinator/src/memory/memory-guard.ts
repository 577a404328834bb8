import { accessKindOf, isVolatile } from '@kiwi/keyspace';
import type { EvictionPolicy } from '@kiwi/keyspace';
import type { NodeId } from '@kiwi/raft-core';
import type { EvictionChoice } from './eviction-choice.ts';
import { FeedRoom } from './feed-room.ts';
import type { FeedRoomHost } from './feed-room.ts';
import { FullMembers } from './full-members.ts';
import { MemoryLimits, unlimitedCapacity } from './memory-limits.ts';
import type { MemoryCapacity, MemoryLimit, MemorySettings } from './memory-limits.ts';
import type { MemoryReport } from './memory-report.ts';
import { RealHeap } from './real-heap.ts';
import type { HeapFacts } from './real-heap.ts';

/**
 * What the leader's memory usage means for clients of all nodes. The numbers are sent to other
 * nodes.
 * - `none`: no restriction.
 * - `evicting`: keys are evicted, but more slowly than data is written, so connections are read
 *   more slowly.
 * - `full`: commands that may use memory are rejected.
 */
const memoryPressure = { none: 0, evicting: 1, full: 2 } as const;

export type MemoryPressure = (typeof memoryPressure)[keyof typeof memoryPressure];

/** What the guard needs of the coordinator. */
export interface MemoryGuardHost extends FeedRoomHost {
  readonly choice: EvictionChoice;
  /** Returns a uniform number in [0, 1). */
  readonly random: () => number;
  readonly isLeader: () => boolean;
  /**
   * Whether the cluster follows a Redis. As on any replica, `maxmemory` does not apply then, and no
   * key is evicted.
   */
  readonly isFollowing?: () => boolean;
  /** Deletes keys through a log entry. Calls back when the entry has been applied or lost. */
  evict(keys: ReadonlyMap<number, readonly string[]>, isVolatile: boolean, done: () => void): void;
  /** Whether the others need a report although the pressure is the same. */
  isReportDue(): boolean;
  /** Informs all other nodes. */
  announce(report: MemoryReport): void;
}

/**
 * Eviction does not keep up when the limit is exceeded by more than this and by more than a 32nd of
 * it.
 */
const slackBytesMin = 1 << 20;
const slackShare = 1 / 32;
/**
 * Nodes repeat their reports, because messages may be lost. The leader's report expires if it is
 * not repeated.
 */
const repeatMs = 500;
const validMs = 3_000;

/**
 * Keeps the data below `maxmemory` and below the capacity of each node. The leader decides, by its
 * own `maxmemory` and the capacity of the smallest member. It rejects commands, or chooses keys to
 * evict. Evictions are log entries, so that all nodes delete the same keys. The other nodes report
 * to the leader when they are full, and learn from it whether to reject commands.
 */
export class MemoryGuard {
  readonly #host: MemoryGuardHost;
  readonly #limits: MemoryLimits;
  readonly #fullMembers: FullMembers;
  readonly #feedRoom: FeedRoom;
  #measureOther = () => 0;
  #measureOtherHeap = () => 0;
  #realHeap: RealHeap | null = null;
  #policy: EvictionPolicy = 'noeviction';
  #pressure: MemoryPressure = memoryPressure.none;
  #announcedMs = -Infinity;
  #toldMs = -Infinity;
  /** Whether this node is not the leader and has no room for more data. */
  #isFullMember = false;
  /** This node's id while its own disk is full. */
  #ownFullDisk: NodeId | null = null;
  #fullDisk: NodeId | null = null;
  #isEvicting = false;
  #peakBytes = 0;
  #exceededSinceMs: number | null = null;
  #exceededMs = 0;

  constructor(host: MemoryGuardHost) {
    this.#host = host;
    this.#limits = new MemoryLimits(host.keyspace);
    this.#fullMembers = new FullMembers(host.keyspace);
    this.#feedRoom = new FeedRoom(host, this.#limits);
  }

  /**
   * Sets the limits. The settings object may change later.
   *
   * @param otherBytes the memory used outside the keyspace; called ten times a second
   * @param otherHeapBytes the part of it that shares the capacity of the heap with the data
   */
  limit(
    settings: MemorySettings,
    otherBytes: () => number,
    capacity: MemoryCapacity = unlimitedCapacity,
    otherHeapBytes: () => number = () => 0,
  ): void {
    this.#limits.settings = settings;
    this.#limits.capacity = capacity;
    this.#measureOther = otherBytes;
    this.#measureOtherHeap = otherHeapBytes;
    this.refresh();
  }

  /** From now on, a high heap makes this node full, whatever the estimates say. */
  watchHeap(facts: HeapFacts): void {
    this.#realHeap = new RealHeap(facts);
  }

  /** Memory in use: the estimate for the keyspace, plus the last measurement of everything else. */
  get usedBytes(): number {
    return this.#limits.usedBytes;
  }

  /** The part that `maxmemory` limits. */
  get countedBytes(): number {
    return this.#limits.countedBytes;
  }

  /** The highest value of `usedBytes` so far. */
  get peakBytes(): number {
    this.#peakBytes = Math.max(this.#peakBytes, this.usedBytes);
    return this.#peakBytes;
  }

  /** How long a limit has been exceeded, in total and currently, in ms. */
  get exceededMs(): { readonly total: number; readonly current: number } {
    const since = this.#exceededSinceMs;
    const current = since === null ? 0 : this.#host.now() - since;
    return { total: this.#exceededMs + current, current };
  }

  /** Whether commands that may use memory are rejected. */
  get isFull(): boolean {
    return this.#pressure === memoryPressure.full;
  }

  /** The member whose disk is the reason for `isFull`, or null. */
  get fullDisk(): NodeId | null {
    return this.isFull ? this.#fullDisk : null;
  }

  /** @param node this node while its disk can take no more data, and otherwise null */
  setFullDisk(node: NodeId | null): void {
    this.#ownFullDisk = node;
  }

  /** Whether a new value of this size fits, if necessary after evictions. */
  hasRoomFor(bytes: number): boolean {
    return bytes <= this.#limits.room;
  }

  /** How much data this node can hold, regardless of `maxmemory`. */
  get capacity(): MemoryCapacity {
    return this.#limits.capacity;
  }

  /** What the keyspace and a running command may take together on this node. */
  get ceiling(): MemoryCapacity {
    return this.#limits.ceiling;
  }

  /** What the keyspace leaves below the ceiling, while other things take so much memory. */
  workingRoom(otherBytes: number): MemoryCapacity {
    return this.#limits.workingRoom(otherBytes);
  }

  /** What keys may still take below `maxmemory`. It is Infinity unless that refuses writes. */
  get allowedBytes(): number {
    return this.#limits.allowedBytes;
  }

  /** See `MemoryLimits.spare`. */
  get spare(): MemoryLimits['spare'] {
    return this.#limits.spare;
  }

  /** The limit of this node that is exceeded, or null. */
  get exceededLimit(): MemoryLimit | null {
    return this.#limits.exceeded;
  }

  /**
   * The leader learns from it whether a member can hold no more data. `maxmemory` and full disks
   * do not matter here: a script that has begun to write may go on in spite of them.
   */
  get isUsedUp(): boolean {
    const { exceeded } = this.#limits;
    const isOwn = exceeded !== null && exceeded !== 'maxmemory';
    return isOwn || this.#fullMembers.isAnyOutOfMemory(this.#host.now());
  }

  /** Whether connections should be read more slowly. */
  get isOverloaded(): boolean {
    return this.#pressure === memoryPressure.evicting;
  }

  /** Call it after a change of the settings, and ten times a second. */
  refresh(): void {
    this.#limits.otherBytes = this.#measureOther();
    this.#limits.otherHeapBytes = this.#measureOtherHeap();
    const estimatedBytes = this.#host.keyspace.heapBytes + this.#limits.otherHeapBytes;
    this.#limits.realHeapCapacity = this.#realHeap?.capacityFor(estimatedBytes) ?? Infinity;
    this.#peakBytes = Math.max(this.#peakBytes, this.usedBytes);
    this.#followPolicy();
    if (!this.#host.isLeader()) {
      if (this.#host.now() - this.#toldMs > validMs) this.#pressure = memoryPressure.none;
      this.#tellLeader();
      return;
    }
    this.check();
    if (this.#host.isReportDue()) this.#announce(this.#pressure);
    else if (this.#pressure !== memoryPressure.none) this.#repeat(this.#pressure);
  }

  /**
   * On the leader: compares the memory in use with the limits, and evicts keys or rejects commands.
   * Feeds give way before that.
   */
  check(): void {
    if (!this.#host.isLeader()) return;
    const isFollowing = this.#host.isFollowing?.() === true;
    const ownExcess = this.#limits.excess(!isFollowing);
    const { settings, isFreeable } = this.#limits;
    this.#countExceeded(ownExcess > 0);
    const isMemberFull = this.#fullMembers.isAny(this.#host.now());
    this.#fullDisk = this.#ownFullDisk ?? this.#fullMembers.withFullDisk(this.#host.now());
    this.#feedRoom.check(this.isFull, isFollowing);
    // Eviction would not help, because a deletion frees space on disk only with a later merge.
    if (this.#fullDisk !== null) this.#become(memoryPressure.full);
    else if (ownExcess === 0 && !isMemberFull) this.#become(memoryPressure.none);
    else if (this.#feedRoom.makesUpFor(Math.max(ownExcess, this.#fullMembers.excess().bytes))) {
      this.#become(memoryPressure.evicting);
    } else if (isFollowing || settings.maxmemoryPolicy === 'noeviction' || !isFreeable) {
      this.#become(memoryPressure.full);
    } else if (!this.#isEvicting && this.#feedRoom.surplusBytes === 0) this.#evict(ownExcess);
  }

  /** The leader reports its memory pressure. */
  reported(pressure: MemoryPressure, fullDisk: NodeId | null = null): void {
    if (this.#host.isLeader()) return;
    this.#fullDisk = fullDisk;
    this.#pressure = pressure;
    this.#toldMs = this.#host.now();
  }

  /** Another member, which is not the leader, reports its capacity while it is full. */
  memberTold(member: NodeId, capacity: MemoryCapacity | null, isDiskFull = false): void {
    this.#fullMembers.reported(member, capacity, this.#host.now(), isDiskFull);
    if (capacity !== null) this.#feedRoom.memberIsFull(member, capacity);
  }

  /** The leader has changed or is unknown, so the last leader's report no longer counts. */
  leaderChanged(): void {
    this.#pressure = memoryPressure.none;
    this.#exceededSinceMs = null;
    this.#announcedMs = -Infinity;
    if (this.#host.isLeader()) this.check();
    else this.#tellLeader();
  }

  /**
   * A member that does not lead reports to the leader whether this node's capacity is exceeded.
   * `maxmemory` does not matter here, because the leader enforces its own.
   */
  #tellLeader(): void {
    const isFull = this.#limits.excess(false) > 0 || this.#ownFullDisk !== null;
    const pressure = isFull ? memoryPressure.full : memoryPressure.none;
    if (isFull !== this.#isFullMember || this.#host.isReportDue()) this.#announce(pressure);
    else if (isFull) this.#repeat(pressure);
    this.#isFullMember = isFull;
  }

  #evict(ownExcess: number): void {
    const { settings, exceeded } = this.#limits;
    const members = this.#fullMembers.excess();
    const excess = Math.max(ownExcess, members.bytes);
    if (excess === 0) {
      this.#become(memoryPressure.none);
      return;
    }
    const onHeap = excess === ownExcess ? exceeded === 'heap' : members.onHeap;
    const keys = this.#host.choice.choose(excess, onHeap, settings);
    if (keys.size === 0) {
      this.#become(memoryPressure.full);
      return;
    }
    const slack = Math.max(slackBytesMin, this.usedBytes * slackShare);
    this.#become(excess > slack ? memoryPressure.evicting : memoryPressure.none);
    this.#isEvicting = true;
    this.#host.evict(keys, isVolatile(this.#policy), () => (this.#isEvicting = false));
  }

  #followPolicy(): void {
    const { settings } = this.#limits;
    const { maxmemoryPolicy } = settings;
    if (maxmemoryPolicy === this.#policy) return;
    const kind = accessKindOf(maxmemoryPolicy);
    if (kind !== accessKindOf(this.#policy)) {
      this.#host.keyspace.trackAccess(kind, settings, this.#host.random);
    }
    this.#policy = maxmemoryPolicy;
  }

  #become(pressure: MemoryPressure): void {
    if (pressure === this.#pressure) return;
    this.#pressure = pressure;
    this.#announce(pressure);
  }

  #repeat(pressure: MemoryPressure): void {
    if (this.#host.now() - this.#announcedMs >= repeatMs) this.#announce(pressure);
  }

  #announce(pressure: MemoryPressure): void {
    this.#announcedMs = this.#host.now();
    const isFullMember = pressure === memoryPressure.full && !this.#host.isLeader();
    const fullDisk = this.#host.isLeader() ? this.fullDisk : this.#ownFullDisk;
    // The leader must not evict keys for a member whose memory does not depend on them.
    const isInMemory = this.#host.keyspace.disk === null;
    const capacity = isInMemory ? this.#limits.keyspaceCapacity : unlimitedCapacity;
    this.#host.announce({
      pressure,
      ...(fullDisk !== null && { fullDisk }),
      capacity: isFullMember ? capacity : null,
    });
  }

  #countExceeded(isExceeded: boolean): void {
    if (isExceeded) this.#exceededSinceMs ??= this.#host.now();
    else if (this.#exceededSinceMs !== null) {
      this.#exceededMs += this.#host.now() - this.#exceededSinceMs;
      this.#exceededSinceMs = null;
    }
  }
}
