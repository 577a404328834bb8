import { ManualClock } from '@kiwi/kernel/testing';
import { allShards, differenceOf, intersectionOf, slotCountOf, SlotTable } from '@kiwi/sharding';
import type { ReshardRequest, SlotRanges, Transfer } from '@kiwi/sharding';
import { countFrame, intakeFrame, receiptsKeptMs } from '@kiwi/state-machine';
import type { EncodedFrame, StateView } from '@kiwi/state-machine';
import { ShardMember } from '@kiwi/state-machine/testing';
import { KnownSlots } from '../moving/known-slots.ts';
import type { MixedCalls } from '../resharding/assessment.ts';
import { ReshardingCoordinator } from '../resharding/resharding-coordinator.ts';
import { ReshardingAdmin } from '../resharding/resharding-admin.ts';
import type { ReshardingAdminHost } from '../resharding/resharding-admin.ts';
import { surveySlots } from '../resharding/slot-survey.ts';

const heavyBytes = 10_000;
const slotsPerMove = 3_000;

/** A member of shard 0 that believes that it leads. */
export interface Leader {
  readonly coordinator: ReshardingCoordinator;
  readonly admin: ReshardingAdmin;
  /** How many more calls it makes. The one after those hangs until {@link wake}. */
  callsLeft: number;
  isPaused: boolean;
  wake(): void;
}

/**
 * The real state machines of shards with one member each, and stand-ins for all else that a
 * coordinator needs. The stand-ins note in `faults` what would harm a real cluster.
 */
export class ReshardingCluster {
  readonly time = new ManualClock();
  readonly groups: ShardMember[];
  readonly faults: string[] = [];
  /** The shards that do not answer. */
  readonly down = new Set<number>();
  readonly findings = {
    heavy: [] as SlotRanges,
    machines: [] as string[],
    capacity: { obstacles: [] as string[], evictions: [] as string[], unanswered: [] },
    mixed: {
      calls: [],
      unanswered: [],
      countedForMs: 0,
      allCountedForMs: 0,
      obstacles: [],
    } as MixedCalls,
  };
  /** Whether the answers to moves are lost. */
  losesAnswers = false;
  /** How many groups have been founded since the start. */
  foundings = 0;
  readonly #foundingCount: number;
  readonly #seeded = new WeakSet<ShardMember>();
  readonly #lastMoveMs = new WeakMap<ShardMember, number>();
  #announcedCount = 0;

  constructor(count: number) {
    this.#foundingCount = count;
    this.groups = allShards(count).map((index) => memberOf(index, count));
    for (const group of this.groups) this.#seeded.add(group);
  }

  get state(): StateView['resharding'] {
    return this.#group(0).machine.resharding;
  }

  /** The number of slots of each group. */
  get shares(): number[] {
    return this.groups.map(({ slots }) => slotCountOf(slots.slots));
  }

  /** Starts a coordinator that knows only the founding table. */
  newLeader(callsLeft = Infinity): Leader {
    const { time } = this;
    const sleepers: (() => void)[] = [];
    const call = async <T>(action: () => T): Promise<Awaited<T>> => {
      await time.sleep(10);
      if (--leader.callsLeft < 0) {
        leader.isPaused = true;
        await new Promise<void>((resolve) => sleepers.push(resolve));
      }
      return await action();
    };
    const host = this.#hostOf(call, () => coordinator.waiting);
    const coordinator: ReshardingCoordinator = new ReshardingCoordinator(host, () => undefined);
    const wake = () => {
      leader.callsLeft = Infinity;
      leader.isPaused = false;
      for (const resolve of sleepers.splice(0)) resolve();
    };
    const leader = {
      coordinator,
      admin: new ReshardingAdmin(host),
      callsLeft,
      isPaused: false,
      wake,
    };
    return leader;
  }

  /** Lets the time pass until a promise has settled. */
  async result<T>(promise: Promise<T>): Promise<T> {
    let isSettled = false;
    const settle = () => (isSettled = true);
    promise.then(settle, settle);
    await this.time.until(() => isSettled);
    return promise;
  }

  request(request: ReshardRequest, leader = this.newLeader()) {
    return this.result(leader.admin.start(request, 'operator'));
  }

  /** Lets a leader coordinate until the condition holds, by default until the plan has ended. */
  async coordinate(leader = this.newLeader(), until = () => !this.state.isRunning): Promise<void> {
    leader.coordinator.tick();
    await this.time.until(until, 2 * receiptsKeptMs);
  }

