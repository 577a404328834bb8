/** Names a write that a process has forwarded from another machine, and may send again. */
export interface Ticket {
  /** Stands for one client connection. It has no blanks. */
  readonly sender: string;
  /** Increases with each write of the sender. */
  readonly sequence: number;
  /** The sender needs no reply before this sequence number any more. */
  readonly firstAwaited: number;
  /** Whether an earlier attempt may have been executed. */
  readonly isRetry: boolean;
}

/** The last write of a sender: its sequence, its number among all writes, and its time. */
type Receipt = readonly [sequence: number, serial: number, timeMs: number];

export interface StoredReceipts {
  /** The oldest first. */
  readonly senders: readonly (readonly [string, Receipt])[];
  /** The receipt that was dropped last. */
  readonly dropped: Receipt;
}

/** A sender retries a write for at most this time after its first attempt. */
export const retryWindowMs = 30_000;

/** These limits are part of the replicated behaviour. */
export const keptMs = 4 * retryWindowMs;
const sendersMax = 50_000;
const sweepEvery = 256;
/** The limit for all replies that this node keeps. */
const replyBytesMax = 64 * 1024 * 1024;
/** The memory of a sender's name and receipt, of its map of replies, and around each reply. */
const senderBytes = 190;
const repliesBytes = 230;
const bytesPerReply = 112;

const noReceipt: Receipt = [0, 0, 0];

/**
 * Executes forwarded writes exactly once (Raft thesis, section 6.3). The sequence numbers are
 * replicated state. The replies are not, because a missing one changes no data.
 */
export class Receipts {
  /** Counts the writes. */
  serial = 0;
  #senders = new Map<string, Receipt>();
  #dropped = noReceipt;
  readonly #replies = new Map<string, Map<number, string>>();
  #replyBytes = 0;

  /** The estimated memory on this node. */
  get heapBytes(): number {
    return this.#senders.size * senderBytes + this.#replies.size * repliesBytes + this.#replyBytes;
  }

  /**
   * Whether a write has certainly not been executed.
   * @param serialSeen `serial` at some moment before any attempt of the write could be executed
   */
  isNew({ sender, sequence, isRetry }: Ticket, serialSeen: number, nowMs: number): boolean {
    const last = this.#senders.get(sender);
    if (last !== undefined) return sequence > last[0];
    // The receipt of another attempt may have been dropped: of a later one, or of an earlier one.
    const [, serial, timeMs] = this.#dropped;
    return serial <= serialSeen && !(isRetry && serial > 0 && nowMs - timeMs < keptMs);
  }

  /** The reply to an executed write, if this node still has it. */
  replyTo({ sender, sequence }: Ticket): string | undefined {
    return this.#replies.get(sender)?.get(sequence);
  }

  add(ticket: Ticket, reply: string, nowMs: number): void {
    const { sender, sequence, firstAwaited } = ticket;
    if (!this.#senders.delete(sender) || this.serial % sweepEvery === 0) this.#dropOld(nowMs);
    this.#senders.set(sender, [sequence, ++this.serial, nowMs]);
    this.#dropReplies(sender, firstAwaited);
    if (this.#replyBytes + bytesPerReply + reply.length > replyBytesMax) return;
    // Reading a character joins the pieces of a reply, which take several times its length.
    reply.charCodeAt(0);
    this.#replies.set(sender, (this.#replies.get(sender) ?? new Map()).set(sequence, reply));
    this.#replyBytes += bytesPerReply + reply.length;
  }

  /** Returns the receipts for a checkpoint, or null when no write was ever forwarded. */
  stored(): StoredReceipts | null {
    return this.serial === 0 ? null : { senders: [...this.#senders], dropped: this.#dropped };
  }

  replaceWith(stored: StoredReceipts | null): void {
    this.#senders = new Map(stored?.senders);
    this.#dropped = stored?.dropped ?? noReceipt;
    this.serial = stored?.senders.at(-1)?.[1][1] ?? 0;
    this.#replies.clear();
    this.#replyBytes = 0;
  }

  #dropOld(nowMs: number): void {
    for (const [sender, receipt] of this.#senders) {
      if (this.#senders.size < sendersMax && nowMs - receipt[2] < keptMs) return;
      this.#senders.delete(sender);
      this.#dropped = receipt;
      this.#dropReplies(sender, Infinity);
      this.#replies.delete(sender);
    }
  }

  #dropReplies(sender: string, before: number): void {
    const replies = this.#replies.get(sender);
    if (replies === undefined) return;
    for (const [sequence, reply] of replies) {
      if (sequence >= before) return;
      replies.delete(sequence);
      this.#replyBytes -= bytesPerReply + reply.length;
    }
  }
}
