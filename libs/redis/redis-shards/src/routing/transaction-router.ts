import { keySlot } from '@kiwi/keyspace';
import { here, selectedDatabase } from '@kiwi/redis-server';
import type { QueuedCommand, Session, TransactionQueue } from '@kiwi/redis-server';
import { encodeCommand, textOf, typeOf } from '@kiwi/resp-protocol';
import {
  commonSlot,
  isPinnedCall,
  noSlot,
  pinnedSlot,
  severalSlots,
  slotOfCall,
} from '@kiwi/state-machine';
import { DividedCall } from '../division/divided-call.ts';
import {
  kindOfTransaction,
  roleOf,
  TransactionDivision,
} from '../division/transaction-division.ts';
import type { RoutedCall } from '../division/transaction-division.ts';
import { ForwardedCall } from '../forwarding/forwarded-call.ts';
import type { CallKind } from '../forwarding/forwarded-call.ts';
import { encodeRequest, guestRequest } from '../guest/guest-protocol.ts';
import { crossPinned, crossSlot, crossSlotSeries } from './route.ts';
import type { Route } from './route.ts';
import type { SessionRouter } from './session-router.ts';

/** The connection commands that a guest can run for its client. */
const portable = /^(?:ping|echo|time|info|select|unwatch|s?publish|pubsub\|.*)$/;
/** No guest has this epoch. */
const lost = -1;

/**
 * Transactions with shards. Commands are queued in the client's process. EXEC sends them to the
 * shard of their slot, which is also that of the watched keys. A few without watched keys are
 * divided among shards instead; see `TransactionKind`.
 */
export class TransactionRouter {
  readonly #session: Session;
  readonly #router: SessionRouter;
  #watchedSlot = noSlot;
  /** The epoch of the guest that watches the keys. Null: this process watches them, or nobody. */
  #watchEpoch: number | null = null;

  constructor(session: Session, router: SessionRouter) {
    this.#session = session;
    this.#router = router;
  }

  routeOfWatch(args: readonly string[]): Route {
    const slot = this.#slotWith(args.slice(1));
    const hasPinned = this.#watchedSlot === pinnedSlot || this.#router.isPinned(this.#session.db);
    if (slot === severalSlots && hasPinned) return crossPinned;
    return this.#router.whenAnswered(this.#routeOf(slot, false));
  }

  /** Whether the open transaction could be divided with this command, which has several slots. */
  mayQueueDivided(call: RoutedCall): boolean {
    const isFirst = this.#session.transactions.length === 0;
    return roleOf(call) === 'mset' && isFirst && this.#watchedSlot === noSlot;
  }