  #hostOf(call: <T>(action: () => T) => Promise<Awaited<T>>, waiting: () => string | null) {
    const { time, findings } = this;
    const now = () => time.now();
    const schedule = (ms: number, callback: () => void) => time.schedule(ms, callback);
    const clock = { now, wallClock: now, schedule, atEndOfTurn: () => undefined };
    const slots = new KnownSlots(SlotTable.founding(this.#foundingCount));
    const nothing = () => call(() => undefined);
    const host: ReshardingAdminHost = {
      clock,
      slots,
      waiting,
      catchUp: nothing,
      onStarted: now,
      onStopped: now,
      log: {
        state: this.state,
        isLeader: () => true,
        nowMs: now,
        commit: (frame) => call(() => this.#log(0, frame)),
      },
      shards: {
        stateOf: (shard) =>
          call(() => {
            const { ownership, isBusy } = this.#group(shard).slots;
            return { ownership, isBusy };
          }),
        seed: (shard, count, after) =>
          call(() => {
            this.#log(shard, countFrame.of({ count, after }));
            this.#seeded.add(this.#group(shard));
          }),
        setIntake: (shard, serial, isOpen) =>
          call(() => this.#log(shard, intakeFrame.of({ serial, isOpen }))),
        move: async (transfer, allowsPause) => {
          const moved = await call(() => this.#move(transfer, allowsPause));
          if (!this.losesAnswers) return moved;
          await time.sleep(2_000);
          throw new Error('it did not answer in time');
        },
      },
      groups: {
        found: (count) => call(() => this.#found(count)),
        retire: (count) => call(() => this.#retire(count)),
      },
      feeds: {
        announce: () => call(() => void (this.#announcedCount = this.#group(0).slots.count)),
        raiseClocks: nothing,
        leaveFloors: nothing,
      },
      survey: (shard, request) =>
        call(() => surveySlots(this.#group(shard).keyspace, request, heavyBytes, clock)),
      followed: () => this.#group(0).machine.followed.state?.host ?? null,
      machineObstacles: async () => findings.machines,
      mixedCalls: async () => findings.mixed,
      forecast: async () => findings.capacity,
      feedsWithGroups: async () => [],
      replicas: async () => [],
    };
    return host;
  }

  #group(shard: number): ShardMember {
    const group = this.groups[shard];
    if (group === undefined || this.down.has(shard)) throw new Error('it has no leader');
    group.nowMs = this.time.now();
    return group;
  }

  #log(shard: number, frame: EncodedFrame): void {
    this.#group(shard).log(frame);
  }

  #found(count: number): void {
    for (; this.groups.length < count; this.foundings++) {
      this.groups.push(memberOf(this.groups.length, 1));
    }
  }

  #retire(count: number): void {
    if (this.groups.length <= count) return;
    if (!this.state.mayRetire(count)) throw new Error('they are in use');
    for (const group of this.groups.splice(count)) {
      const { index, slots } = group.slots;
      const idleMs = this.time.now() - (this.#lastMoveMs.get(group) ?? -Infinity);
      if (slots.length > 0) this.faults.push(`shard ${index} is retired with slots`);
      if (idleMs < receiptsKeptMs) this.faults.push(`shard ${index} is retired with receipts`);
    }
  }

  #move({ from, to, slots }: Transfer, allowsPause: boolean) {
    const source = this.#group(from);
    const target = this.#group(to);
    if (!target.machine.resharding.takesSlots) throw new Error('it takes no slots');
    if (!this.#seeded.has(target) || to >= this.#announcedCount) {
      this.faults.push(`shard ${to} gets slots too early`);
    }
    const owned = intersectionOf(slots, source.slots.slots);
    const spared = allowsPause ? [] : intersectionOf(owned, this.findings.heavy);
    const [range] = differenceOf(owned, spared);
    const keysBefore = keysOf(target);
    if (range !== undefined) {
      const last = Math.min(range.last, range.first + slotsPerMove - 1);
      Array.from(source.move(target, { first: range.first, last }));
      this.#lastMoveMs.set(source, this.time.now());
    }
    const keys = keysOf(target) - keysBefore;
    const heavy = spared.map(({ first }) => first);
    return { ownership: source.slots.ownership, keys, bytes: 10 * keys, heavy };
  }
}

export function keysOf({ keyspace }: ShardMember): number {
  return keyspace.databases[0]?.contents.counts.keys ?? 0;
}

function memberOf(index: number, count: number): ShardMember {
  const lua = () => {
    throw new Error('no script runs here');
  };
  return Object.assign(new ShardMember(lua, { index, count }), { nowMs: 0 });
}
