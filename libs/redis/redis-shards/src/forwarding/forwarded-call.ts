import type { RawReply } from '@kiwi/resp-protocol';

/**
 * A call that can take a place in `ReplyOrder`. The constructor assigns the fields, because V8 does
 * not inline the construction of a subclass if its base class has initializers.
 */
export class OrderedCall {
  declare requestBytes: number;
  /** Whether the client had sent nothing after it. */
  declare endsPipeline: boolean;
  declare reply: RawReply | null;
  /** The call that was turned back, and whose reply this one brings. It then has no place. */
  declare standsFor: OrderedCall | null;
  /** When the client's command was first turned back, in monotonic ms. */
  declare turnedBackMs: number | null;
  declare onReply: ((reply: RawReply) => void) | null;
  declare private laterActions: (() => void)[] | null;

  constructor(requestBytes = 0) {
    this.requestBytes = requestBytes;
    this.endsPipeline = false;
    this.reply = this.standsFor = this.turnedBackMs = this.onReply = this.laterActions = null;
  }

  /** Whether a shard has sent its reply, or a part of it. */
  get hasReceived(): boolean {
    return this.reply !== null;
  }

  /** Adds something that the client gets right after the reply. */
  afterReply(action: () => void): void {
    if (this.standsFor === null) (this.laterActions ??= []).push(action);
    else this.standsFor.afterReply(action);
  }

  answer(reply: RawReply): void {
    this.reply = reply;
    this.onReply?.(reply);
    this.standsFor?.answer(this.reply);
  }

  /** The reply is written. */
  delivered(): void {
    this.laterActions?.forEach((action) => action());
  }
}

/**
 * What happens to a call whose member is lost before it has answered. A `read` is repeated. A
 * `write` is repeated if it has a ticket. The outcome of anything else is unknown.
 */
export type CallKind = 'read' | 'write' | 'unrepeatable';

/** A command or a transaction on its way to a shard. */
export class ForwardedCall extends OrderedCall {
  kind: CallKind;
  /** Whether it is a cheap read that has the same effect as a write with a ticket. */
  mayBeLogged = false;
  /** Whether it may share a lane with other clients' calls. Its request is then a string. */
  fitsLane = false;
  request: string | Buffer;
  /** Whether the request would mean something else if it ran later, like XREAD with `$`. */
  dependsOnStart = false;
  /** Whether it has found nothing in its shard. Only then is the reply of a time-out true. */
  hasWaited = false;
  /** How many members were lost while they ran it, without a word about it. */
  silences = 0;
  /** The epoch of its shard in the table by which it was routed. Null if no table was used. */
  routedAt: number | null = null;
  /** Whether it reads several slots, so it may be turned back while later calls for some pass. */
  isWideRead = false;
  /** How many replies come before the one that counts. */
  leadingReplies = 0;
  /** Whether CLIENT CACHING came before it. */
  isCachingGiven = false;
  /** The `ShardChannel.epoch` in which the keys of a transaction were watched. */
  watchEpoch: number | null = null;
  /** The number of its ticket, or 0 without one. */
  sequence = 0;
  /** The name of a pop at the proxy that has it. Empty if that proxy knows no names. */
  popName = '';
  /** Since when it waits for a member that answers, in monotonic ms; see `Stranding`. */
  strandedSinceMs: number | null = null;
  /** Whether a member was lost that may have executed it. */
  isInDoubt = false;
  /** With a ticket: when the first attempt that may have run was sent, in monotonic ms. */
  firstSentMs = 0;
  /** The shard's `Receipts.serial` at some moment before that attempt. Only a ticket uses it. */
  serialBefore = 0;
  /** Its reply if it is not executed where it is now. Null: it goes to another member. */
  replyIfDropped: string | null = null;
  /** What stands for it in `ReplyOrder`: itself, or the call that it is a part of. */
  place: OrderedCall | null = null;
  /** Replaces the `turnedBack` of its channel's owner. */
  onTurnedBack: (() => void) | null = null;
  onWaiting: (() => void) | null = null;
  /** Hears at its end whether it got `replyIfDropped`. */
  onEnded: ((wasDropped: boolean) => void) | null = null;

  constructor(kind: CallKind, request: string | Buffer) {
    super(request.length);
    this.kind = kind;
    this.request = request;
  }

  /** Whether it is a blocking command that may take elements. */
  get isPop(): boolean {
    return this.kind === 'unrepeatable' && this.onWaiting !== null;
  }

  override answer(reply: RawReply): void {
    super.answer(reply);
    this.onEnded?.(reply === this.replyIfDropped);
  }

  /** It waits in its shard. At another member, `request` would wait for the same. */
  waitBegan(request: string): void {
    this.request = request;
    this.hasWaited = true;
    this.dependsOnStart = false;
    this.silences = 0;
    this.turnedBackMs = null;
    this.onWaiting?.();
  }
}

export function cancelWithdrawal(call: ForwardedCall): void {
  call.onEnded?.(false);
  call.onEnded = call.replyIfDropped = null;
}
