import { pause } from '@kiwi/kernel';
import type { FeedId } from '@kiwi/keyspace';
import { decodePositions, splitStamp, subscriptionKinds } from '@kiwi/redis-server';
import type { Publisher, Session } from '@kiwi/redis-server';
import { encodeCommand, textOf, typeOf } from '@kiwi/resp-protocol';
import { allShards } from '@kiwi/sharding';
import type { SlotTable } from '@kiwi/sharding';
import type { Fence, Incarnation } from '@kiwi/state-machine';
import { LaneChannel } from './lane-channel.ts';
import type { LaneOwner } from './lane-channel.ts';
import type { SharedLane } from '../lanes/shared-lane.ts';
import type { SharedLanes } from '../lanes/shared-lanes.ts';
import {
  encodeRequest,
  leftMark,
  proxyNotice,
  proxyRequest,
  sharedStateRequest,
  stateRequest,
} from '../proxy/proxy-protocol.ts';
import { slotsMoving } from '../replies.ts';
import type { ShardNetwork } from '../shard-network.ts';
import { ForwardedCall } from './forwarded-call.ts';
import type { CallKind } from './forwarded-call.ts';
import { putBackLostPop } from './lost-pop.ts';
import type { LostWrite } from '../loan-protocol.ts';
import { ReplyOrder } from './reply-order.ts';
import { ShardChannel } from './shard-channel.ts';
import type { ChannelOwner } from './channel-owner.ts';

/**
 * Up to this size, replies wait for the rest of their pipeline, so that they leave in one write.
 * `ShardSessions.tick` ends a long wait.
 */
const gatheredBytesMax = 16 * 1024;
/** Most pipelines have smaller replies, and need no flow control. */
const unthrottledBytesMax = 64 * 1024;

interface Retrier {
  readonly isActive: boolean;
  forwarded(shard: number, call: ForwardedCall): void;
  progressed(): void;
}

/**
 * The channels of one client, one for each shard that it uses. A client that listens to messages
 * has a proxy in every shard, because they may come from any of them.
 */
export class SessionChannels implements ChannelOwner<ShardChannel>, LaneOwner {
  readonly network: ShardNetwork;
  readonly order: ReplyOrder;
  /** The table by which the client's commands are routed; see {@link takeTable}. */
  table: SlotTable;
  /** Takes the calls that are turned back, and hears when it may be time to send them again. */
  retries: Retrier | null = null;
  /** The shard whose proxy watches keys for the client, or null. */
  watchingShard: number | null = null;
  /** Hears of a new record of a feed, or with null that a shard must be asked again. */
  onFeedNews: ((id: FeedId | null) => void) | null = null;
  /** The shards without slots whose proxies are being replaced, so that no message is lost. */
  readonly attaching = new Set<number>();
  hasClientLeft = false;
  private isClosing = false;
  private readonly session: Session;
  private readonly lanes: SharedLanes;
  private readonly channels: LaneChannel[] = [];
  /** The `sharedStateRequest` as of a `stateVersion`. */
  private sharedState = { version: -1, request: '' };
  private readonly paused = new Set<ShardChannel>();
  private stateChanges = 0;
  /** The member that ran in this process when it ceased to serve. Null while it serves. */
  private formerIncarnation: Incarnation | null = null;
  /** The error of the last `fenceOwnShard`, until a command is refused with it. */
  private fenceRefusal: string | null = null;

  constructor(session: Session, network: ShardNetwork, lanes: SharedLanes) {
    this.session = session;
    this.lanes = lanes;
    this.network = network;
    this.order = new ReplyOrder(session);
    this.table = network.table;
    session.epoch = this.table.epochOf(network.index);
  }

  /** Whether no shard has a call of the client, not even that of this process. */
  get isIdle(): boolean {
    return this.session.pending === 0 && this.channels.every(({ isIdle }) => isIdle);
  }

  /**
   * Takes the newest table if the client is idle. Otherwise its next write could overtake one that
   * is on its way back.
   */
  takeTable(): SlotTable {
    if (!this.isIdle) return this.table;
    const { table, index } = this.network;
    this.session.epoch = table.epochOf(index);
    this.channels.forEach(({ own }) => own.routedAnew());
    return (this.table = table);
  }

