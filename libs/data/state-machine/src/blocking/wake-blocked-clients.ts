import type { DataCommand } from '@kiwi/commands';
import { revision } from '@kiwi/keyspace';
import type { Keyspace } from '@kiwi/keyspace';
import type { EnabledFeatures } from '../enabled-features.ts';
import type { LoggedCommands } from '../entry/logged-commands.ts';
import type { Executor } from '../executor.ts';
import type { RewindableReply } from '../rewindable-reply.ts';
import { ExpiringElements } from './expiring-elements.ts';
import { runAllWaiters } from './former-wakeup.ts';
import type { KeyWaiters } from './key-waiters.ts';
import { Presence } from './presence.ts';
import type { Home } from './presence.ts';
import { Grants } from './reservations.ts';
import type { Reservation } from './reservations.ts';
import type { Taken, TakenElements } from './taken-elements.ts';
import type { ReadyKey, StoredWaiter, Waiter, Waiters } from './waiters.ts';
import type { Incarnation } from '../sessions/watches.ts';

/** The waiting commands of this node's clients, by number. Called inside `apply`. */
export interface LocalWaiters {
  /** The output for the reply, or null when its client is gone. */
  replyOf(id: number): RewindableReply | null;
  /** The reply has been written. */
  answered(id: number, taken: Taken | null): void;
  /** Elements are reserved for the command. It gets them when its node logs that it takes them. */
  reserved(id: number): void;
  /** The leader considers this node dead, so the command no longer waits. */
  lost(id: number): void;
}

/** What the log must know of a command that may wait, so that no element gets lost. */
export interface Pop {
  /** `TakenElements` keeps what the command removes under this name. */
  readonly name: string;
  /** See `Home`. */
  readonly forwarder: number;
  /** Whether the node submits it again, so that its client may have gone since. */
  readonly isRepeated: boolean;
}

/** How the first run of a command has ended. */
export type BlockOutcome =
  | { readonly waiter: Waiter; readonly timeoutMs: number }
  | { readonly waiter: null; readonly taken: Taken | null };

export interface WaiterWakeupHost {
  readonly keyspace: Keyspace;
  readonly waiters: Waiters;
  readonly taken: TakenElements;
  readonly executor: Executor;
  readonly commands: LoggedCommands;
  readonly features: EnabledFeatures;
  readonly local?: Incarnation & { readonly waiting?: LocalWaiters };
}

/**
 * Runs the commands that may wait, and decides who gets an element. A wait outlives a dead client,
 * so it takes an element only if its home is present in the running entry. Otherwise the element
 * stays where it is, reserved, until the waiter's node takes it or the wait ends.
 */
export class WaiterWakeup {
  readonly presence = new Presence();
  readonly #host: WaiterWakeupHost;
  readonly #waiters: Waiters;
  readonly #grants: Grants;
  readonly #expiring: ExpiringElements;

  constructor(host: WaiterWakeupHost) {
    this.#host = host;
    this.#waiters = host.waiters;
    this.#grants = new Grants(host.waiters.reservations);
    this.#expiring = new ExpiringElements(host);
  }

  /**
   * Runs a command that may wait for the first time.
   * @param reply null on nodes other than the client's
   */
  block(
    { node, incarnation }: Incarnation,
    id: number,
    pop: Pop | null,
    command: DataCommand,
    args: readonly string[],
    db: number,
    reply: RewindableReply | null,
  ): BlockOutcome {
    const { name = '', forwarder = 0, isRepeated = false } = pop ?? {};
    const grants = this.#grants;
    const home = { node, incarnation, forwarder };
    // A command that has just come from its client shows by itself that its home is alive.
    grants.begin(db, !isRepeated || this.#isPresent(home), Infinity);
    const wait = this.#host.executor.runBlocking(command, args, db, reply, false, grants);
    if (wait === null) return { waiter: null, taken: this.#keepTaken(home, name, db) };
    const waiter = this.#waiters.add({
      node,
      incarnation,
      forwarder: name === '' ? 0 : forwarder,
      id,
      name,
      db,
      keys: wait.keys,
      args: wait.args ?? args,
    });
    if (grants.wanted !== null) this.#reserve(waiter, grants.wanted);
    return { waiter, timeoutMs: wait.timeoutMs };
  }

