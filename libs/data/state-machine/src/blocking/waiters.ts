import { anyElement } from '@kiwi/commands';
import type { DataCommand, Want } from '@kiwi/commands';
import { NameMap, NameSet } from '@kiwi/datatypes';
import type { Keyspace, KeyObserver } from '@kiwi/keyspace';
import { KeyWaiters } from './key-waiters.ts';
import type { LineHost } from './line.ts';
import type { Home } from './presence.ts';
import { Reservations } from './reservations.ts';
import type { Reservation } from './reservations.ts';
import { SeenTimes } from './seen-times.ts';
import { TimedWaiters } from './timed-waiters.ts';
import { WaitingHomes } from './waiting-homes.ts';
import type { Incarnation } from '../sessions/watches.ts';
import { observedKeyBytes } from '../sessions/watches.ts';

/** A waiting command in a checkpoint. */
export interface StoredWaiter extends Home {
  readonly id: number;
  /** The name under which `TakenElements` keeps what it removes. */
  readonly name?: string;
  readonly db: number;
  readonly keys: readonly string[];
  readonly args: readonly string[];
  readonly reservation?: Reservation | undefined;
  /** The seen-time of its consumer, if that has moved during the wait; see `SeenTimes`. */
  readonly seenMs?: number | undefined;
}

/** A command that waits for one of its keys to change. */
export interface Waiter extends StoredWaiter {
  /** Commands that wait for the same key run again in this order. */
  readonly order: number;
  readonly command: DataCommand | undefined;
  readonly want: Want;
  /** Only `Waiters` changes it. */
  reservation: Reservation | undefined;
}

/** What the lines and homes of a key take beyond `waitingBytes`. */
const keyBytes = 550;

interface OfIncarnation {
  readonly incarnation: number;
  readonly waiters: Map<number, Waiter>;
}

/** A changed key that commands wait for. */
export interface ReadyKey {
  readonly db: number;
  readonly key: string;
}

/**
 * The waiting commands (BLPOP, XREAD BLOCK ...) of the clients of all nodes, part of the replicated
 * state. The entry of a command that finds nothing adds the command here. The entry that later
 * brings something for it runs it again, first come, first served. Time-outs and disconnected
 * clients are entries too. So all nodes agree on who gets what. Keys are observed only while
 * commands wait.
 */
