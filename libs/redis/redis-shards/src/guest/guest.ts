import type { User } from '@kiwi/access-control';
import { CommandResolver, infoText, sectionsNamed, Session, SessionWait } from '@kiwi/redis-server';
import type { ServerContext, SubscriptionKind, TrackingOptions } from '@kiwi/redis-server';
import { encodeCommand } from '@kiwi/resp-protocol';
import { parseSlots } from '@kiwi/sharding';
import type { ShardStream } from '@kiwi/sharding';
import { fenceArguments, userDescribedBy } from '@kiwi/state-machine';
import type { Fence } from '@kiwi/state-machine';
import { GuestConnection, GuestForwarder } from './guest-connection.ts';
import { GuestDestination } from './guest-destination.ts';
import { GuestFeeds } from './guest-feeds.ts';
import { GuestMessages, GuestPublisher, GuestTracking, notify } from './guest-messages.ts';
import { encodeNotice, guestNotice, guestRequest, withoutSlots } from './guest-protocol.ts';
import type { GuestState, ShardedExtension } from './guest-protocol.ts';

/** The session in this shard of a client that is connected to another process. */
export class GuestSession extends Session {
  override readonly isGuest = true;
  declare readonly destination: GuestDestination;
  override readonly resolver: GuestResolver = new GuestResolver(this);
  override readonly wait: GuestWait = new GuestWait(this);
  override readonly subscriptions: GuestMessages = new GuestMessages(this, this.context.pubsub);
  override readonly publisher: GuestPublisher = new GuestPublisher(this);
  readonly forwarder: GuestForwarder;
  /** The id of its client. It is 0 until the first `guestRequest.state`. */
  clientId = 0;
  isEvicted = false;
  readonly #stream: ShardStream;
  readonly #connection: GuestConnection;
  readonly #uncounted = { bytesIn: 0, bytesOut: 0 };
  #feeds: GuestFeeds | null = null;

  constructor(context: ServerContext, stream: ShardStream, onClosed: () => void) {
    const connection = new GuestConnection(stream, context.clock, {
      endRequested: () => this.dismiss(),
      closed: () => {
        this.#feeds?.stopListening();
        onClosed();
      },
    });
    super(context, connection, { destinationOf: (guest) => new GuestDestination(guest) });
    this.#stream = stream;
    this.forwarder = new GuestForwarder(this, stream, () => this.dismiss());
    this.#connection = connection;
    this.attributes.countedShare = 'all';
    this.parser.authenticated = true;
    this.listen();
  }

  /**
   * Answers what has begun and ends the stream. What has no reply by then was not executed, and
   * goes to another member. Call it again while the guest is there: a wait may not have begun yet.
   */
  dismiss(): void {
    if (this.isBlocked) this.context.coordinator.unblock(this, () => undefined);
    this.unblock('timeout');
    this.end();
  }

