import {
  firstKeyOf,
  harmlessBytes,
  isIndexedType,
  outOfMemoryMidway,
  replyBytesMax,
  replyTooLarge,
} from '@kiwi/commands';
import type { DataCommand } from '@kiwi/commands';
import { revision, wholeValueBytesMax } from '@kiwi/keyspace';
import type { Database, Keyspace } from '@kiwi/keyspace';
import type { ReplyLimit } from '@kiwi/resp-protocol';
import type { ReplyCapacity } from './memory/reply-capacity.ts';
import type { RewindableReply } from './rewindable-reply.ts';

/** A connection may always gather this much, so clients that do not read stop no others. */
const shortBytes = 16 * 1024;
const remedy = 'Ask for less in one command, pipeline or transaction.';
const lostReply = `INDETERMINATE The command has run, but its reply was dropped, because the replies of this connection take too much memory. ${remedy}`;

/**
 * Limits the replies that wait to be sent, which can be far larger than the data: MGET of one key,
 * or the same read from many clients. With data on disk, each connection has a limit too.
 * The limit belongs to the node, so it changes nothing but replies.
 */
export class PendingReplies implements ReplyLimit {
  private readonly keyspace: Keyspace;
  private readonly capacity: ReplyCapacity;
  private reply!: RewindableReply;
  private mark = 0;
  /** The length of the output that the room has counted. */
  private counted = 0;
  /** Null for a logged command. */
  private read: DataCommand | null = null;
  private args: readonly string[] = [];
  private db!: Database;
  private isLost = false;

  constructor(keyspace: Keyspace, capacity: ReplyCapacity) {
    this.keyspace = keyspace;
    this.capacity = capacity;
  }

  get allowsSharing(): boolean {
    return this.keyspace.disk === null && !this.capacity.isCrowded;
  }

  /** A read is about to write its reply from this mark on. It fails if that is too much. */
  readBegins(
    reply: RewindableReply,
    mark: number,
    command: DataCommand,
    args: readonly string[],
    db: Database,
  ): void {
    if (mark > wholeValueBytesMax && mark > this.bytesMax) {
      throw replyTooLarge(this.bytesMax, remedy);
    }
    this.writeBegins(reply, mark);
    this.read = command;
    if (this.keyspace.disk === null) return;
    this.args = args;
    this.db = db;
  }

  /** A logged command must run to its end, as on the other members. */
  writeBegins(reply: RewindableReply, mark: number): void {
    reply.limit = this;
    this.reply = reply;
    this.mark = this.counted = mark;
    this.read = null;
    this.isLost = false;
  }

  /** The command has written its reply. Throws for a read whose reply must not stay. */
  written(reply: RewindableReply): void {
    const length = reply.length ?? 0;
    if (length > shortBytes && reply.isAbandoned === true) return reply.rewind(0);
    // A long value has been checked beforehand. It may exceed the room, so that one always fits.
    const isUnchecked = length > shortBytes && length - this.mark <= harmlessBytes;
    if (isUnchecked && this.read !== null && this.capacity.isUsedUp()) throw outOfMemoryMidway;
    this.count(length);
  }

  /** Call it after the command, also if it has thrown. */
  end(reply: RewindableReply): void {
    reply.limit = null;
    this.args = noArguments;
    if (!this.isLost) return;
    this.isLost = false;
    reply.rewind(this.mark);
    reply.error(lostReply);
  }

  check(length: number): void {
    // The rest of a lost reply must not pile up, because a long reply has its values copied.
    if (this.isLost) return this.reply.rewind(this.mark);
    this.count(length);
    if (this.reply.isAbandoned === true) {
      if (this.read !== null) throw outOfMemoryMidway;
      return this.reply.rewind(0);
    }
    if (this.capacity.isUsedUp()) {
      if (this.read !== null) throw outOfMemoryMidway;
      if (length > 2 * wholeValueBytesMax) return this.lose();
    }
    const bytesMax = this.bytesMax;
    if (length <= bytesMax) return;
    if (this.read !== null) {
      if (length - this.wholeValueBytes(this.read) <= bytesMax) return;
      throw replyTooLarge(bytesMax, remedy);
    }
    // The reply may have elements that nobody else has now, so it goes only if the node is at risk.
    if (length <= 2 * Math.max(bytesMax, this.keyspace.diskSettings.heapBytes)) return;
    this.lose();
  }

  private count(length: number): void {
    if (length <= this.counted) return;
    this.capacity.spend(length - this.counted);
    this.counted = length;
  }

  private lose(): void {
    this.isLost = true;
    this.reply.rewind(this.mark);
  }

  private get bytesMax(): number {
    const { disk } = this.keyspace;
    return disk === null ? Infinity : replyBytesMax(disk);
  }

  /** A value that is in memory as a whole can always be read, even if it exceeds its limit. */
  private wholeValueBytes(command: DataCommand): number {
    const key = firstKeyOf(command, this.args);
    const value = key === undefined ? undefined : this.db.sizes.hugeValue(key);
    if (value === undefined || value.type === 'list' || value.type === 'stream') return 0;
    const isIndexed = isIndexedType(value.type) && this.keyspace.revision >= revision.fourth;
    return isIndexed ? 0 : value.bytes;
  }
}

const noArguments: readonly string[] = [];
