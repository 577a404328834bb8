import type { ShardStream } from '@kiwi/sharding';
import type { ServerContext } from '../session/server-context.ts';
import { Guest } from './guest/guest.ts';

/** The guests of this process, and what happens to all sessions when its shard moves away. */
export class ShardSessions {
  readonly #context: ServerContext;
  readonly #guests = new Set<Guest>();
  #isClosed = false;

  constructor(context: ServerContext) {
    this.#context = context;
    const { fences } = context.replica;
    fences.onFenced = () => {
      for (const { session } of this.#guests) if (fences.covers(session)) session.abort();
    };
  }

  /** Whether no client has anything in progress in this process's own shard. */
  get isIdle(): boolean {
    return this.#guests.size === 0 && [...this.#context.sessions].every((one) => one.pending === 0);
  }

  /** Serves a client of another process. Without the data, it sends the client on at once. */
  admit(stream: ShardStream): void {
    if (this.#isClosed || this.#context.shards?.isServing !== true) return stream.end();
    const guest: Guest = new Guest(this.#context, stream, () => this.#guests.delete(guest));
    this.#guests.add(guest);
  }

  /** The process stops, so all guests must go on elsewhere. */
  close(): void {
    this.#isClosed = true;
    for (const guest of this.#guests) guest.dismiss();
  }

  /** Call it when `ShardNetwork.isServing` has changed. */
  servingChanged(): void {
    for (const { router } of this.#context.sessions) {
      if (router?.network.isServing === false) router.transactions.servingEnded();
      router?.channels.servingChanged();
    }
    this.#context.pubsub.census.servingChanged();
    this.#context.tracking.invalidateAll();
    this.tick();
  }

  /** Call it ten times a second. */
  tick(): void {
    const isServing = this.#context.shards?.isServing === true;
    for (const guest of this.#guests) {
      guest.forwarder?.followReplies();
      if (!isServing || guest.session.isEnding) guest.dismiss();
    }
    for (const session of this.#context.sessions) {
      if (!isServing) session.router?.moveBlocked();
      // A slow shard must not hold back the replies that came before its own.
      if (session.pending === 0 && session.reply.length > 0) session.settled();
    }
  }
}
