import type { User } from '@kiwi/access-control';
import { infoText, sectionsNamed, Session } from '@kiwi/redis-server';
import type { CountedShare, Guest, ServerContext, SubscriptionKind } from '@kiwi/redis-server';
import { encodeCommand } from '@kiwi/resp-protocol';
import type { ShardStream } from '@kiwi/sharding';
import { fenceArguments, onceArguments, userDescribedBy } from '@kiwi/state-machine';
import type { Fence, Ticket } from '@kiwi/state-machine';
import { GuestConnection, GuestForwarder } from './guest-connection.ts';
import { GuestFeeds } from './guest-feeds.ts';
import { GuestMessages } from './guest-messages.ts';
import { encodeNotice, guestNotice, guestRequest } from './guest-protocol.ts';
import type { GuestState } from './guest-protocol.ts';

/** The session in this shard of a client that is connected to another process. */
export class GuestSession implements Guest {
  readonly session: Session;
  readonly messages: GuestMessages;
  countedShare: CountedShare = 'all';
  ticket: Ticket | null = null;
  forwarder: GuestForwarder | null = null;
  readonly #stream: ShardStream;
  readonly #connection: GuestConnection;
  /** `Receipts.serial` before the first attempt of a retried write, if the sender has told it. */
  #serialBefore = Infinity;
  #reportsWaits = false;
  #feeds: GuestFeeds | null = null;
  /** The watchers of the transactions that were submitted with a ticket and have no reply yet. */
  readonly #watchers: number[] = [];