  get stateVersion(): number {
    return this.stateChanges + this.session.access.version;
  }

  /** The client's proxies must get its state again. */
  stateChanged(): void {
    this.stateChanges++;
  }

  /** See `Destination.stampChanged`. Other proxies get the stamp before their next call. */
  stampChanged(): void {
    if (!this.isListening && this.session.tracking === null) return;
    this.channels.forEach(({ own }) => own.refreshState());
  }

  /** Whether the client waits for messages, whatever it has read. */
  get isListening(): boolean {
    const { subscriptions, tracking } = this.session;
    return subscriptions.isActive || (tracking?.options.prefixes ?? null) !== null;
  }

  /** The shards whose messages reach the client through a proxy. */
  get distantShards(): number[] {
    return allShards(this.network.count).filter((shard) => this.isDistant(shard));
  }

  get publisher(): Publisher {
    return this.session.publisher;
  }

  /** Whether the messages of a shard reach the client through a proxy. */
  isDistant(shard: number): boolean {
    return shard !== this.network.index || !this.network.isServing;
  }

  /** Passes a question of the client's `Inbox` to its proxy. Returns false if none can answer. */
  askToReach(shard: number, route: string, position: number): boolean {
    const channel = this.channels[shard]?.own;
    if (channel?.isAccepted !== true) return false;
    channel.tell(encodeRequest(proxyRequest.reach, route, String(position)));
    return true;
  }

  /** The channel to the client's own proxy. */
  to(shard: number): ShardChannel {
    return (this.channels[shard] ?? this.add(shard)).own;
  }

  /** Sends a call whose reply the client gets. */
  forward(shard: number, call: ForwardedCall): void {
    const { tracking } = this.session;
    if (tracking !== null) {
      call.isCachingGiven = tracking.isCachingGiven;
      tracking.ended();
    }
    call.place = call;
    this.order.add(call);
    this.send(shard, call);
  }

  /** Sends a call whose reply goes only to its `onReply`. */
  send(shard: number, call: ForwardedCall): void {
    if (shard === this.network.index) this.noteOwnLostWrites();
    call.routedAt = this.table.epochOf(shard);
    (this.channels[shard] ?? this.add(shard)).send(call);
  }

  /** Whether any write that the client has given up may still run. */
  get hasLostWrites(): boolean {
    const { hasUnknownOutcome } = this.session.reply;
    return hasUnknownOutcome || this.channels.some(({ own }) => !own.lostWrites.isEmpty);
  }

  /** Closes the channels of an idle client that continues in another process. */
  takeLostWrites(): LostWrite[] {
    this.noteOwnLostWrites();
    this.close();
    return this.channels.flatMap(({ own }, shard) =>
      own.lostWrites.unfenced.map((fence) => ({ shard, fence })),
    );
  }

  addLostWrites(lostWrites: readonly LostWrite[]): void {
    for (const { shard, fence } of lostWrites) this.to(shard).lostWrites.add(fence);
  }

  /** Whether a write that the client has given up elsewhere could overtake one that runs here. */
  get mustFenceOwnShard(): boolean {
    const channel = this.channels[this.network.index]?.own;
    return channel?.lostWrites.isOutside(this.session.context.coordinator.node) === true;
  }

  /**
   * Begins to fence such writes, once all calls are answered. The next command must wait for the
   * `order` to be empty. Returns an error line for it if the last attempt has failed.
   */
  fenceOwnShard(): string | null {
    const refusal = this.fenceRefusal;
    this.fenceRefusal = null;
    if (refusal !== null || this.order.length > 0) return refusal;
    const call = new ForwardedCall('read', encodeRequest(proxyRequest.confirm));
    call.onReply = (reply) => {
      if (typeOf(reply) === '-') this.fenceRefusal = textOf(reply).slice(1, -2);
      call.reply = '';
    };
    const channel = this.to(this.network.index);
    channel.leaveLostWrites();
    call.place = call;
    this.order.add(call);
    channel.send(call);
    return null;
  }

