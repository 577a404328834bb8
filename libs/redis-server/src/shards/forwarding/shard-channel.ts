import { randomBytes } from 'node:crypto';
import { byteString } from '@kiwi/resp-protocol';
import type { ShardStream } from '@kiwi/sharding';
import { retryWindowMs } from '@kiwi/state-machine';
import { encodeRequest, guestNotice, guestRequest } from '../guest/guest-protocol.ts';
import type { ShardNetwork } from '../shard-network.ts';
import type { ForwardedCall } from './forwarded-call.ts';
import { Queue } from './queue.ts';
import { contentOf, ReplySplitter, typeOf } from './reply-splitter.ts';
import type { RawReply } from './reply-splitter.ts';

/** The delay between two attempts grows by this step, up to the maximum. */
const retryStepMs = 10;
const retryMsMax = 250;

type Members = Pick<ShardNetwork, 'open' | 'isNear' | 'requestTimeoutMs'>;

/** The client's side of a channel. */
export interface ChannelOwner {
  /** Increases whenever `stateFor` may have changed. */
  readonly stateVersion: number;
  /** The request that brings a guest up to date. */
  stateFor(shard: number): string;
  /** The requests that give a new guest the client's subscriptions. */
  subscriptionsFor(shard: number): readonly Buffer[];
  /** Whether the client needs a guest even while it sends nothing. */
  needsGuest(shard: number): boolean;
  notice(shard: number, notice: string): void;
  /** Calls may have got their replies. */
  progressed(channel: ShardChannel): void;
  /** A guest is gone, with everything that it watched and tracked. */
  guestLost(): void;
}

/**
 * Takes the calls of one client to one shard, in order. When its member leaves or dies, it
 * continues at another one.
 */
export class ShardChannel {
  /** Increases with each guest. */
  epoch = 0;
  /** What has arrived since the channel was last idle. */
  receivedBytes = 0;
  readonly #shard: number;
  readonly #network: Members;
  readonly #owner: ChannelOwner;
  /** The calls without a reply. The present guest has received the first `#sent` of them. */
  readonly #calls = new Queue<ForwardedCall>();
  #sent = 0;
  #sentReads = 0;
  #leadingRepliesSeen = 0;
  #stream: ShardStream | null = null;
  #isRemote = false;
  #isWelcome = false;
  #stateVersion = -1;
  #attempt = 0;
  #retry: NodeJS.Timeout | null = null;
  #sender = '';
  #lastSequence = 0;
  #answeredSequence = 0;

  constructor(shard: number, network: Members, owner: ChannelOwner) {
    this.#shard = shard;
    this.#network = network;
    this.#owner = owner;
  }

  /** The oldest call without a reply. */
  get awaited(): ForwardedCall | undefined {
    return this.#calls.at(0);
  }

