/**
 * A channel takes the calls of one client to one shard, in order, and continues at another member
 * when its proxy is lost.
 *
 * Steps:
 *
 * 1. It opens a stream to the nearest voter, which makes a proxy. Most reads go at once.
 * 2. Before the first write, the proxy introduces itself: it tells its `Fence`, and how many
 *    forwarded writes the shard has executed (`Receipts.serial`).
 * 3. Calls go out in a pipeline. A write to another machine carries a ticket (`tickets.ts`).
 * 4. When the stream ends in order, the unanswered calls were not executed. When it breaks, the
 *    writes in flight are in doubt. Those without a ticket get `-INDETERMINATE` (`lost-calls.ts`).
 * 5. If the old proxy may still hold a write, the next proxy first logs its fence.
 * 6. The unanswered calls go out again. A write in doubt has its old ticket, and the count that was
 *    known before its first attempt. What a pop in doubt has taken is put back (`lost-pop.ts`).
 *
 * A call that its shard turns back has not run. It goes back to the owner, and so do those that are
 * not sent yet, until the owner has taken a new table.
 *
 * Invariants, none of which depends on a clock or on a process not pausing:
 *
 * - A write runs at most once. An attempt that has not run before the fence never runs. One that
 *   has run has a receipt, and a shard that has dropped any receipt newer than the count refuses.
 * - A write never runs after a later call of its client. One proxy keeps the order by itself, and
 *   another one gets no call before the fence is in the log.
 * - A read that is repeated never sees a later write of its client.
 * - `-CLUSTERDOWN` is never the reply to a write that may have run.
 *
 * Time only limits how long the channel tries (`stranding.ts`).
 */
import { Queue } from '@kiwi/redis-server';
import type { ServerEnvironment } from '@kiwi/redis-server';
import { byteString, contentOf, ReplySplitter, textOf, typeOf } from '@kiwi/resp-protocol';
import type { RawReply } from '@kiwi/resp-protocol';
import type { ShardStream } from '@kiwi/sharding';
import {
  encodeRequest,
  parseIntroduction,
  proxyNotice,
  proxyRequest,
  turnedBackReply,
} from '../proxy/proxy-protocol.ts';
import { notExecuted, outcomeUnknown } from '../replies.ts';
import type { ShardNetwork } from '../shard-network.ts';
import type { ChannelOwner } from './channel-owner.ts';
import type { ForwardedCall } from './forwarded-call.ts';
import { settleLostCalls } from './lost-calls.ts';
import { LostWrites } from './lost-writes.ts';
import { Stranding } from './stranding.ts';
import { Tickets } from './tickets.ts';

/** The delay between two attempts grows by this step, up to the maximum. */
const retryStepMs = 10;
const retryMsMax = 250;
/** So many reads before a write may go through the log. More would cost more than they save. */
const loggedReadsMax = 16;
/** An older count is asked for again, because it makes the shard refuse more retries. */
export const serialAgeMsMax = 10_000;

type Members = Pick<ShardNetwork, 'open' | 'isNear' | 'requestTimeoutMs' | 'count'>;
type Environment = Pick<ServerEnvironment, 'clock' | 'random' | 'serialsFrom'>;

interface Introduction {
  readonly serial: number;
  readonly atMs: number;
}

export class ShardChannel {
  readonly lostWrites = new LostWrites();
  readonly stranding: Stranding;
  /** Increases with each proxy. */
  epoch = 0;
  /** What has arrived since the channel was last idle. */
  receivedBytes = 0;
  isAccepted = false;
  readonly shard: number;
  readonly network: Members;
  readonly owner: ChannelOwner<ShardChannel>;
  /** The calls without a reply. The present proxy has received the first `sent` of them. */
  readonly calls = new Queue<ForwardedCall>();
  sent = 0;
  private readonly clock: Environment['clock'];
  private sentReads = 0;
  /** The last call in flight that is `isWideRead`. */
  private wideRead: ForwardedCall | null = null;
  /** `wide`: such a read was turned back, so the reads behind it have come too early. */
  private turnedBack: 'none' | 'some' | 'wide' = 'none';
  /** The epoch that the present proxy gives its commands. */
  private routedAt = 0;
  private leadingRepliesSeen = 0;
  private stream: ShardStream | null = null;
  private isRemote = false;
  /** What the present proxy has told in its introduction, and when. Null before that. */
  private introduction: Introduction | null = null;
  /** Takes the next reply, which belongs to an introduction or a fence. No call is in flight. */
  private onPrepared: ((line: string) => void) | null = null;
  private stateVersion = -1;
  private publisherVersion = 0;
  private attempt = 0;
  private cancelRetry: (() => void) | null = null;
  private readonly tickets: Tickets;