export class Waiters implements KeyObserver, LineHost {
  readonly timed = new TimedWaiters();
  readonly homes = new WaitingHomes();
  readonly seen = new SeenTimes(this, (db, key) => this.#byKey[db]?.get(key));
  readonly reservations = new Reservations();
  readonly keyspace: Keyspace;
  readonly #incarnations = new Map<number, OfIncarnation>();
  /** The waiters of each key, by database. */
  readonly #byKey: NameMap<KeyWaiters>[];
  readonly #commandOf: (args: readonly string[]) => DataCommand | undefined;
  readonly #ready: ReadyKey[] = [];
  /** Holds the keys of `#ready`, one set for each database. */
  readonly #readyKeys: NameSet[];
  #size = 0;
  /** How many of them have a forwarder. */
  #forwarded = 0;
  #memoryBytes = 0;
  #lastOrder = 0;

  constructor(
    keyspace: Keyspace,
    commandOf: (args: readonly string[]) => DataCommand | undefined = () => undefined,
  ) {
    this.keyspace = keyspace;
    this.#commandOf = commandOf;
    this.#byKey = keyspace.databases.map(() => new NameMap());
    this.#readyKeys = keyspace.databases.map(() => new NameSet());
  }

  /** Estimated memory of the commands and their keys. */
  get memoryBytes(): number {
    return this.#memoryBytes + this.reservations.copiedBytes;
  }

  get size(): number {
    return this.#size;
  }

  /** Whether a key with waiters has changed. */
  get hasReady(): boolean {
    return this.#ready.length > 0;
  }

  nextOrder(): number {
    return ++this.#lastOrder;
  }

  add(stored: StoredWaiter): Waiter {
    const command = this.#commandOf(stored.args);
    const { node, incarnation, forwarder = 0, id, name = '', db, keys, args, seenMs } = stored;
    const want = command?.waitsFor?.wantOf?.(args) ?? anyElement;
    const order = this.nextOrder();
    const reservation = undefined;
    const waiter = {
      node,
      incarnation,
      forwarder,
      id,
      name,
      db,
      keys,
      args,
      order,
      command,
      want,
      reservation,
      seenMs,
    };
    this.incarnationBegan(stored);
    let run = this.#incarnations.get(node);
    if (run === undefined)
      this.#incarnations.set(node, (run = { incarnation, waiters: new Map() }));
    run.waiters.set(stored.id, waiter);
    const byKey = this.#byKey[stored.db];
    for (const key of keys) {
      if (byKey?.has(key) === false) {
        byKey.set(key, new KeyWaiters(this, db, key));
        this.#memoryBytes += keyBytes;
      }
      byKey?.get(key)?.all.add(waiter);
    }
    this.#joinLines(waiter);
    this.homes.count(waiter, 1);
    this.#size++;
    if (forwarder > 0) this.#forwarded++;
    this.#memoryBytes += waitingBytes(waiter.args);
    if (this.#size === 1) {
      this.keyspace.addKeyObserver(this);
      this.keyspace.waitingConsumers = this.seen;
    }
    if (stored.reservation !== undefined) this.reserve(waiter, stored.reservation);
    return waiter;
  }

  /** Gives a waiter a reservation, in place of the one that it has. */
  reserve(waiter: Waiter, reservation: Reservation): void {
    if (waiter.reservation !== undefined) this.#free(waiter, waiter.reservation);
    else for (const key of waiter.keys) this.#byKey[waiter.db]?.get(key)?.stepAside(waiter);
    waiter.reservation = reservation;
    this.reservations.add(waiter, reservation);
  }

  /** Ends the reservation of a waiter, so that the next ones may get its elements. */
  release(waiter: Waiter): void {
    const { reservation } = waiter;
    if (reservation === undefined) return;
    waiter.reservation = undefined;
    this.#free(waiter, reservation);
    if (this.isWaiting(waiter)) this.#joinLines(waiter);
    this.keyChanged(waiter.db, reservation.key);
  }

  find({ node, incarnation }: Incarnation, id: number): Waiter | undefined {
    const run = this.#incarnations.get(node);
    return run?.incarnation === incarnation ? run.waiters.get(id) : undefined;
  }

  /** Returns whether it was waiting. */
  remove(waiter: Waiter): boolean {
    const { node, forwarder = 0, id, db, keys } = waiter;
    if (this.#incarnations.get(node)?.waiters.delete(id) !== true) return false;
    const byKey = this.#byKey[db];
    for (const key of keys) {
      const ofKey = byKey?.get(key);
      ofKey?.delete(waiter);
      if (ofKey?.all.size !== 0) continue;
      byKey?.delete(key);
      this.#memoryBytes -= keyBytes;
    }
    this.homes.count(waiter, -1);
    this.release(waiter);
    this.#size--;
    if (forwarder > 0) this.#forwarded--;
    this.#memoryBytes -= waitingBytes(waiter.args);
    if (this.#size === 0) {
      this.keyspace.removeKeyObserver(this);
      this.keyspace.waitingConsumers = null;
    }
    return true;
  }

  isWaiting(waiter: Waiter): boolean {
    return this.#incarnations.get(waiter.node)?.waiters.get(waiter.id) === waiter;
  }

  /** Removes the waiters of earlier incarnations of the node, whose clients are gone. */
  incarnationBegan({ node, incarnation }: Incarnation): void {
    const run = this.#incarnations.get(node);
    if (run !== undefined && run.incarnation < incarnation) this.#drop(node, run);
  }

  /** Removes and returns the waiters of a run of a node that counts as ended. */
  incarnationEnded({ node, incarnation }: Incarnation): readonly Waiter[] {
    const run = this.#incarnations.get(node);
    return run === undefined || run.incarnation > incarnation ? [] : this.#drop(node, run);
  }

  /** The runs of nodes that have waiting clients. */
  runs(): readonly Incarnation[] {
    return Array.from(this.#incarnations, ([node, { incarnation }]) => ({
      node,
      incarnation,
    })).filter(({ node }) => (this.#incarnations.get(node)?.waiters.size ?? 0) > 0);
  }

  /** The next key to serve. Keys are served in the order in which they changed. */
  takeReady(): ReadyKey | undefined {
    const ready = this.#ready.shift();
    if (ready !== undefined) this.#readyKeys[ready.db]?.delete(ready.key);
    return ready;
  }

  /** The length of the list of changed keys, for {@link rewind}. */
  mark(): number {
    return this.#ready.length;
  }

  /** A command found nothing, so the keys it has touched since the mark count as unchanged. */
  rewind(mark: number): void {
    for (const { db, key } of this.#ready.splice(mark)) this.#readyKeys[db]?.delete(key);
  }

  waitingFor({ db, key }: ReadyKey): KeyWaiters | undefined {
    return this.#byKey[db]?.get(key);
  }

  /** Whether all waiters belong to clients that are connected to this node itself. */
  areAllAt(node: number): boolean {
    return (
      this.#forwarded === 0 && this.#size === (this.#incarnations.get(node)?.waiters.size ?? 0)
    );
  }

  keyChanged(db: number, key: string): void {
    if (this.#byKey[db]?.has(key) !== true) return;
    const readyKeys = this.#readyKeys[db] as NameSet;
    if (readyKeys.has(key)) return;
    readyKeys.add(key);
    this.#ready.push({ db, key });
  }

  keyExpired(db: number, key: string): void {
    this.keyChanged(db, key);
  }

  keysCleared(db: number | null): void {
    this.#byKey.forEach((byKey, index) => {
      if (db !== null && db !== index) return;
      for (const key of inOrder(byKey)) {
        if (this.keyspace.databases[index]?.has(key) === true) this.keyChanged(index, key);
      }
    });
  }

  /** All keys with waiters in either database may have other values now. */
  databasesSwapped(a: number, b: number): void {
    for (const db of [a, b]) {
      for (const key of inOrder(this.#byKey[db])) this.keyChanged(db, key);
    }
  }

  /** All waiters in order of arrival. Part of a checkpoint. */
  list(): readonly StoredWaiter[] {
    return [...this.#incarnations.values()]
      .flatMap(({ waiters }) => [...waiters.values()])
      .sort((a, b) => a.order - b.order)
      .map((waiter) => {
        const { node, incarnation, forwarder = 0, id, name = '', db, keys, args } = waiter;
        const { reservation } = waiter;
        const seenMs = this.seen.of(waiter);
        return {
          node,
          incarnation,
          id,
          db,
          keys,
          args,
          ...(name !== '' && { name, forwarder }),
          ...(reservation !== undefined && { reservation }),
          ...(seenMs !== undefined && { seenMs }),
        };
      });
  }

  /** Restores the result of `list`, possibly from another node. */
  replaceWith(waiters: readonly StoredWaiter[]): void {
    for (const [node, run] of this.#incarnations) this.#drop(node, run);
    this.rewind(0);
    for (const waiter of waiters) this.add(waiter);
  }

  #joinLines(waiter: Waiter): void {
    const byKey = this.#byKey[waiter.db];
    waiter.keys.forEach((key, i) => byKey?.get(key)?.joinLine(waiter, i));
  }

  #free(waiter: Waiter, reservation: Reservation): void {
    this.reservations.remove(waiter, reservation);
    this.#byKey[waiter.db]?.get(reservation.key)?.groups?.groupChanged(reservation.group);
  }

  #drop(node: number, run: OfIncarnation): readonly Waiter[] {
    const dropped = [...run.waiters.values()];
    for (const waiter of dropped) this.remove(waiter);
    this.#incarnations.delete(node);
    return dropped;
  }
}

/** Memory of a waiting command. Each of its arguments may be a key. */
export function waitingBytes(args: readonly string[]): number {
  return args.reduce((sum, arg) => sum + observedKeyBytes(arg), 0);
}

/** Sorts keys by their bytes. A node that was restored from a checkpoint gets the same order. */
function inOrder(byKey: ReadonlyMap<string, unknown> | undefined): readonly string[] {
  return [...(byKey?.keys() ?? [])].sort();
}
