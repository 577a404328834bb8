/**
 * Decides whether a client's calls to one shard take a shared lane or its own `ShardChannel`.
 *
 * Invariants:
 *
 * - The calls in flight are all in one lane, or all in the client's own channel. A call that cannot
 *   join those in a lane waits behind them, so the shard gets the calls in the client's order.
 * - No call takes a lane while a lost write of the client has not been fenced.
 * - A read or a write that a lane has not run goes to the client's own channel, before later calls.
 *
 * Reads and writes have separate lanes, so that no read waits for another client's fsync. A client
 * whose pipelines mix them would wait at each change, and therefore stays with its own channel.
 */
import { Queue } from '@kiwi/redis-server';
import { textOf, typeOf } from '@kiwi/resp-protocol';
import type { RawReply } from '@kiwi/resp-protocol';
import type { Fence } from '@kiwi/state-machine';
import { outcomeUnknown } from '../replies.ts';
import type { ChannelOwner } from './channel-owner.ts';
import type { ForwardedCall } from './forwarded-call.ts';
import type { ShardChannel } from './shard-channel.ts';
import type { LaneClient, SharedLane } from '../lanes/shared-lane.ts';

/** A deeper pipeline gains nothing from a lane. */
const laneCallsMax = 256;
/** So many calls avoid lanes after finding none, a mixed or deep pipeline, and large replies. */
const callsAfterMiss = 8;
const callsAfterMixing = 256;
const callsAfterOverflow = 65_536;

/** The client's side of its lanes. */
export interface LaneOwner extends Pick<
  ChannelOwner<ShardChannel>,
  'stateVersion' | 'progressed' | 'gaveUp'
> {
  /** The `proxyRequest.from` that names the client. */
  originRequest(): string;
  /** Null if the client cannot share a lane now. */
  laneFor(shard: number, carriesReads: boolean): SharedLane | null;
}

export class LaneChannel implements LaneClient {
  origin = '';
  receivedBytes = 0;
  isProgressDue = false;
  readonly own: ShardChannel;
  private readonly shard: number;
  private readonly owner: LaneOwner;
  /** The lane of the last call that took one, and what it was chosen for. */
  private lane: SharedLane | null = null;
  private chosenFor = { kind: '', stateVersion: -1, routedAt: null as number | null };
  private readonly inLane = new Queue<ForwardedCall>();
  private behind: ForwardedCall[] = [];
  /** The last `tick` at which calls were waiting there, in monotonic ms. */
  private behindMs: number | null = null;
  private unsharedCalls = 0;
  /** Whether the client has left with calls in a lane. */
  private isAbandoned = false;

  constructor(shard: number, own: ShardChannel, owner: LaneOwner) {
    this.shard = shard;
    this.own = own;
    this.owner = owner;
  }

  /** Whether no call is unanswered, in a lane or in the client's own channel. */
  get isIdle(): boolean {
    return this.inLane.length + this.behind.length === 0 && this.own.awaited === undefined;
  }

  send(call: ForwardedCall): void {
    const lane = call.fitsLane ? this.laneFor(call) : null;
    if (lane !== null) {
      if (this.inLane.length === 0) this.receivedBytes = 0;
      this.inLane.push(call);
      return lane.send(this, call.request as string);
    }
    const earlier = this.inLane.at(0) ?? this.own.awaited;
    const fits = call.fitsLane && call.kind === earlier?.kind && this.own.depth < laneCallsMax;
    if (earlier !== undefined && (!fits || this.inLane.length >= laneCallsMax))
      this.unsharedCalls = Math.max(this.unsharedCalls, callsAfterMixing);
    if (this.inLane.length > 0) this.behind.push(call);
    else this.own.send(call);
  }

  /** See `ShardChannel.tick`. */
  tick(nowMs: number): void {
    this.own.tick(nowMs);
    if (this.behind.length === 0) return;
    if (this.behindMs === null) this.own.stranding.end();
    this.own.stranding.tick((this.behindMs = nowMs));
  }

  /** Tells the proxies that have calls of the client, or may get some. */
  clientLeft(): void {
    this.origin = this.owner.originRequest();
    this.own.tell(this.origin);
    if (this.inLane.length > 0) this.lane?.name(this);
  }

  /** Drops the calls that have not left. */
  close(): void {
    this.behind = [];
    this.isAbandoned = this.inLane.length > 0;
    this.own.close();
  }

  replied(reply: RawReply, proxy: Fence): void {
    const call = this.inLane.shift();
    const type = typeOf(reply);
    this.receivedBytes += typeof reply === 'string' ? reply.length : textOf(reply).length;
    if (type === '@') this.own.turnBack(call);
    else {
      if (type === '-' && textOf(reply).startsWith('-INDETERMINATE')) this.leaveWriteWith(proxy);
      call.answer(reply);
      const { behindMs, own } = this;
      if (type === '-' && behindMs !== null && own.stranding.isTimeOut(reply, behindMs))
        for (const next of this.behind.splice(0)) own.giveUp(next);
    }
    this.behindMs = null;
    if (this.inLane.length === 0 && this.behind.length > 0) this.sendBehind();
  }

  overflowed(): void {
    this.unsharedCalls = callsAfterOverflow;
  }

  lost(proxy: Fence | null): void {
    const calls = this.inLane.takeAll();
    if (this.isAbandoned) return;
    if (proxy === null || calls[0]?.kind === 'read') this.behind = [...calls, ...this.behind];
    else {
      this.own.lostWrites.add(proxy);
      for (const call of calls) {
        call.isInDoubt = true;
        call.answer(outcomeUnknown(this.shard));
        this.owner.gaveUp(call);
      }
    }
    this.sendBehind();
  }

  progressed(): void {
    this.owner.progressed(this.own);
  }

  private laneFor(call: ForwardedCall): SharedLane | null {
    if (this.unsharedCalls > 0) {
      this.unsharedCalls--;
      return null;
    }
    const { kind, stateVersion, routedAt } = this.chosenFor;
    const isSame =
      this.lane?.isOpen === true &&
      kind === call.kind &&
      routedAt === call.routedAt &&
      stateVersion === this.owner.stateVersion;
    if (this.inLane.length > 0) {
      const joins = isSame && this.behind.length === 0 && this.inLane.length < laneCallsMax;
      return joins ? this.lane : null;
    }
    if (this.own.awaited !== undefined || !this.own.lostWrites.isEmpty) return null;
    return isSame ? this.lane : this.choose(call);
  }

  private choose({ kind, routedAt }: ForwardedCall): SharedLane | null {
    const { stateVersion } = this.owner;
    if (stateVersion !== this.chosenFor.stateVersion) this.origin = this.owner.originRequest();
    this.chosenFor = { kind, stateVersion, routedAt };
    this.lane = this.owner.laneFor(this.shard, kind === 'read');
    if (this.lane?.isOpen === true) return this.lane;
    this.unsharedCalls = callsAfterMiss;
    return null;
  }

  /** The fence will end the proxy, so its other clients must leave it in good order before. */
  private leaveWriteWith(proxy: Fence): void {
    this.own.lostWrites.add(proxy);
    this.lane?.retire();
  }

  private sendBehind(): void {
    this.behindMs = null;
    for (const call of this.behind.splice(0)) this.own.send(call);
  }
}
