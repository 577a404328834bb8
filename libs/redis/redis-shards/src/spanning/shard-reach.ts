import { CommandError } from '@kiwi/commands';
import { keySlot } from '@kiwi/keyspace';
import type { Session } from '@kiwi/redis-server';
import { encodeCommand } from '@kiwi/resp-protocol';
import { allShards, allSlots, intersectionOf } from '@kiwi/sharding';
import type { SlotRanges, SlotTable } from '@kiwi/sharding';
import type { CallKind } from '../forwarding/forwarded-call.ts';
import type { SessionChannels } from '../forwarding/session-channels.ts';
import { proxyRequest } from '../proxy/proxy-protocol.ts';
import { isError, slotsMoving } from '../replies.ts';

const clientLeft = new CommandError('ERR The client has left');

/** The slots of database 0 that a shard has. */
export interface Share {
  readonly shard: number;
  readonly slots: SlotRanges;
}

/**
 * The way to all shards for a command of the server's `Extension`, while it runs alone on its
 * connection. Errors of shards reject as a `CommandError`. Once the client has left, a call in
 * flight never resolves.
 */
export class ShardReach {
  readonly #session: Session;
  readonly #channels: SessionChannels;
  /** When the command began to wait for moving slots. */
  #stuckSinceMs: number | null = null;

  constructor(session: Session, channels: SessionChannels) {
    this.#session = session;
    this.#channels = channels;
  }

  /** The number of shards in use. */
  get count(): number {
    return this.#channels.takeTable().count;
  }

  /** Who has these slots, as far as this process knows. */
  sharesOf(wanted: SlotRanges): Share[] {
    const table = this.#channels.takeTable();
    return allShards(table.count)
      .map((shard) => ({ shard, slots: intersectionOf(wanted, slotsOf(table, shard)) }))
      .filter(({ slots }) => slots.length > 0);
  }

  /**
   * Waits for news about slots that a shard no longer had. It rejects if the command has made no
   * progress for as long as a request may take.
   */
  async awaitSlots(hasProgressed: boolean): Promise<void> {
    const nowMs = this.#session.context.clock.now();
    if (hasProgressed || this.#stuckSinceMs === null) this.#stuckSinceMs = nowMs;
    if (nowMs - this.#stuckSinceMs >= this.#channels.network.requestTimeoutMs)
      throw new CommandError(slotsMoving);
    await this.#channels.nextTable();
  }

  /**
   * Resolves with the bulk string that `answerProcess` writes in a shard. With null, the
   * request has not run, and may be sent again after {@link awaitSlots}.
   */
  async ask(shard: number, kind: CallKind, request: string): Promise<string | null> {
    this.#channels.takeTable();
    const reply = await this.#send(shard, kind, [proxyRequest.extension, request]);
    return reply && reply.slice(reply.indexOf('\n') + 1, -2);
  }

  /** Deletes keys of database 0, wherever they are by then. The caller has checked the user. */
  async unlink(keys: readonly string[]): Promise<void> {
    for (let left = keys; left.length > 0;) {
      const table = this.#channels.takeTable();
      const ownerOf = (key: string) => (table.pinned.includes(0) ? 0 : table.ownerOf(keySlot(key)));
      const shard = ownerOf(left[0] as string);
      const own = left.filter((key) => ownerOf(key) === shard);
      const reply = await this.#send(shard, 'write', [proxyRequest.unlink, ...own]);
      if (reply === null) await this.awaitSlots(false);
      else {
        left = left.filter((key) => ownerOf(key) !== shard);
        this.#stuckSinceMs = null;
      }
    }
  }

  /** Resolves with null if the call was turned back. */
  async #send(shard: number, kind: CallKind, args: readonly string[]): Promise<string | null> {
    if (this.#session.closed) throw clientLeft;
    const reply = await this.#channels.askOnce(shard, kind, encodeCommand(args));
    if (reply === null || !isError(reply)) return reply;
    throw new CommandError(reply.slice(1, -2));
  }
}

function slotsOf(table: SlotTable, shard: number): SlotRanges {
  if (!table.pinned.includes(0)) return table.slotsOf(shard);
  return shard === 0 ? allSlots : [];
}
