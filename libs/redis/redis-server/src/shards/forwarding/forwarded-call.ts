import type { RawReply } from '@kiwi/resp-protocol';

/**
 * What happens to a call whose member is lost before it has answered. A `read` is repeated. A
 * `write` is repeated if it has a ticket. The outcome of anything else is unknown.
 */
export type CallKind = 'read' | 'write' | 'unrepeatable';

/** A command or a transaction on its way to a shard. */
export class ForwardedCall {
  readonly kind: CallKind;
  request: string | Buffer;
  /** Whether the request would mean something else if it ran later, like XREAD with `$`. */
  dependsOnStart = false;
  /** How many members were lost while they ran it, without a word about it. */
  silences = 0;
  /** How many replies come before the one that counts. */
  leadingReplies = 0;
  /** Whether CLIENT CACHING came before it. */
  isCachingGiven = false;
  /** The `ShardChannel.epoch` in which the keys of a transaction were watched. */
  watchEpoch: number | null = null;
  /** The number of its ticket, or 0 without one. */
  sequence = 0;
  /** Since when no member accepts it, in monotonic ms. */
  strandedSinceMs: number | null = null;
  /** Whether a member was lost that may have executed it. */
  isInDoubt = false;
  /** With a ticket: when the first attempt that may have run was sent, in monotonic ms. */
  firstSentMs = 0;
  /** The shard's `Receipts.serial` at some moment before that attempt. Only a ticket uses it. */
  serialBefore = 0;
  /** Its reply if it is not executed where it is now. Null: it goes to another member. */
  replyIfDropped: string | null = null;
  /** Whether the client gets its reply. */
  isOrdered = false;
  /** Whether the client had sent nothing after it. */
  endsPipeline = false;
  /** What the client gets right after its reply. */
  afterReply: (() => void)[] | null = null;
  reply: RawReply | null = null;
  onReply: ((reply: RawReply) => void) | null = null;
  onWaiting: (() => void) | null = null;
  /** Hears at its end whether it got `replyIfDropped`. */
  onEnded: ((wasDropped: boolean) => void) | null = null;

  constructor(kind: CallKind, request: string | Buffer) {
    this.kind = kind;
    this.request = request;
  }

  /** It waits in its shard. At another member, `request` would wait for the same. */
  waitBegan(request: string): void {
    this.request = request;
    this.dependsOnStart = false;
    this.silences = 0;
    this.onWaiting?.();
  }
}