  routeOfExec(): Route {
    const queue = this.#session.transactions.queued;
    if (queue === null || queue.failed) return here;
    const slots = [this.#watchedSlot, ...this.#slotsOf(queue)];
    const slot = slots.reduce(commonSlot);
    if (slot === severalSlots) {
      return slots.includes(pinnedSlot) ? crossPinned : this.#routeOfSeveralSlots(queue);
    }
    const own = queue.commands.filter(({ command }) => command.data === null);
    const denial = this.#denialOfSelect(own);
    if (denial !== null) return denial;
    if (own.length === 0 && this.#watchedSlot === noSlot) return this.#routeOf(slot, true);
    const route = this.#router.whenAnswered(this.#routeOf(slot, false));
    if (own.length > 0) this.#router.channels.stateChanged();
    const bound = own.find(({ command }) => !portable.test(command.info.name));
    if (bound === undefined || typeof route !== 'number' || route < 0) return route;
    return `CROSSSLOT This transaction runs in another shard, where '${bound.command.info.name}' has no effect. Send it outside MULTI`;
  }

  /** This process watches these keys. */
  watching(keys: readonly string[]): void {
    this.#watchedSlot = this.#slotWith(keys);
  }

  watchIn(shard: number, args: readonly string[]): void {
    const { channels } = this.#router;
    const call = new ForwardedCall('read', encodeCommand(args));
    call.onReply = (reply) => {
      if (typeOf(reply) === '-') this.#watchEpoch = lost;
      else this.#watchEpoch ??= channels.to(shard).epoch;
    };
    this.watching(args.slice(1));
    channels.forward(shard, call);
    channels.watchingShard = shard;
    this.#session.gate.barrier = 'shards';
  }

  /** This process no longer serves its shard, so the keys that it watches count as changed. */
  servingEnded(): void {
    if (this.#watchedSlot === noSlot || this.#router.channels.watchingShard !== null) return;
    const slot = this.#watchedSlot;
    this.#session.transactions.releaseWatch();
    [this.#watchedSlot, this.#watchEpoch] = [slot, lost];
  }

  unwatch(): void {
    const { channels } = this.#router;
    if (channels.watchingShard !== null) {
      channels.to(channels.watchingShard).tell(encodeRequest(guestRequest.unwatch));
    }
    channels.watchingShard = this.#watchEpoch = null;
    this.#watchedSlot = noSlot;
  }

  /** Runs EXEC in another shard. */
  forward(shard: number): void {
    const session = this.#session;
    const { channels } = this.#router;
    const queue = session.transactions.queued as TransactionQueue;
    const { commands } = queue;
    const frames = commands.map(({ frame, args }) =>
      frame.length > 0 ? frame : encodeCommand(args),
    );
    const call = transactionCall(this.#kindOf(commands), frames);
    call.watchEpoch = this.#watchEpoch;
    if (queue.hasBarrier) {
      session.gate.barrier = 'shards';
      call.onReply = (reply) => {
        if (/^\*\d/.test(textOf(reply))) session.attributes.db = queue.databaseAfter(session.db);
        channels.stateChanged();
      };
    }
    channels.forward(shard, call);
    // EXEC ends the guest's watch.
    channels.watchingShard = null;
    session.transactions.reset();
  }

  /** The slot of each queued command, in the database that is selected when it runs. */
  #slotsOf(queue: TransactionQueue): number[] {
    const { pinnedDatabases } = this.#router.network;
    let { db } = this.#session;
    return queue.commands.map(({ command: { data, info }, args }) => {
      if (info.name === 'select') db = selectedDatabase(args[1]) ?? db;
      if (data === null) return noSlot;
      return isPinnedCall(pinnedDatabases, db, info, args) ? pinnedSlot : slotOfCall(info, args);
    });
  }

  /**
   * The user may have lost the permission for a queued SELECT. The commands after it would then run
   * in another database than the one that has decided their shard.
   */
  #denialOfSelect(commands: readonly QueuedCommand[]): string | null {
    const { access, db } = this.#session;
    if (access.isFree || this.#router.network.pinnedDatabases.length === 0) return null;
    for (const { command, args } of commands) {
      if (command.info.name !== 'select') continue;
      const denial = access.refusalInTransaction(command, args, db);
      if (denial !== null) return denial;
    }
    return null;
  }

  #routeOfSeveralSlots(queue: TransactionQueue): Route {
    const { context, isMonitor } = this.#session;
    if (this.#router.redirects() || isMonitor || this.#watchedSlot !== noSlot) return crossSlot;
    const setting = context.settings.crossSlot;
    const kind = kindOfTransaction(queue.commands);
    if (setting === 'refuse' || kind === 'atomic') return crossSlot;
    if (kind === 'series' && setting !== 'divide-multi') return crossSlotSeries;
    const division = new TransactionDivision(queue.commands, this.#router.network.count);
    return this.#router.routeOfDivision(division);
  }

  forwardSubcalls(division: TransactionDivision): void {
    const session = this.#session;
    const queue = session.transactions.queued as TransactionQueue;
    const { command } = queue.commands[0] as QueuedCommand;
    const kind = this.#kindOf(queue.commands);
    const subcalls = division.subcalls.map((subcall) => ({
      ...subcall,
      call: transactionCall(kind, subcall.commands.map(encodeCommand)),
    }));
    const call = new DividedCall(subcalls, (replies) =>
      division.joinedReply(replies, command.write),
    );
    call.send(session, this.#router.channels, command);
    session.transactions.reset();
  }

  /** A ticket covers only data commands, and the reads under it are not tracked. */
  #kindOf(commands: readonly QueuedCommand[]): CallKind {
    if (!this.#session.transactions.changesSomething) return 'read';
    const isPlain = commands.every(({ command }) => command.data !== null);
    return isPlain && this.#session.tracking === null ? 'write' : 'unrepeatable';
  }

  #slotWith(keys: readonly string[]): number {
    if (this.#router.isPinned(this.#session.db)) return commonSlot(this.#watchedSlot, pinnedSlot);
    return keys.map(keySlot).reduce(commonSlot, this.#watchedSlot);
  }

  /** What a guest has begun to watch stays with guests. */
  #routeOf(slot: number, mayDetour: boolean): Route {
    const route = this.#router.routeOfSlot(slot, mayDetour);
    if (route !== here || this.#watchEpoch === null) return route;
    return this.#router.shardOf(slot);
  }
}

function transactionCall(kind: CallKind, frames: readonly Buffer[]): ForwardedCall {
  const request = [encodeCommand([guestRequest.begin]), ...frames, encodeCommand(['EXEC'])];
  const call = new ForwardedCall(kind, Buffer.concat(request));
  call.leadingReplies = 1 + frames.length;
  return call;
}