  /** Sends a call in the client's name, and returns the encoded reply. Null: it was turned back. */
  askOnce(shard: number, kind: CallKind, request: Buffer): Promise<string | null> {
    const call = new ForwardedCall(kind, request);
    return new Promise((resolve) => {
      call.onReply = (reply) => resolve(textOf(reply));
      call.onTurnedBack = () => resolve(null);
      this.send(shard, call);
    });
  }

  /** Works like {@link askOnce}, for a call that is meant for this very shard, whatever it owns. */
  async ask(shard: number, kind: CallKind, args: readonly string[]): Promise<string> {
    const { network } = this;
    const { clock } = this.session.context;
    const endMs = clock.now() + network.requestTimeoutMs;
    for (;;) {
      const reply = await this.askOnce(shard, kind, encodeCommand(args));
      if (reply !== null) return reply;
      if (shard >= network.count || clock.now() >= endMs) return `-${slotsMoving}\r\n`;
      await this.nextTable();
    }
  }

  /** Waits for news after a call of a command that runs alone was turned back. */
  async nextTable(): Promise<SlotTable> {
    // Other calls of the command may be unanswered, and then no table is taken.
    await Promise.all([this.network.tableAfter(this.table), pause(this.session.context.clock, 1)]);
    return this.takeTable();
  }

  replaceProxies(): void {
    this.channels.forEach(({ own }) => own.replaceProxy());
  }

  /** This process has begun or ceased to serve its shard. */
  servingChanged(): void {
    const { index, isServing } = this.network;
    const { node, incarnation } = this.session.context.coordinator;
    this.noteOwnLostWrites();
    this.formerIncarnation = isServing ? null : { node, incarnation };
    this.memberChanged(index);
    this.channels[index]?.own.replaceProxy();
    if (this.needsProxy(index)) this.to(index).connect();
  }

  close(): void {
    this.isClosing = true;
    this.channels.forEach((channel) => channel.close());
    this.isClosing = false;
  }

  /** See `Destination.clientLeft`. */
  clientLeft(): void {
    this.hasClientLeft = true;
    this.channels.forEach((channel) => channel.clientLeft());
  }

  /** See `ShardChannel.tick`. */
  tick(nowMs: number): void {
    this.channels.forEach((channel) => channel.tick(nowMs));
  }

  /** Lets the shards go on whose replies the client can take by now. */
  resume(): void {
    if (this.paused.size > 0) for (const channel of this.paused) this.throttle(channel);
  }

  stateFor(shard: number): string {
    const state = stateRequest(this.session, this.isDistant(shard));
    return this.hasClientLeft ? state + this.originRequest() : state;
  }

  originRequest(): string {
    const { address, attributes } = this.session;
    const marks = this.hasClientLeft ? [leftMark] : [];
    return encodeRequest(proxyRequest.from, address, attributes.name, ...marks);
  }

  laneFor(shard: number, carriesReads: boolean): SharedLane | null {
    const { session, table, stateVersion } = this;
    // The epochs change too often while slots move.
    if (!table.isSettled || !this.network.isNear(shard)) return null;
    if (this.sharedState.version !== stateVersion)
      this.sharedState = { version: stateVersion, request: sharedStateRequest(session) };
    const epoch = encodeRequest(proxyRequest.epoch, String(table.epochOf(shard)));
    const opening = this.sharedState.request + epoch;
    return this.lanes.laneFor(session, { shard, carriesReads, opening });
  }

  subscriptionsFor(shard: number): readonly Buffer[] {
    const { subscriptions } = this.session;
    if (!subscriptions.isActive || !this.isDistant(shard)) return [];
    return subscriptionKinds.map((kind) =>
      encodeCommand([proxyRequest.subscribe, kind, ...subscriptions.namesOf(kind)]),
    );
  }

  needsProxy(shard: number): boolean {
    if (shard >= this.network.count) return false;
    return shard === this.watchingShard || (this.isListening && this.isDistant(shard));
  }