  constructor(
    shard: number,
    network: Members,
    owner: ChannelOwner<ShardChannel>,
    { clock, random, serialsFrom = 0 }: Environment,
  ) {
    this.shard = shard;
    this.network = network;
    this.owner = owner;
    this.stranding = new Stranding(network, owner);
    this.clock = clock;
    this.tickets = new Tickets(clock, random, serialsFrom);
  }

  /** The oldest call without a reply. */
  get awaited(): ForwardedCall | undefined {
    return this.calls.at(0);
  }

  /** The number of calls without a reply. */
  get depth(): number {
    return this.calls.length;
  }

  send(call: ForwardedCall): void {
    if (this.isRemote && this.hasShorterPath()) this.dropProxy();
    if (this.calls.length === 0) {
      this.receivedBytes = 0;
      this.stranding.end();
    } else if (this.stranding.isLimiting) call.strandedSinceMs = this.clock.now();
    this.calls.push(call);
    this.connect();
  }

  /** Call it ten times a second while the client has calls without a reply. */
  tick(nowMs: number): void {
    const call = this.awaited;
    if (call === undefined) return;
    this.stranding.tick(nowMs);
    if (this.stream !== null && this.stranding.isOverdue(call, nowMs)) this.closed(false);
  }

  /** Answers a call that no proxy has now. */
  giveUp(call: ForwardedCall): void {
    call.answer(call.isInDoubt ? outcomeUnknown(this.shard) : notExecuted(this.shard));
    this.owner.gaveUp(call);
  }

  /** Sends a request without a reply to the present proxy, if there is one. */
  tell(request: string | Buffer): void {
    this.stream?.write(request);
  }

  refreshState(): void {
    if (this.stream !== null) this.sendState(this.stream);
  }

  /** Opens a stream unless there is one, and sends what waits. */
  connect(): void {
    if (this.stream === null && this.cancelRetry === null) this.open();
    const stream = this.stream;
    while (stream !== null && this.sent < this.calls.length) {
      const call = this.calls.at(this.sent) as ForwardedCall;
      if (this.turnedBack !== 'none' && call.routedAt !== null && !call.isInDoubt) {
        if (this.sent > 0) return;
        this.turnBack(this.calls.shift());
        continue;
      }
      // The log does not learn that a read was turned back, so it would let the write pass.
      if (this.wideRead !== null && call.kind !== 'read') return;
      // Before its proxy is accepted it would count as not begun, and would begin again at a later
      // position.
      if (call.dependsOnStart && !this.isAccepted) return;
      // As a write, it does not make the next one wait for a round trip.
      if (this.isRemote && call.mayBeLogged && this.isWriteNear()) call.kind = 'write';
      const hasTicket = call.kind === 'write' && (this.isRemote || call.sequence > 0);
      // A read that is repeated must not see a later write of its own client.
      if (hasTicket && this.sentReads > 0) return;
      if (!this.isPreparedFor(call, hasTicket)) return this.prepare(stream);
      this.sendState(stream);
      this.sendEpoch(stream, call);
      if (call.kind !== 'read') this.sendPublisher(stream);
      if (hasTicket) stream.write(this.tickets.ticketFor(call, this.introduction?.serial ?? 0));
      if (call.isPop) stream.write(this.tickets.namePop(call));
      if (call.isCachingGiven) stream.write(encodeRequest(proxyRequest.caching));
      if (call.watchEpoch !== null && call.watchEpoch !== this.epoch) {
        stream.write(encodeRequest(proxyRequest.watchLost));
      }
      stream.write(call.request);
      this.sent++;
      if (call.kind === 'read') this.sentReads++;
      if (call.isWideRead) this.wideRead = call;
    }
  }

  /** The owner has taken a new table, while no call was unanswered. */
  routedAnew(): void {
    this.turnedBack = 'none';
  }

  /** Lets the proxy finish what it has begun, and continues with a new one. */
  replaceProxy(): void {
    this.stream?.requestEnd();
  }

  /**
   * Ends a waiting call with this reply, unless its shard serves it first or is lost. It resolves
   * with whether the call got the reply. A call that has not begun to wait goes on.
   */
  withdraw(call: ForwardedCall, reply: string): Promise<boolean> {
    const isUnsent = this.sent < this.calls.length;
    if (call.onEnded !== null || (isUnsent && !call.hasWaited)) return Promise.resolve(false);
    call.replyIfDropped = reply;
    const ended = new Promise<boolean>((resolve) => (call.onEnded = resolve));
    if (this.sent > 0 || this.awaited !== call) this.replaceProxy();
    else {
      // No proxy has the call, and the next one would let it wait again.
      this.calls.shift();
      call.answer(reply);
      this.owner.progressed(this);
    }
    return ended;
  }

