import { firstKeyOf, isIndexedType, replyBytesMax, replyTooLarge } from '@kiwi/commands';
import type { DataCommand } from '@kiwi/commands';
import { revision, wholeValueBytesMax } from '@kiwi/keyspace';
import type { Database, DiskStore, Keyspace } from '@kiwi/keyspace';
import type { ReplyLimit } from '@kiwi/resp-protocol';
import type { RewindableReply } from './executor.ts';

const remedy = 'Ask for less in one command, pipeline or transaction.';
const lostReply = `INDETERMINATE The command has run, but its reply was dropped, because the replies of this connection take too much memory. ${remedy}`;

/**
 * Limits the replies that one connection gathers before they are sent, on a node with data on disk.
 * There they can be far larger than memory: MGET of cold keys, or many reads in one transaction.
 * The limit belongs to the node, so it changes nothing but replies.
 */
export class PendingReplies implements ReplyLimit {
  readonly #keyspace: Keyspace;
  #reply!: RewindableReply;
  #mark = 0;
  /** Null for a logged command. */
  #read: DataCommand | null = null;
  #args: readonly string[] = [];
  #db!: Database;
  #isLost = false;

  constructor(keyspace: Keyspace) {
    this.#keyspace = keyspace;
  }

  /** A read is about to write its reply from this mark on. It fails if that is too much. */
  readBegins(
    reply: RewindableReply,
    mark: number,
    command: DataCommand,
    args: readonly string[],
    db: Database,
  ): void {
    if (mark > wholeValueBytesMax && mark > this.#bytesMax) {
      throw replyTooLarge(this.#bytesMax, remedy);
    }
    this.writeBegins(reply, mark);
    this.#read = command;
    this.#args = args;
    this.#db = db;
  }

  /** A logged command must run to its end, as on the other members. */
  writeBegins(reply: RewindableReply, mark: number): void {
    reply.limit = this;
    this.#reply = reply;
    this.#mark = mark;
    this.#read = null;
    this.#isLost = false;
  }

  /** Call it after the command, also if it has thrown. */
  end(reply: RewindableReply): void {
    reply.limit = null;
    this.#args = noArguments;
    if (!this.#isLost) return;
    this.#isLost = false;
    reply.rewind(this.#mark);
    reply.error(lostReply);
  }

  check(length: number): void {
    // The rest of a lost reply must not pile up, because a long reply has its values copied.
    if (this.#isLost) return this.#reply.rewind(this.#mark);
    const bytesMax = this.#bytesMax;
    if (length <= bytesMax) return;
    if (this.#read !== null) {
      if (length - this.#wholeValueBytes(this.#read) <= bytesMax) return;
      throw replyTooLarge(bytesMax, remedy);
    }
    // The reply may have elements that nobody else has now, so it goes only if the node is at risk.
    if (length <= 2 * Math.max(bytesMax, this.#keyspace.diskSettings.heapBytes)) return;
    this.#isLost = true;
    this.#reply.rewind(this.#mark);
  }

  get #bytesMax(): number {
    return replyBytesMax(this.#keyspace.disk as DiskStore);
  }

  /** A value that is in memory as a whole can always be read, even if it exceeds its limit. */
  #wholeValueBytes(command: DataCommand): number {
    const key = firstKeyOf(command, this.#args);
    const value = key === undefined ? undefined : this.#db.hugeValue(key);
    if (value === undefined || value.type === 'list' || value.type === 'stream') return 0;
    const isIndexed = isIndexedType(value.type) && this.#keyspace.revision >= revision.fourth;
    return isIndexed ? 0 : value.bytes;
  }
}

const noArguments: readonly string[] = [];
