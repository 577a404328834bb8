import type { User } from '@kiwi/access-control';
import { CommandResolver, infoText, sectionsNamed, Session, SessionWait } from '@kiwi/redis-server';
import type { Origin, ServerContext, SubscriptionKind, TrackingOptions } from '@kiwi/redis-server';
import { encodeCommand } from '@kiwi/resp-protocol';
import { parseSlots } from '@kiwi/sharding';
import type { ShardStream } from '@kiwi/sharding';
import { fenceArguments, noStamp, userDescribedBy } from '@kiwi/state-machine';
import type { Fence } from '@kiwi/state-machine';
import { LaneOrigins } from './lane-origins.ts';
import { ProxyConnection, ProxyForwarder } from './proxy-connection.ts';
import { ProxyDestination } from './proxy-destination.ts';
import { ProxyFeeds } from './proxy-feeds.ts';
import { ProxyMessages, ProxyPublisher, ProxyTracking, notify } from './proxy-messages.ts';
import {
  encodeNotice,
  leftMark,
  proxyNotice,
  proxyRequest,
  withoutSlots,
} from './proxy-protocol.ts';
import type { ProxyState, ShardedExtension } from './proxy-protocol.ts';

/** The session in this shard of a client that is connected to another process. */
export class ProxySession extends Session {
  override readonly isProxy = true;
  declare readonly destination: ProxyDestination;
  override readonly resolver: ProxyResolver = new ProxyResolver(this);
  override readonly wait: ProxyWait = new ProxyWait(this);
  override readonly subscriptions: ProxyMessages = new ProxyMessages(this, this.context.pubsub);
  override readonly publisher: ProxyPublisher = new ProxyPublisher(this);
  readonly forwarder: ProxyForwarder;
  /** The id of its client. It is 0 until the first `proxyRequest.state`. */
  clientId = 0;
  isEvicted = false;
  readonly #stream: ShardStream;
  readonly #connection: ProxyConnection;
  readonly #uncounted = { bytesIn: 0, bytesOut: 0 };
  #feeds: ProxyFeeds | null = null;

  constructor(context: ServerContext, stream: ShardStream, onClosed: () => void) {
    const connection = new ProxyConnection(stream, context.clock, {
      endRequested: () => this.dismiss(),
      closed: () => {
        this.#feeds?.stopListening();
        onClosed();
      },
    });
    super(context, connection, { destinationOf: (proxy) => new ProxyDestination(proxy) });
    this.#stream = stream;
    this.forwarder = new ProxyForwarder(this, stream, () => this.dismiss());
    this.#connection = connection;
    this.attributes.countedShare = 'all';
    this.parser.authenticated = true;
    this.listen();
  }

  /**
   * Answers what has begun and ends the stream. What has no reply by then was not executed, and
   * goes to another member. Call it again while the proxy is there: a wait may not have begun yet.
   */
  dismiss(): void {
    if (this.isBlocked) this.context.coordinator.unblock(this, () => undefined);
    this.laterReply.unblock('timeout');
    this.end();
  }

  /** Whether it serves a lane, and one client's call holds up those of the others. */
  get holdsUpLane(): boolean {
    const isHeld = this.postponed !== null || this.gate.barrier !== null;
    return isHeld && this.destination.origins !== null;
  }

  /** Whether its wait must begin again, so that the client's present user is checked. */
  get hasOutdatedWait(): boolean {
    return this.isBlocked && this.access.isOutdated;
  }

  override originOf(args: readonly string[]): Origin {
    return this.destination.origins?.of(args) ?? super.originOf(args);
  }

