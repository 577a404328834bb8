import { keySlot } from '@kiwi/keyspace';
import { here } from '@kiwi/redis-server';
import type { QueuedCommand, Session, TransactionQueue } from '@kiwi/redis-server';
import { encodeCommand, typeOf } from '@kiwi/resp-protocol';
import { commonSlot, noSlot, pinnedSlot, severalSlots } from '@kiwi/state-machine';
import { roleOf, TransactionDivision } from '../division/transaction-division.ts';
import type { RoutedCall } from '../division/transaction-division.ts';
import { ForwardedCall } from '../forwarding/forwarded-call.ts';
import { encodeRequest, proxyRequest } from '../proxy/proxy-protocol.ts';
import { refusalOfProxy } from './call-sender.ts';
import { closed, crossPinned, crossSlot, watchLost } from './route.ts';
import type { Route, ShardRoute } from './route.ts';
import type { SessionRouter } from './session-router.ts';

/** No proxy has this epoch. */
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
  /** Where the watched keys were at the first WATCH; see {@link #whereabouts}. */
  #watchedAt = '';
  /** The epoch of the proxy that watches the keys. Null: this process watches them, or nobody. */
  #watchEpoch: number | null = null;

  constructor(session: Session, router: SessionRouter) {
    this.#session = session;
    this.#router = router;
  }

  routeOfWatch(args: readonly string[]): Route {
    const router = this.#router;
    if (this.#hasWatchMoved) return watchLost;
    const slot = this.#slotWith(args.slice(1));
    if (slot !== severalSlots) return router.whenAnswered(this.#routeOf(slot, false));
    const isPinned = router.placement.pinned.includes(this.#session.db);
    return isPinned || this.#watchedSlot === pinnedSlot ? crossPinned : crossSlot;
  }

  /** Whether the open transaction could be divided with this command, which has several slots. */
  mayQueueDivided(call: RoutedCall): boolean {
    const isFirst = this.#session.transactions.length === 0;
    return roleOf(call) === 'mset' && isFirst && this.#watchedSlot === noSlot;
  }

  routeOfExec(): Route {
    const router = this.#router;
    const queue = this.#session.transactions.queued;
    if (queue === null || queue.failed) return here;
    if (this.#hasWatchMoved) return watchLost;
    const isWatched = this.#watchedSlot !== noSlot;
    const place = router.placement.ofTransaction(queue.commands, this.#watchedSlot);
    if (typeof place !== 'number') return router.routeTo(place, true);
    const own = queue.commands.filter(({ command }) => command.data === null);
    const denial = this.#denialOfSelect(own);
    if (denial !== null) return denial;
    if (place === closed) return isWatched ? watchLost : router.whenAnswered(closed);
    if (own.length === 0 && !isWatched) return this.#routeOf(place, true);
    const route = router.whenAnswered(this.#routeOf(place, false));
    if (own.length > 0) router.channels.stateChanged();
    return typeof route !== 'number' || route < 0 ? route : (refusalOfProxy(own) ?? route);
  }

  /** This process watches these keys. */
  watching(keys: readonly string[]): void {
    this.#watchedSlot = this.#slotWith(keys);
    this.#watchedAt = this.#whereabouts;
  }

  /** Runs a WATCH that does not run here. */
  watch(shard: number, args: readonly string[]): void {
    const session = this.#session;
    const { channels } = this.#router;
    if (shard === watchLost) {
      // The keys stay lost, even if their slot returns.
      this.#watchedAt = '';
      return session.answer(() => session.reply.ok());
    }
    const call = new ForwardedCall('read', encodeCommand(args));
    call.onReply = (reply) => {
      if (typeOf(reply) === '-') this.#watchEpoch = lost;
      else this.#watchEpoch ??= channels.to(shard).epoch;
    };
    call.onTurnedBack = () => {
      this.#watchedAt = '';
      call.answer('+OK\r\n');
    };
    this.watching(args.slice(1));
    channels.forward(shard, call);
    channels.watchingShard = shard;
    session.gate.barrier = 'shards';
  }

  /** This process no longer serves its shard, so the keys that it watches count as changed. */
  servingEnded(): void {
    if (this.#watchedSlot === noSlot || this.#router.channels.watchingShard !== null) return;
    const slot = this.#watchedSlot;
    this.#session.transactions.releaseWatch();
    this.#watchedSlot = slot;
    this.#watchEpoch = lost;
  }

  unwatch(): void {
    const { channels } = this.#router;
    if (channels.watchingShard !== null) {
      channels.to(channels.watchingShard).tell(encodeRequest(proxyRequest.unwatch));
    }
    channels.watchingShard = this.#watchEpoch = null;
    this.#watchedSlot = noSlot;
  }

  /** Runs an EXEC that does not run here. */
  execute(route: ShardRoute): void {
    const session = this.#session;
    const { channels, sender, retries } = this.#router;
    const queue = session.transactions.queued as TransactionQueue;
    if (route instanceof TransactionDivision) sender.dividedTransaction(route, queue.commands);
    else if (route === watchLost) session.answer(() => session.reply.nullArray());
    else if (route === closed) retries.hold(queue.commands, true);
    else {
      sender.transaction(route as number, queue.commands, this.#watchEpoch);
      // EXEC ends the proxy's watch.
      channels.watchingShard = null;
    }
    this.sent(queue);
    session.transactions.reset();
  }

  sent({ commands }: TransactionQueue): void {
    const isWhole = commands.some(({ command }) => command.info.wholeDatabases !== undefined);
    if (isWhole) this.#router.holdBehindWhole();
  }

  /** Only the shard of the first WATCH sees the changes of the keys. */
  get #hasWatchMoved(): boolean {
    return this.#watchedSlot !== noSlot && this.#watchedAt !== this.#whereabouts;
  }

  /** The shard of the watched slot, and the databases whose keys are not in their slots. */
  get #whereabouts(): string {
    const { placement } = this.#router;
    return `${placement.shardOf(this.#watchedSlot)} ${placement.pinned.join()}`;
  }

  /**
   * The user may have lost the permission for a queued SELECT. The commands after it would then run
   * in another database than the one that has decided their shard.
   */
  #denialOfSelect(commands: readonly QueuedCommand[]): string | null {
    const { access, db } = this.#session;
    const { count, pinned } = this.#router.channels.table;
    if (access.isFree || count === 1 || pinned.length === 0) return null;
    for (const { command, args } of commands) {
      if (command.info.name !== 'select') continue;
      const denial = access.refusalInTransaction(command, args, db);
      if (denial !== null) return denial;
    }
    return null;
  }

  #slotWith(keys: readonly string[]): number {
    const isPinned = this.#router.placement.pinned.includes(this.#session.db);
    return (isPinned ? [pinnedSlot] : keys.map(keySlot)).reduce(commonSlot, this.#watchedSlot);
  }

  /** What a proxy has begun to watch stays with proxies. */
  #routeOf(slot: number, mayDetour: boolean): Route {
    const route = this.#router.routeTo(slot, mayDetour);
    if (route !== here || this.#watchEpoch === null) return route;
    return this.#router.placement.shardOf(slot);
  }
}