  constructor(context: ServerContext, stream: ShardStream, onClosed: () => void) {
    this.#stream = stream;
    this.#connection = new GuestConnection(stream, context.clock, {
      endRequested: () => this.dismiss(),
      closed: () => {
        this.#feeds?.stopListening();
        onClosed();
      },
    });
    this.session = new Session(context, this.#connection, { guest: this });
    this.messages = new GuestMessages(this.session);
    this.session.authenticationChanged(true);
    stream.write(encodeNotice(guestNotice.accepted));
  }

  /**
   * Answers what has begun and ends the stream. What has no reply by then was not executed, and
   * goes to another member. Call it again while the guest is there: a wait may not have begun yet.
   */
  dismiss(): void {
    const { session } = this;
    if (session.isBlocked) session.context.coordinator.unblock(session, () => undefined);
    session.unblock('timeout');
    session.end();
  }

  /** Handles a `guestRequest`. Returns false for anything else. */
  handle([name, first = '', ...rest]: readonly string[]): boolean {
    const { session } = this;
    switch (name) {
      case guestRequest.ticket: {
        const [sequence = 0, firstAwaited = 0, retry, serialBefore = Infinity] = rest.map(Number);
        this.#serialBefore = retry === 1 ? serialBefore : Infinity;
        this.ticket = { sender: first, sequence, firstAwaited, isRetry: retry === 1 };
        if (retry === 1) this.messages.retried();
        return true;
      }
      case guestRequest.state:
        this.#assume(JSON.parse(first) as GuestState);
        return true;
      case guestRequest.subscribe:
        for (const one of rest) session.subscriptions.add(first as SubscriptionKind, one);
        return true;
      case guestRequest.unsubscribe:
        for (const one of rest) session.subscriptions.remove(first as SubscriptionKind, one);
        return true;
      case guestRequest.publisher:
        session.publisher.adopt(first);
        session.publisher.guestLabel = rest[0] ?? '';
        return true;
      case guestRequest.reach:
        this.messages.reach(first, Number(rest[0]));
        return true;
      case guestRequest.caching:
        session.answer(() => {
          if (session.tracking !== null) session.tracking.isCachingGiven = true;
        });
        return true;
      case guestRequest.begin:
        session.transactions.begin();
        return true;
      case guestRequest.unwatch:
        session.transactions.reset();
        return true;
      case guestRequest.watchLost:
        session.transactions.breakWatch();
        return true;
      case guestRequest.confirm:
        session.answer(() => session.reply.ok());
        return true;
      case guestRequest.info: {
        const sections = sectionsNamed([first, ...rest]);
        session.answer(() => session.reply.bulk(infoText(session, sections)));
        return true;
      }
      case guestRequest.introduce:
        this.#introduce();
        return true;
      case guestRequest.fence: {
        const [incarnation = 0, guest = 0] = rest.map(Number);
        this.#fence({ node: Number(first), incarnation, guest });
        return true;
      }
      case guestRequest.pop:
        if (this.forwarder !== null) this.forwarder.popName = first;
        return true;
      case guestRequest.putBack:
        session.context.coordinator.handOvers.putBackFor(session, first);
        return true;
      case guestRequest.feedPage:
        (this.#feeds ??= new GuestFeeds(session)).page(JSON.parse(first) as string[], rest);
        return true;
      case guestRequest.feedNews:
        (this.#feeds ??= new GuestFeeds(session)).listen([first, ...rest]);
        return true;
      default:
        return false;
    }
  }

  waitBegan(args: readonly string[]): void {
    if (!this.#reportsWaits) return;
    const request = encodeCommand(args).toString('latin1');
    // A pushed message could come after the reply, and would seem to belong to the next call.
    this.session.reply.raw(encodeNotice(guestNotice.waiting, request));
    this.session.context.clock.atEndOfTurn(() => this.session.flush());
  }

  takeTicket(): Ticket | null {
    const { ticket } = this;
    this.ticket = null;
    return ticket;
  }

  writeOnce(
    ticket: Ticket,
    calls: readonly (readonly string[])[],
    transaction: { readonly watcher: number | null } | null = null,
  ): void {
    const { session } = this;
    const { coordinator } = session.context;
    const { node, incarnation, stateMachine } = coordinator;
    const args = onceArguments({
      ticket,
      calls,
      serialSeen: Math.min(stateMachine.receipts.serial, this.#serialBefore),
      protocol: session.reply.protocol,
      transaction: transaction && { node, incarnation, ...transaction },
    });
    const frame = encodeCommand(args);
    coordinator.write(session, stateMachine.once, args, session.db, frame, 0, frame.length);
    if (transaction !== null && transaction.watcher !== null)
      this.#watchers.push(transaction.watcher);
  }

  /** A transaction ends its own watch, but not if a fence or a time-out has withdrawn it. */
  settled(): void {
    this.forwarder?.followReplies();
    if (this.#watchers.length === 0 || this.session.pending > 0) return;
    const { coordinator } = this.session.context;
    for (const watcher of this.#watchers.splice(0)) {
      if (coordinator.stateMachine.watches.has(coordinator, watcher)) coordinator.unwatch(watcher);
    }
  }

  #introduce(): void {
    const { session } = this;
    const { fences, stateMachine } = session.context.coordinator;
    const { node, incarnation, guest } = fences.fenceOf(session);
    const line = [node, incarnation, guest, stateMachine.receipts.serial, 1].join(' ');
    session.answer(() => session.reply.simple(line));
  }

  #fence(fence: Fence): void {
    const { session } = this;
    const { coordinator } = session.context;
    // A member of an earlier release would stop at the frame.
    if (!coordinator.logFeatures.isSupported('secondRevision')) {
      return session.refuse('ERR A member of this shard runs a release without fences');
    }
    const args = fenceArguments(fence);
    const frame = encodeCommand(args);
    coordinator.write(session, coordinator.stateMachine.fence, args, 0, frame, 0, frame.length);
  }

  #assume({ user, protocol, tracking, isMonitor, ...state }: GuestState): void {
    const { session } = this;
    const { address, name, db, readOnly, noTouch } = state;
    this.#connection.address = address;
    Object.assign(session.attributes, { name, db, readOnly, noTouch });
    this.#reportsWaits = state.reportsWaits === true;
    this.countedShare = state.countedShare ?? 'all';
    if (state.keepsOrder === true) this.messages.beginOrder();
    if (state.answersProbes === true)
      this.forwarder ??= new GuestForwarder(session, this.#stream, () => this.dismiss());
    session.reply.protocol = protocol;
    session.access.actAs(userDescribedBy(user) as User);
    if (isMonitor) session.monitor();
    session.track(tracking);
  }
}