  /** Handles a `proxyRequest`. Returns false for anything else. */
  handle([name, first = '', ...rest]: readonly string[]): false | void {
    switch (name) {
      case proxyRequest.from:
        this.#from({ address: first, name: rest[0] ?? '' });
        if (rest[1] === leftMark) this.destination.noteLeft();
        return;
      case proxyRequest.share:
        this.destination.origins = new LaneOrigins();
        return this.#introduce();
      case proxyRequest.ticket: {
        const [sequence = 0, firstAwaited = 0, retry, serialBefore = Infinity] = rest.map(Number);
        const ticket = { sender: first, sequence, firstAwaited, isRetry: retry === 1 };
        this.destination.setTicket(ticket, serialBefore);
        if (retry === 1) this.subscriptions.retried();
        return;
      }
      case proxyRequest.epoch:
        return void (this.epoch = Number(first));
      case proxyRequest.slots:
        return this.destination.narrowTo(parseSlots(first) ?? []);
      case proxyRequest.hold:
        return this.destination.holdMoves(first, rest[0]);
      case proxyRequest.resume:
        return this.destination.resumeMoves(first);
      case proxyRequest.state:
        return this.#assume(JSON.parse(first) as ProxyState);
      case proxyRequest.subscribe:
        for (const one of rest) this.subscriptions.add(first as SubscriptionKind, one);
        return;
      case proxyRequest.unsubscribe:
        for (const one of rest) this.subscriptions.remove(first as SubscriptionKind, one);
        return;
      case proxyRequest.publisher:
        this.publisher.adopt(first);
        this.publisher.plainLabel = rest[0] ?? '';
        return;
      case proxyRequest.reach:
        return this.subscriptions.reach(first, Number(rest[0]));
      case proxyRequest.caching:
        return this.answer(() => {
          if (this.tracking !== null) this.tracking.isCachingGiven = true;
        });
      case proxyRequest.begin:
        return this.transactions.begin();
      case proxyRequest.unwatch:
        return this.transactions.reset();
      case proxyRequest.watchLost:
        return this.transactions.breakWatch();
      case proxyRequest.confirm:
        return this.answer(() => {
          const { slots } = this.context.coordinator.stateMachine.slots;
          // A new shard gets the subscriptions that its clients have had for long; see `Listeners`.
          this.subscriptions.isConfirmedElsewhere = slots.length === 0;
          this.reply.simple(slots.length === 0 ? withoutSlots : 'OK');
        });
      case proxyRequest.info: {
        const sections = sectionsNamed([first, ...rest]);
        return this.answer(() => this.reply.bulk(infoText(this, sections)));
      }
      case proxyRequest.introduce:
        return this.#introduce();
      case proxyRequest.fence: {
        const [incarnation = 0, proxy = 0] = rest.map(Number);
        return this.#fence({ node: Number(first), incarnation, proxy });
      }
      case proxyRequest.pop:
        return void (this.forwarder.popName = first);
      case proxyRequest.putBack:
        return this.context.coordinator.handOvers.putBackFor(this, first);
      case proxyRequest.feedPage:
        return (this.#feeds ??= new ProxyFeeds(this)).page(JSON.parse(first) as string[], rest);
      case proxyRequest.feedNews:
        return (this.#feeds ??= new ProxyFeeds(this)).listen([first, ...rest]);
      case proxyRequest.extension:
        return (this.context.extension as ShardedExtension).answerProcess(this, first);
      case proxyRequest.unlink:
        return this.destination.unlink([first, ...rest]);
      default:
        return false;
    }
  }

  /** Tells the client's process how to continue a wait at another member. */
  override waitBegan(args = this.blocked?.args ?? []): void {
    super.waitBegan(args);
    const request = encodeCommand(args).toString('latin1');
    // A pushed message could come after the reply, and would seem to belong to the next call.
    this.reply.raw(encodeNotice(proxyNotice.waiting, request));
    this.context.clock.atEndOfTurn(() => this.flush());
  }

  override settled(): void {
    this.forwarder.followReplies();
    this.destination.endWatches();
    if (this.pending === 0) this.destination.origins?.keep(0);
    super.settled();
  }

  override evict(): void {
    this.isEvicted = true;
    super.evict();
  }

  override push(encoded: string): void {
    notify(this, proxyNotice.message, encoded);
  }

  /** The client's process has counted the bytes. */
  override get totals(): Session['totals'] {
    return this.#uncounted;
  }

  override refuseUnfinished(): void {
    // The client's process has accepted the command.
  }

  protected override createTracking(options: TrackingOptions): ProxyTracking {
    return new ProxyTracking(this, options);
  }

  #from(origin: Origin): void {
    const { origins } = this.destination;
    this.#connection.address = origin.address;
    if (origins !== null) origins.present = origin;
  }

  #introduce(): void {
    const { fences, stateMachine } = this.context.coordinator;
    const { node, incarnation, proxy } = fences.fenceOf(this);
    const line = [node, incarnation, proxy, stateMachine.receipts.serial].join(' ');
    this.answer(() => this.reply.simple(line));
  }

  #fence(fence: Fence): void {
    const { coordinator } = this.context;
    const args = fenceArguments(fence);
    const frame = encodeCommand(args);
    coordinator.write(this, coordinator.stateMachine.fence, args, 0, frame, 0, frame.length);
  }

  #assume({ user, protocol, tracking, address, clientId, ...state }: ProxyState): void {
    if (this.clientId === 0) this.#stream.write(encodeNotice(proxyNotice.accepted));
    const { name, db, readOnly, noTouch, noEvict, countedShare } = state;
    this.#connection.address = address;
    Object.assign(this.attributes, { name, db, readOnly, noTouch, noEvict, countedShare });
    this.clientId = clientId;
    this.reply.protocol = protocol;
    this.access.actAs(userDescribedBy(user) as User, state.stamp ?? noStamp);
    // The client's process redirects the invalidations.
    this.track(tracking && { ...tracking, redirect: 0 });
  }
}

/** The client's process has undone the renaming of commands, and adds requests of its own. */
class ProxyResolver extends CommandResolver {
  declare protected readonly session: ProxySession;

  override withRealName(args: string[]): string[] {
    return args;
  }

  protected override unknown(args: readonly string[]): void {
    if (this.session.handle(args) === false) super.unknown(args);
  }
}

/** The client's process decides whether its client must go to another node. */
class ProxyWait extends SessionWait {
  override readonly holdsAtShutdown = (): boolean => false;
  override readonly dropsError = (): boolean => false;
}
