import { keySlot } from '@kiwi/keyspace';
import { encodeCommand, textOf, typeOf } from '@kiwi/resp-protocol';
import { shardOfSlot } from '@kiwi/sharding';
import { commonSlot, noSlot, slotOfCall } from '@kiwi/state-machine';
import type { Session } from '../../session/session.ts';
import type { QueuedCommand, TransactionQueue } from '../../session/transaction-queue.ts';
import { ForwardedCall } from '../forwarding/forwarded-call.ts';
import type { CallKind } from '../forwarding/forwarded-call.ts';
import { encodeRequest, guestRequest } from '../guest/guest-protocol.ts';
import { here } from './route.ts';
import type { Route } from './route.ts';
import type { SessionRouter } from './session-router.ts';

/** The connection commands that a guest can run for its client. */
const portable = /^(?:ping|echo|time|info|select|unwatch|s?publish|pubsub\|.*)$/;
/** No guest has this epoch. */
const lost = -1;

/**
 * Transactions with shards. Commands are queued in the client's process. EXEC sends them to the
 * shard of their slot, which is also that of the watched keys.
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
    return this.#router.whenAnswered(this.#routeOf(this.#slotWith(args.slice(1)), false));
  }

  routeOfExec(): Route {
    const queue = this.#session.transactions.queued;
    if (queue === null || queue.failed) return here;
    const slot = queue.commands
      .map(({ command, args }) => (command.data === null ? noSlot : slotOfCall(command.info, args)))
      .reduce(commonSlot, this.#watchedSlot);
    const own = queue.commands.filter(({ command }) => command.data === null);
    if (own.length === 0 && this.#watchedSlot === noSlot) return this.#routeOf(slot, true);
    const route = this.#router.whenAnswered(this.#routeOf(slot, false));
    if (own.length > 0) this.#router.channels.stateVersion++;
    const bound = own.find(({ command }) => !portable.test(command.info.name));
    if (bound === undefined || typeof route === 'string' || route < 0) return route;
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
    this.#session.barrier = 'shards';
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

  /** Runs EXEC. */
  forward(shard: number): void {
    const session = this.#session;
    const { channels } = this.#router;
    const queue = session.transactions.queued as TransactionQueue;
    const { commands } = queue;
    const request = Buffer.concat([
      encodeCommand([guestRequest.begin]),
      ...commands.map(({ frame, args }) => (frame.length > 0 ? frame : encodeCommand(args))),
      encodeCommand(['EXEC']),
    ]);
    const call = new ForwardedCall(this.#kindOf(commands), request);
    call.leadingReplies = 1 + commands.length;
    call.watchEpoch = this.#watchEpoch;
    if (queue.hasBarrier) {
      session.barrier = 'shards';
      call.onReply = (reply) => {
        if (/^\*\d/.test(textOf(reply))) session.db = queue.databaseAfter(session.db);
        channels.stateVersion++;
      };
    }
    channels.forward(shard, call);
    // EXEC ends the guest's watch.
    channels.watchingShard = null;
    session.transactions.reset();
  }

  /** A ticket covers only data commands, and the reads under it are not tracked. */
  #kindOf(commands: readonly QueuedCommand[]): CallKind {
    if (!this.#session.transactions.changesSomething) return 'read';
    const isPlain = commands.every(({ command }) => command.data !== null);
    return isPlain && this.#session.tracking === null ? 'write' : 'unrepeatable';
  }

  #slotWith(keys: readonly string[]): number {
    return keys.map(keySlot).reduce(commonSlot, this.#watchedSlot);
  }

  /** What a guest has begun to watch stays with guests. */
  #routeOf(slot: number, mayDetour: boolean): Route {
    const route = this.#router.routeOfSlot(slot, mayDetour);
    if (route !== here || this.#watchEpoch === null) return route;
    return shardOfSlot(slot, this.#router.network.count);
  }
}