  /** Drops a proxy that may hold a lost write, so that the next call waits for its fence. */
  leaveLostWrites(): void {
    if (this.lostWrites.isProxyHolding) this.dropProxy();
  }

  setPaused(isPaused: boolean): void {
    this.stranding.end();
    if (isPaused) this.stream?.pause();
    else this.stream?.resume();
  }

  /** Drops the proxy and all calls. Lost writes stay known, because RESET keeps the client. */
  close(): void {
    this.cancelRetry?.();
    this.cancelRetry = null;
    const calls = this.calls.takeAll();
    for (const call of calls) call.onEnded?.(false);
    const inFlight = calls.slice(0, this.sent);
    if (inFlight.some(({ kind }) => kind !== 'read')) this.lostWrites.leftWithProxy();
    this.dropProxy();
    // The proxy puts back what it takes from now on, but a reply may be on its way.
    for (const { popName } of inFlight) {
      if (popName !== '') this.owner.popLost?.(this.shard, null, popName);
    }
  }

  private isWriteNear(): boolean {
    const end = Math.min(this.calls.length, this.sent + 1 + loggedReadsMax);
    for (let i = this.sent + 1; i < end; i++) if (this.calls.at(i)?.kind === 'write') return true;
    return false;
  }

  private hasShorterPath(): boolean {
    if (this.calls.length > 0 || this.owner.needsProxy(this.shard)) return false;
    return this.network.isNear(this.shard);
  }

  private open(): void {
    const subscriptions = this.owner.subscriptionsFor(this.shard);
    const opened = this.network.open(this.shard, this.attempt++, subscriptions.length > 0);
    if (opened === null) {
      this.later(() => this.closed(true));
      return;
    }
    const { stream, isRemote } = opened;
    this.stream = stream;
    this.isRemote = isRemote;
    const splitter = new ReplySplitter((reply) => this.received(reply));
    stream.listen({
      data: (bytes) => {
        this.receivedBytes += bytes.length;
        splitter.feed(byteString(bytes, 0, bytes.length));
        if (this.sent < this.calls.length) this.connect();
        this.owner.progressed(this);
      },
      closed: (isOrderly) => this.closed(isOrderly),
    });
    this.sendState(stream);
    for (const request of subscriptions) stream.write(request);
  }

  private isPreparedFor({ kind }: ForwardedCall, hasTicket: boolean): boolean {
    if (this.onPrepared !== null || this.lostWrites.nextFence !== undefined) return false;
    if (this.introduction === null) return kind === 'read';
    return !hasTicket || this.clock.now() - this.introduction.atMs < serialAgeMsMax;
  }

  /** Sends the next fence, or else asks for the introduction. `connect` follows the reply. */
  private prepare(stream: ShardStream): void {
    if (this.onPrepared !== null || this.sent > 0) return;
    const fence = this.lostWrites.nextFence;
    if (fence === undefined) {
      this.onPrepared = (line) => this.introduced(line);
      return stream.write(encodeRequest(proxyRequest.introduce));
    }
    const fields = [fence.node, fence.incarnation, fence.proxy].map(String);
    this.onPrepared = (line) => this.fenceAnswered(line);
    stream.write(encodeRequest(proxyRequest.fence, ...fields));
  }

  private introduced(line: string): void {
    const { proxy, serial } = parseIntroduction(line);
    this.lostWrites.proxy = proxy;
    this.introduction = { serial, atMs: this.clock.now() };
  }

  /** After an error, the next call tries again. */
  private fenceAnswered(line: string): void {
    if (line[0] === '+') this.lostWrites.fenced();
    else this.giveUpUnsent();
  }

  private giveUpUnsent(): void {
    if (this.sent === this.calls.length) return;
    for (const [position, call] of this.calls.takeAll().entries()) {
      if (position < this.sent) this.calls.push(call);
      else this.giveUp(call);
    }
  }

  private sendState(stream: ShardStream): void {
    if (this.stateVersion === this.owner.stateVersion) return;
    this.stateVersion = this.owner.stateVersion;
    stream.write(this.owner.stateFor(this.shard));
  }