  notice(shard: number, notice: string): void {
    const session = this.session;
    const { subscriptions } = session;
    const kind = notice[0];
    const content = notice.slice(1);
    if (kind === proxyNotice.invalidation) this.invalidate(JSON.parse(content) as string[] | null);
    else if (kind === proxyNotice.feedNews) this.onFeedNews?.(JSON.parse(content) as FeedId | null);
    else if (kind === proxyNotice.published) this.publisher.adopt(content);
    else if (!this.isDistant(shard)) return;
    else if (kind === proxyNotice.stampedMessage) {
      const { message, stamp } = splitStamp(content);
      subscriptions.receive(message, stamp);
    } else if (kind === proxyNotice.reached) {
      for (const [route, at] of decodePositions(content)) subscriptions.reached(route, at);
    } else if (content.startsWith('+')) session.push(content);
    else subscriptions.receive(content, null);
  }

  turnedBack(shard: number, call: ForwardedCall): void {
    if (call.place === null) call.answer(`-${slotsMoving}\r\n`);
    else this.retries?.forwarded(shard, call);
  }

  progressed(channel: ShardChannel): void {
    const session = this.session;
    this.retries?.progressed();
    const hasPipelineEnded = this.order.deliver();
    this.resume();
    if (channel.receivedBytes > unthrottledBytesMax) this.throttle(channel);
    if (session.wait.hasPopReply) session.context.clock.atEndOfTurn(() => session.settled());
    else if (hasPipelineEnded || session.reply.length > gatheredBytesMax) session.settled();
  }

  /** Other errors are counted by the proxy that writes them. */
  gaveUp({ reply, place, isInDoubt }: ForwardedCall): void {
    if (isInDoubt) this.publisher.outcomeUnknown();
    if (typeof reply !== 'string' || !reply.startsWith('-') || place === null) return;
    this.session.context.statistics.countError(reply.slice(1));
  }

  popAnswered(settle: (isSent: boolean) => void): void {
    this.session.wait.whenSent(settle);
  }

  popLost(shard: number, proxy: Fence | null, name: string): void {
    putBackLostPop(shard, proxy, name, this.network, this.session.context);
  }

  proxyLost(shard: number): void {
    this.onFeedNews?.(null);
    if (this.isDistant(shard) && !this.attaching.has(shard)) this.memberChanged(shard);
    if (this.session.tracking !== null) this.invalidate(null);
  }

  private add(shard: number): LaneChannel {
    const own = new ShardChannel(shard, this.network, this, this.session.context);
    return (this.channels[shard] = new LaneChannel(shard, own, this));
  }

  /** Nobody delivers the shard's messages between the former member and the next one. */
  private memberChanged(shard: number): void {
    if (shard < this.network.count && !this.isClosing) this.session.subscriptions.missed();
  }

  /** The member in this process keeps sending a write that has timed out, also as a learner. */
  private noteOwnLostWrites(): void {
    const { reply, context } = this.session;
    if (!reply.hasUnknownOutcome) return;
    reply.hasUnknownOutcome = false;
    const { node, incarnation } = this.formerIncarnation ?? context.coordinator;
    this.to(this.network.index).lostWrites.add({ node, incarnation, proxy: 0 });
  }

  /** An invalidation must not overtake a reply that it concerns. */
  private invalidate(keys: readonly string[] | null): void {
    this.order.afterReceived(() => this.session.tracking?.invalidate(keys));
  }

  /** Replies that the client cannot get yet stay in their shard, apart from the first megabyte. */
  private throttle(channel: ShardChannel): void {
    const { awaited } = channel;
    // A call that was turned back waits for all others, so those must not wait for its reply.
    const mayWait = this.retries?.isActive !== true;
    const isPaused =
      awaited !== undefined &&
      ((mayWait && this.order.isBehind(awaited)) ||
        this.session.outputBufferBytes > this.session.output.bytesMax);
    channel.setPaused(isPaused);
    if (isPaused) this.paused.add(channel);
    else this.paused.delete(channel);
  }
}