  /** The home of a waiter has answered after elements were reserved for it. */
  take(run: Incarnation, id: number): void {
    const waiter = this.#waiters.find(run, id);
    if (waiter?.reservation === undefined) return;
    const { reservation } = waiter;
    this.#waiters.release(waiter);
    if (!this.#expiring.hasExpired(reservation))
      return void this.#runAgain(waiter, true, waiter.order);
    this.#grants.onlyKey = reservation.key;
    // The restored elements are its own, so it leaves nothing to earlier waiters.
    this.#expiring.restoreFor(waiter, reservation, () => this.#runAgain(waiter, true, 0));
    this.#grants.onlyKey = null;
  }

  /** Ends the wait of a command. Returns false when it has already been served. */
  unblock(run: Incarnation, id: number): boolean {
    const waiter = this.#waiters.find(run, id);
    if (waiter === undefined) return false;
    this.#waiters.seen.keep(waiter);
    return this.#waiters.remove(waiter);
  }

  /** Works like `unblock`. But a command whose element has come in time goes on waiting for it. */
  timeOut(run: Incarnation, id: number): boolean {
    return this.#waiters.find(run, id)?.reservation === undefined && this.unblock(run, id);
  }

  /** Removes all waiting commands of this incarnation of a node. */
  giveUp(run: Incarnation): void {
    for (const waiter of this.#waiters.incarnationEnded(run))
      this.#localOf(waiter)?.lost(waiter.id);
  }

  /**
   * The cluster begins to follow a Redis, so nothing that waits to write can be served. The nodes
   * of the clients submit the commands again, and they are refused.
   */
  endWritingWaits(): void {
    this.#endWaits(({ args }) => this.#host.commands.commandOf(args).flags.includes('write'));
  }

  /** Ends the waits for keys that pass this test. Their nodes submit them again. */
  endWaitsOf(isConcerned: (db: number, key: string) => boolean): void {
    this.#endWaits(({ db, keys }) => keys.some((key) => isConcerned(db, key)));
  }

  #endWaits(isConcerned: (waiter: StoredWaiter) => boolean): void {
    for (const waiter of this.#waiters.list().filter(isConcerned)) {
      // Its keys may be leaving, so they must stay as they are.
      const waiting = this.#waiters.find(waiter, waiter.id);
      if (waiting && this.#waiters.remove(waiting)) this.#localOf(waiter)?.lost(waiter.id);
    }
  }

  /** Runs the commands for which there is something. Call it after each command or transaction. */
  serveReady(): void {
    this.#serveChangedKeys();
    // XNACK or XCLAIM may have made an entry due.
    if (this.#host.keyspace.revision >= revision.ninth) this.serveDue();
  }

  /** Runs the commands whose time has come, and those that their changes wake. */
  serveDue(): void {
    const { executor } = this.#host;
    const { timed } = this.#waiters;
    // A read of this node may have moved the clock, and all members must see the same keys.
    executor.time.continueEntry();
    if (timed.nextMs > executor.nowMs) return;
    for (const waiter of timed.due(executor.nowMs)) {
      this.#wake(waiter);
      this.#serveChangedKeys();
    }
  }

  #serveChangedKeys(): void {
    const waiters = this.#waiters;
    for (let ready = waiters.takeReady(); ready !== undefined; ready = waiters.takeReady()) {
      this.#renewCopies(ready);
      const ofKey = waiters.waitingFor(ready);
      if (ofKey === undefined) continue;
      if (this.#host.keyspace.revision >= revision.ninth) this.#serve(ofKey);
      else runAllWaiters(ofKey, (waiter) => this.#wake(waiter));
    }
  }

  #serve(ofKey: KeyWaiters): void {
    const hasNewEntry = this.#waiters.seen.noteAttempt(ofKey);
    for (const waiter of ofKey.servable()) this.#wake(waiter);
    // As in Redis, a new entry brings back the deleted consumer of a waiting client.
    if (hasNewEntry) ofKey.groups?.takeWithoutConsumer().forEach((waiter) => this.#wake(waiter));
  }

  #wake(waiter: Waiter): boolean {
    return this.#runAgain(waiter, this.#isPresent(waiter), Infinity);
  }

  /** Returns whether the command has replied or has got a reservation. */
  #runAgain(waiter: Waiter, isPresent: boolean, order: number): boolean {
    const { id, name = '', db, args } = waiter;
    const { commands, executor } = this.#host;
    const waiters = this.#waiters;
    const grants = this.#grants;
    const local = this.#localOf(waiter);
    const ready = waiters.mark();
    const reply = local?.replyOf(id) ?? null;
    grants.begin(db, isPresent, order);
    if (executor.runBlocking(commands.commandOf(args), args, db, reply, true, grants) === null) {
      waiters.remove(waiter);
      const taken = this.#keepTaken(waiter, name, db);
      local?.answered(id, taken);
      return true;
    }
    waiters.rewind(ready);
    if (grants.wanted === null) return false;
    this.#reserve(waiter, grants.wanted);
    local?.reserved(id);
    return true;
  }

  #reserve(waiter: Waiter, reservation: Reservation): void {
    const { key, group, count } = reservation;
    const keepsCopies = this.#host.keyspace.revision >= revision.eighth;
    this.#waiters.reserve(waiter, keepsCopies ? reservation : { key, group, count });
    // The next round of `serveReady` makes the copies for all new reservations of the key at once.
    if (keepsCopies && this.#expiring.needsCopies(waiter.db, key))
      this.#waiters.keyChanged(waiter.db, key);
  }

  #renewCopies(ready: ReadyKey): void {
    if (this.#host.keyspace.revision >= revision.eighth) this.#expiring.renew(ready);
  }

  #keepTaken(home: Home, name: string, db: number): Taken | null {
    const { putBack } = this.#grants;
    return putBack === null ? null : this.#host.taken.add(home, name, db, putBack);
  }

  #isPresent(home: Home): boolean {
    return this.presence.has(home) || !this.#host.features.has('reservations');
  }

  #localOf({ node, incarnation }: Incarnation): LocalWaiters | undefined {
    const { local } = this.#host;
    return node === local?.node && incarnation === local.incarnation ? local.waiting : undefined;
  }
}
