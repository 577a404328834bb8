import { violationBy } from '../clients/call.ts';
import type { Call, Command } from '../clients/call.ts';
import { SimulatedClient } from '../clients/simulated-client.ts';
import type { Machine } from '../machines/machine.ts';
import type { Stage } from '../stage/stage.ts';
import { eventually } from '../stage/waiting.ts';
import { Violation } from '../violation.ts';
import { MemoryModel } from './memory-model.ts';
import type { WrittenKey } from './memory-model.ts';
import type { PressurePlan } from './pressure-plan.ts';
import { configure, controlLimit, nodesOf } from './small-memory.ts';
import { stallReaders, stallSubscribers } from './stalled-clients.ts';

const promise = 'order under pressure';
/** Each slot that has held a key keeps some memory, so the keys share a few hash tags. */
const tags = 16;
/** Readers ask for this key, and its overwrites fill the feed while the data stay the same. */
const hotKey: WrittenKey = { db: 0, key: '{0}hot', bytes: 60_000, hasTtl: false };
/** A member's report reaches the leader, and its decision all members, within this time. */
const reportMs = 300;
/** Unread output may exceed the capacity by this share. */
const outputShare = 1 / 8;

/**
 * Fills a cluster while the memory of one machine shrinks. It checks that no write is refused and
 * no key evicted while something that ranks lower could be freed, and that the limit holds.
 */
export class MemoryPressure {
  readonly #stage: Stage;
  readonly #plan: PressurePlan;
  readonly #machine: Machine;
  readonly #model: MemoryModel;
  /** One for each database. */
  readonly #writers: ReadonlyMap<number, SimulatedClient>;
  #keys = 0;

  constructor(stage: Stage, plan: PressurePlan, smallMachine: Machine) {
    this.#stage = stage;
    this.#plan = plan;
    this.#machine = smallMachine;
    this.#model = new MemoryModel(plan);
    const writerOf = (db: number) => new SimulatedClient(stage, `writer-${db}`, { database: db });
    this.#writers = new Map(plan.databases.map((db) => [db, writerOf(db)]));
  }

  get operations(): number {
    return this.#writers.values().reduce((sum, { operations }) => sum + operations, 0);
  }

  async run(): Promise<void> {
    const stage = this.#stage;
    const plan = this.#plan;
    await this.#prepare();
    const shrink = await controlLimit(stage, plan.limit, this.#machine);
    for (let left = plan.smallKeys; left > 0; left -= 100) {
      const db = stage.random.pick(plan.databases);
      await this.#write(
        db,
        Array.from({ length: 100 }, () => this.#newKey(db, 20)),
      );
    }
    for (const roomBytes of plan.roomsBytes) {
      stage.note(this.#machine.name, `has ${roomBytes} bytes of ${plan.limit}`);
      this.#model.roomBytes = roomBytes;
      await shrink(roomBytes);
      await Promise.all([this.#phase(roomBytes), ...plan.faults.map((one) => one.inflict(stage))]);
      await eventually(stage, () => this.#excess());
    }
    if (this.#evictedKeys > 0) stage.reached(`eviction for ${plan.limit}`);
    await this.#writer(0).insist(['FLUSHALL']);
    await this.#writer(0).insist(['SET', 'afterwards', '']);
  }

  /** The tables of the databases and of the feed exist afterwards, so they take no room later. */
  async #prepare(): Promise<void> {
    const { policy, hasFeed, databases } = this.#plan;
    await configure(this.#stage, 'maxmemory-policy', policy);
    if (hasFeed) await this.#writer(0).insist(['FEED', 'CREATE', 'all', 'VALUES', '64kb']);
    for (const db of databases)
      await this.#write(
        db,
        Array.from({ length: tags }, () => this.#newKey(db, 1)),
      );
  }

  /** In the first phase, the keys fit until the last step. */
  async #phase(roomBytes: number): Promise<void> {
    const { stalled, hasFeed } = this.#plan;
    const stage = this.#stage;
    const { address } = this.#machine;
    await this.#add(roomBytes / 4);
    for (let sent = 0; sent <= (hasFeed ? roomBytes : 0); sent += hotKey.bytes)
      await this.#write(0, [hotKey]);
    if (stalled.includes('readers')) await stallReaders(stage, address, hotKey.key);
    if (stalled.includes('subscribers')) await stallSubscribers(stage, address, 3 * roomBytes);
    await stage.scheduler.sleep(reportMs);
    await this.#add(roomBytes);
  }

  async #add(totalBytes: number): Promise<void> {
    const { random } = this.#stage;
    for (let sent = 0; sent < totalBytes;) {
      const key = this.#newKey(
        random.pick(this.#plan.databases),
        random.pick(this.#plan.valueBytes),
      );
      await this.#write(key.db, [key]);
      sent += key.bytes;
    }
  }

  #newKey(db: number, bytes: number): WrittenKey {
    const key = `{${++this.#keys % tags}}${this.#keys}`;
    return { db, key, bytes, hasTtl: this.#stage.random.chance(this.#plan.volatileShare) };
  }

  async #write(db: number, keys: readonly WrittenKey[]): Promise<void> {
    const { random, scheduler } = this.#stage;
    const model = this.#model;
    if (this.#evictedKeys > 0 && !model.mayEvict)
      throw new Violation(promise, `${this.#evictedKeys} keys were evicted although all fit`);
    for (const key of keys) model.keys.add(key);
    const calls = await this.#writer(db).pipeline(keys.map(commandOf));
    for (const [i, key] of keys.entries()) {
      const call = calls[i] as Call;
      if (call.outcome.kind !== 'refused' || !call.outcome.reason.startsWith('OOM')) continue;
      if (!model.mayRefuse) throw violationBy(promise, 'memory could be freed for a write', call);
      if (key !== hotKey) model.keys.delete(key);
    }
    if (random.chance(0.2)) await scheduler.sleep(random.exponential(100));
  }

  /** Describes what the small machine holds beyond its limit and could free, or returns null. */
  #excess(): string | null {
    const model = this.#model;
    for (const { keyspace, capacity, redis } of nodesOf(this.#machine)) {
      const bytes = model.bytesIn(keyspace);
      if (bytes > model.roomBytes && !model.mayRefuse) return `${bytes} bytes of values are left`;
      if (this.#plan.limit !== 'memory') continue;
      // Subscribers share their messages, so only the largest output is sure to take memory.
      const unread = Math.max(
        ...Array.from(redis.context.sessions, (one) => one.outputBufferBytes),
      );
      if (unread > model.roomBytes + capacity.totalBytes * outputShare)
        return `a client has ${unread} bytes of unread output`;
    }
    return null;
  }

  get #evictedKeys(): number {
    const nodes = nodesOf(this.#machine);
    return nodes.reduce((sum, { coordinator }) => sum + coordinator.statistics.evictedKeys, 0);
  }

  #writer(db: number): SimulatedClient {
    return this.#writers.get(db) as SimulatedClient;
  }
}

function commandOf({ key, bytes, hasTtl }: WrittenKey): Command {
  return ['SET', key, 'x'.repeat(bytes), ...(hasTtl ? ['EX', '100000'] : [])];
}