  /** Handles a `guestRequest`. Returns false for anything else. */
  handle([name, first = '', ...rest]: readonly string[]): false | void {
    switch (name) {
      case guestRequest.ticket: {
        const [sequence = 0, firstAwaited = 0, retry, serialBefore = Infinity] = rest.map(Number);
        const ticket = { sender: first, sequence, firstAwaited, isRetry: retry === 1 };
        this.destination.setTicket(ticket, serialBefore);
        if (retry === 1) this.subscriptions.retried();
        return;
      }
      case guestRequest.epoch:
        return void (this.epoch = Number(first));
      case guestRequest.slots:
        return this.destination.narrowTo(parseSlots(first) ?? []);
      case guestRequest.hold:
        return this.destination.holdMoves(first, rest[0]);
      case guestRequest.resume:
        return this.destination.resumeMoves(first);
      case guestRequest.state:
        return this.#assume(JSON.parse(first) as GuestState);
      case guestRequest.subscribe:
        for (const one of rest) this.subscriptions.add(first as SubscriptionKind, one);
        return;
      case guestRequest.unsubscribe:
        for (const one of rest) this.subscriptions.remove(first as SubscriptionKind, one);
        return;
      case guestRequest.publisher:
        this.publisher.adopt(first);
        this.publisher.plainLabel = rest[0] ?? '';
        return;
      case guestRequest.reach:
        return this.subscriptions.reach(first, Number(rest[0]));
      case guestRequest.caching:
        return this.answer(() => {
          if (this.tracking !== null) this.tracking.isCachingGiven = true;
        });
      case guestRequest.begin:
        return this.transactions.begin();
      case guestRequest.unwatch:
        return this.transactions.reset();
      case guestRequest.watchLost:
        return this.transactions.breakWatch();
      case guestRequest.confirm:
        return this.answer(() => {
          const { slots } = this.context.coordinator.stateMachine.slots;
          // A new shard gets the subscriptions that its clients have had for long; see `Listeners`.
          this.subscriptions.isConfirmedElsewhere = slots.length === 0;
          this.reply.simple(slots.length === 0 ? withoutSlots : 'OK');
        });
      case guestRequest.info: {
        const sections = sectionsNamed([first, ...rest]);
        return this.answer(() => this.reply.bulk(infoText(this, sections)));
      }
      case guestRequest.introduce:
        return this.#introduce();
      case guestRequest.fence: {
        const [incarnation = 0, guest = 0] = rest.map(Number);
        return this.#fence({ node: Number(first), incarnation, guest });
      }
      case guestRequest.pop:
        return void (this.forwarder.popName = first);
      case guestRequest.putBack:
        return this.context.coordinator.handOvers.putBackFor(this, first);
      case guestRequest.feedPage:
        return (this.#feeds ??= new GuestFeeds(this)).page(JSON.parse(first) as string[], rest);
      case guestRequest.feedNews:
        return (this.#feeds ??= new GuestFeeds(this)).listen([first, ...rest]);
      case guestRequest.extension:
        return (this.context.extension as ShardedExtension).answerProcess(this, first);
      case guestRequest.unlink:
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
    this.reply.raw(encodeNotice(guestNotice.waiting, request));
    this.context.clock.atEndOfTurn(() => this.flush());
  }

  override settled(): void {
    this.forwarder.followReplies();
    this.destination.endWatches();
    super.settled();
  }

  override evict(): void {
    this.isEvicted = true;
    super.evict();
  }

  override push(encoded: string): void {
    notify(this, guestNotice.message, encoded);
  }

  /** The client's process has counted the bytes. */
  override get totals(): Session['totals'] {
    return this.#uncounted;
  }

  override refuseUnfinished(): void {
    // The client's process has accepted the command.
  }

  protected override createTracking(options: TrackingOptions): GuestTracking {
    return new GuestTracking(this, options);
  }

  #introduce(): void {
    const { fences, stateMachine } = this.context.coordinator;
    const { node, incarnation, guest } = fences.fenceOf(this);
    const line = [node, incarnation, guest, stateMachine.receipts.serial].join(' ');
    this.answer(() => this.reply.simple(line));
  }

  #fence(fence: Fence): void {
    const { coordinator } = this.context;
    const args = fenceArguments(fence);
    const frame = encodeCommand(args);
    coordinator.write(this, coordinator.stateMachine.fence, args, 0, frame, 0, frame.length);
  }

  #assume({ user, protocol, tracking, address, clientId, ...state }: GuestState): void {
    if (this.clientId === 0) this.#stream.write(encodeNotice(guestNotice.accepted));
    const { name, db, readOnly, noTouch, noEvict, countedShare } = state;
    this.#connection.address = address;
    Object.assign(this.attributes, { name, db, readOnly, noTouch, noEvict, countedShare });
    this.clientId = clientId;
    this.reply.protocol = protocol;
    this.access.actAs(userDescribedBy(user) as User);
    // The client's process redirects the invalidations.
    this.track(tracking && { ...tracking, redirect: 0 });
  }
}

/** The client's process has undone the renaming of commands, and adds requests of its own. */
class GuestResolver extends CommandResolver {
  declare protected readonly session: GuestSession;

  override withRealName(args: string[]): string[] {
    return args;
  }

  protected override unknown(args: readonly string[]): void {
    if (this.session.handle(args) === false) super.unknown(args);
  }
}

/** The client's process decides whether its client must go to another node. */
class GuestWait extends SessionWait {
  override readonly holdsAtShutdown = (): boolean => false;
  override readonly dropsError = (): boolean => false;
}