  private sendEpoch(stream: ShardStream, { routedAt }: ForwardedCall): void {
    if (routedAt === null || routedAt === this.routedAt) return;
    this.routedAt = routedAt;
    stream.write(encodeRequest(proxyRequest.epoch, String(routedAt)));
  }

  private sendPublisher(stream: ShardStream): void {
    const { publisher } = this.owner;
    if (publisher === undefined) return;
    if (this.publisherVersion === publisher.version) return;
    this.publisherVersion = publisher.version;
    stream.write(encodeRequest(proxyRequest.publisher, publisher.before(''), publisher.label));
  }

  private received(reply: RawReply): void {
    const type = typeOf(reply);
    if (type === '@' && textOf(reply) !== turnedBackReply) return this.noticed(contentOf(reply));
    const onPrepared = this.onPrepared;
    if (onPrepared !== null) {
      this.onPrepared = null;
      return onPrepared(textOf(reply));
    }
    const call = this.awaited;
    if (call === undefined || this.leadingRepliesSeen++ < call.leadingReplies) return;
    this.leadingRepliesSeen = 0;
    this.calls.shift();
    this.sent--;
    const { stranding, clock } = this;
    if (type === '-' && stranding.isTimeOut(reply, clock.now())) this.giveUpUnsent();
    stranding.end();
    if (call === this.wideRead) this.wideRead = null;
    if (call.kind === 'read') this.sentReads--;
    else if (type === '-' && textOf(reply).startsWith('-INDETERMINATE')) {
      this.lostWrites.leftWithProxy();
      this.owner.publisher?.outcomeUnknown();
    }
    const isEarly = this.turnedBack === 'wide' && call.kind === 'read' && call.routedAt !== null;
    if (type === '@' || isEarly) return this.turnBack(call);
    if (call.popName !== '') this.popAnswered(call.popName);
    if (call.sequence === 0) return call.answer(reply);
    this.tickets.answeredSequence = call.sequence;
    const receipt = type === '$' ? contentOf(reply) : null;
    // An empty receipt says that the write was turned back; see `onceCommand`.
    if (receipt === '') return this.turnBack(call);
    if (receipt !== null) call.answer(receipt);
    // This member has refused the call, which says nothing about the earlier attempt.
    else call.answer(call.isInDoubt ? outcomeUnknown(this.shard) : reply);
    if (call.isInDoubt && type !== '$') this.owner.publisher?.outcomeUnknown();
  }

  private popAnswered(name: string): void {
    this.owner.popAnswered?.((isSent) => {
      if (isSent) return;
      this.stream?.abort(true);
      this.owner.popLost?.(this.shard, null, name);
    });
  }

  /** The shard has not run this call, which may have come through a lane. */
  turnBack(call: ForwardedCall): void {
    if (this.turnedBack !== 'wide') this.turnedBack = call.isWideRead ? 'wide' : 'some';
    // Its wait has ended in the log without an element, as its withdrawal would have done.
    if (call.replyIfDropped !== null) call.answer(call.replyIfDropped);
    else if (call.onTurnedBack !== null) call.onTurnedBack();
    else this.owner.turnedBack?.(this.shard, call);
  }

  private noticed(notice: string): void {
    if (notice[0] === proxyNotice.waiting) {
      this.stranding.end();
      return this.awaited?.waitBegan(notice.slice(1));
    }
    if (notice !== proxyNotice.accepted) return this.owner.notice(this.shard, notice);
    this.isAccepted = true;
    this.attempt = 0;
  }

  private closed(isOrderly: boolean): void {
    settleLostCalls(this, isOrderly, this.clock.now());
    this.dropProxy();
    this.later(() => {
      if (this.calls.length > 0 || this.owner.needsProxy(this.shard)) this.connect();
    });
    this.owner.progressed(this);
  }

  private dropProxy(): void {
    // The proxy must not report a pop as delivered while this side asks to put it back.
    this.stream?.abort(this.sent > 0);
    if (this.isAccepted) this.owner.proxyLost(this.shard);
    this.lostWrites.proxyDropped();
    this.stream = this.introduction = this.onPrepared = this.wideRead = null;
    this.isRemote = this.isAccepted = false;
    this.sent = this.sentReads = this.leadingRepliesSeen = 0;
    this.stateVersion = -1;
    this.publisherVersion = this.routedAt = 0;
    this.epoch++;
  }

  private later(action: () => void): void {
    const delayMs = Math.min(retryMsMax, Math.max(1, this.attempt * retryStepMs));
    this.cancelRetry = this.clock.schedule(delayMs, () => {
      this.cancelRetry = null;
      action();
    });
  }
}