  send(call: ForwardedCall): void {
    if (this.#isRemote && this.#hasShorterPath()) this.#dropGuest();
    if (this.#calls.length === 0) this.receivedBytes = 0;
    this.#calls.push(call);
    this.connect();
  }

  /** Sends a request without a reply to the present guest, if there is one. */
  tell(request: string | Buffer): void {
    this.#stream?.write(request);
  }

  /** Opens a stream unless there is one, and sends what waits. */
  connect(): void {
    if (this.#stream === null && this.#retry === null) this.#open();
    const stream = this.#stream;
    while (stream !== null && this.#sent < this.#calls.length) {
      const call = this.#calls.at(this.#sent) as ForwardedCall;
      const hasTicket = call.kind === 'write' && (this.#isRemote || call.sequence > 0);
      // A read that is repeated must not see a later write of its own client.
      if (hasTicket && this.#sentReads > 0) return;
      this.#sendState(stream);
      if (hasTicket) stream.write(this.#ticketFor(call));
      if (call.isCachingGiven) stream.write(encodeRequest(guestRequest.caching));
      if (call.watchEpoch !== null && call.watchEpoch !== this.epoch) {
        stream.write(encodeRequest(guestRequest.watchLost));
      }
      stream.write(call.request);
      this.#sent++;
      if (call.kind === 'read') this.#sentReads++;
    }
  }

  /** Lets the guest finish what it has begun, and continues with a new one. */
  replaceGuest(): void {
    this.#stream?.requestEnd();
  }

  setPaused(isPaused: boolean): void {
    if (isPaused) this.#stream?.pause();
    else this.#stream?.resume();
  }

  /** Drops the guest and all calls. */
  close(): void {
    if (this.#retry !== null) clearTimeout(this.#retry);
    this.#retry = null;
    this.#calls.takeAll();
    this.#dropGuest();
  }

  #hasShorterPath(): boolean {
    if (this.#calls.length > 0 || this.#owner.needsGuest(this.#shard)) return false;
    return this.#network.isNear(this.#shard);
  }

  #open(): void {
    const opened = this.#network.open(this.#shard, this.#attempt++);
    if (opened === null) {
      this.#later(() => this.#closed(true));
      return;
    }
    const { stream, isRemote } = opened;
    [this.#stream, this.#isRemote] = [stream, isRemote];
    const splitter = new ReplySplitter((reply) => this.#received(reply));
    stream.listen({
      data: (bytes) => {
        this.receivedBytes += bytes.length;
        splitter.feed(byteString(bytes, 0, bytes.length));
        if (this.#sent < this.#calls.length) this.connect();
        this.#owner.progressed(this);
      },
      closed: (isOrderly) => this.#closed(isOrderly),
    });
    this.#sendState(stream);
    for (const request of this.#owner.subscriptionsFor(this.#shard)) stream.write(request);
  }

  #sendState(stream: ShardStream): void {
    if (this.#stateVersion === this.#owner.stateVersion) return;
    this.#stateVersion = this.#owner.stateVersion;
    stream.write(this.#owner.stateFor(this.#shard));
  }

  #ticketFor(call: ForwardedCall): string {
    this.#sender ||= randomBytes(9).toString('base64url');
    call.sequence ||= ++this.#lastSequence;
    const retry = call.inDoubtSinceMs === null ? 0 : 1;
    const numbers = [call.sequence, this.#answeredSequence + 1, retry];
    return encodeRequest(guestRequest.ticket, this.#sender, ...numbers.map(String));
  }

  #received(reply: RawReply): void {
    const type = typeOf(reply);
    if (type === '@') return this.#noticed(contentOf(reply));
    const call = this.awaited;
    if (call === undefined || this.#leadingRepliesSeen++ < call.leadingReplies) return;
    this.#leadingRepliesSeen = 0;
    this.#calls.shift();
    this.#sent--;
    if (call.kind === 'read') this.#sentReads--;
    if (call.sequence === 0) return answer(call, reply);
    this.#answeredSequence = call.sequence;
    if (type === '$') answer(call, contentOf(reply));
    // This member has refused the call, which says nothing about the earlier attempt.
    else answer(call, call.inDoubtSinceMs === null ? reply : outcomeUnknown(this.#shard));
  }

  #noticed(notice: string): void {
    if (notice !== guestNotice.welcome) return this.#owner.notice(this.#shard, notice);
    this.#isWelcome = true;
    this.#attempt = 0;
  }

  #closed(isOrderly: boolean): void {
    const nowMs = performance.now();
    const calls = this.#calls.takeAll();
    const inFlight = isOrderly ? 0 : this.#sent;
    const lastChange = calls.slice(0, inFlight).findLastIndex(({ kind }) => kind !== 'read');
    for (const [position, call] of calls.entries()) {
      if (position < inFlight && call.kind !== 'read') call.inDoubtSinceMs ??= nowMs;
      if (this.#isWelcome || call.strandedSinceMs === null) call.strandedSinceMs = nowMs;
      const isOvertaken = call.kind === 'read' && position < lastChange;
      const reply = isOvertaken ? notExecuted(this.#shard) : this.#finalReplyTo(call, nowMs);
      if (reply === null) this.#calls.push(call);
      else answer(call, reply);
    }
    this.#dropGuest();
    this.#later(() => {
      if (this.#calls.length > 0 || this.#owner.needsGuest(this.#shard)) this.connect();
    });
    this.#owner.progressed(this);
  }

  /** Null when the call goes to another member. */
  #finalReplyTo(call: ForwardedCall, nowMs: number): string | null {
    const isLate = nowMs - (call.strandedSinceMs ?? nowMs) >= this.#network.requestTimeoutMs;
    if (call.inDoubtSinceMs === null) {
      return call.replyIfDropped ?? (isLate ? notExecuted(this.#shard) : null);
    }
    const mayRetry = call.sequence > 0 && !isLate && nowMs - call.inDoubtSinceMs < retryWindowMs;
    return mayRetry ? null : outcomeUnknown(this.#shard);
  }

  #dropGuest(): void {
    this.#stream?.abort();
    if (this.#isWelcome) this.#owner.guestLost();
    this.#stream = null;
    this.#isRemote = this.#isWelcome = false;
    this.#sent = this.#sentReads = this.#leadingRepliesSeen = 0;
    this.#stateVersion = -1;
    this.epoch++;
  }

  #later(action: () => void): void {
    const delayMs = Math.min(retryMsMax, this.#attempt * retryStepMs);
    this.#retry = setTimeout(() => {
      this.#retry = null;
      action();
    }, delayMs);
  }
}

function answer(call: ForwardedCall, reply: RawReply): void {
  call.reply = reply;
  call.onReply?.(reply);
}

function notExecuted(shard: number): string {
  return `-CLUSTERDOWN No member of shard ${shard} answered; the command was not executed\r\n`;
}

function outcomeUnknown(shard: number): string {
  return `-INDETERMINATE A member of shard ${shard} was lost; the command may or may not take effect\r\n`;
}
