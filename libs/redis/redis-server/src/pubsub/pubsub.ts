import { globMatch } from '@kiwi/commands';
import type { Logger } from '@kiwi/kernel';
import { dispatcher, peerMessage } from '@kiwi/coordinator';
import { Arrivals } from './arrivals.ts';
import { Broadcast } from './broadcast.ts';
import { Census } from './counts/census.ts';
import type { Member } from './member.ts';
import { RouteWaits } from './order/inbox.ts';
import type { Stamp } from './order/stamp.ts';
import type { Published, Sent } from './published-codec.ts';
import { SubscriptionStarts } from './subscription-starts.ts';
import { byKind, PubSubMessage, subscriptionKinds, Subscriptions } from './subscriptions.ts';
import type { SubscriptionKind } from './subscriptions.ts';

/** A connection that receives messages. */
export interface Subscriber {
  /** @param stamp null if the message has no place on a route */
  deliver(message: PubSubMessage, stamp: Stamp | null): void;
  /** Whether a subscription gets a message from an old entry; see `SubscriptionStarts`. */
  takesOld(kind: SubscriptionKind, name: string): boolean;
  /** A message that it should get may be lost. */
  missed(): void;
}

/** Says whether a message goes to one subscription that it matches. */
type Audience = (subscriber: Subscriber, kind: SubscriptionKind, name: string) => boolean;

const takesOld: Audience = (subscriber, kind, name) => subscriber.takesOld(kind, name);

/** A connection that sends messages; see `SessionPublisher`. */
export interface Sender {
  /** A plain PUBLISH needs a `Stamp.label` only if its client may not learn its outcome. */
  readonly plainLabel?: string;
  before(route: string): string;
  /** Hears where each of its messages is. */
  delivered(route: string, position: number): void;
}

/**
 * The channels of this process (Redis documentation, "Pub/Sub"). A message of plain PUBLISH is not
 * logged. It reaches the subscribers of this member at once, and the other members by `Broadcast`.
 * Each member delivers the messages of the log itself. `Stamp` and `Inbox` explain their order.
 */
export class PubSub {
  /** The subscribers of this process. */
  readonly subscriptions = byKind(() => new Subscriptions<Subscriber>());
  readonly waits = new RouteWaits((route) => this.#positionOf(route));
  /** Counts the subscribers of all members. */
  census: Census;
  readonly starts: SubscriptionStarts;
  readonly #atEndOfTurn: (task: () => void) => void;
  #member: Member;
  #broadcast: Broadcast;
  #arrivals: Arrivals;
  #isCheckDue = false;

  constructor(member: Member, atEndOfTurn: (task: () => void) => void, logger: Logger) {
    this.#member = member;
    this.#atEndOfTurn = atEndOfTurn;
    this.starts = new SubscriptionStarts({
      member: () => this.#member,
      hasSubscribers: this.#hasSubscribers,
      atEndOfTurn,
    });
    [this.#broadcast, this.#arrivals, this.census] = this.#connect(member, logger);
  }

  get logRoute(): string {
    return this.#member.logRoute;
  }

  /** Estimated memory of the subscriptions of all members. */
  get memoryBytes(): number {
    const { channel, pattern, shard } = this.subscriptions;
    return channel.memoryBytes + pattern.memoryBytes + shard.memoryBytes + this.census.memoryBytes;
  }

  /** The memory of the messages that other members have not acknowledged yet. */
  get keptBytes(): number {
    return this.#broadcast.keptBytes;
  }

  /** See `Broadcast.limit`. */
  limitKept(remainingBytes: number): void {
    this.#broadcast.limit(remainingBytes);
  }

  /** This member has skipped messages, as with a full sync. Its subscribers must learn of that. */
  missed(): void {
    if (!this.#member.isServing()) return;
    for (const kind of subscriptionKinds) {
      for (const [, subscribers] of this.subscriptions[kind]) {
        for (const subscriber of subscribers) subscriber.missed();
      }
    }
  }

  /** Call it when the log has a new revocation; see `Arrivals`. */
  revocationsChanged(): void {
    this.#atEndOfTurn(() => this.#arrivals.askAgain());
  }

  /** Continues with the successor of the member. */
  moveTo(member: Member, logger: Logger): void {
    this.missed();
    this.census.close();
    this.starts.endAll();
    this.#member = member;
    [this.#broadcast, this.#arrivals, this.census] = this.#connect(member, logger);
  }

  /** Call it once a second. */
  tick(): void {
    this.#broadcast.tick();
    this.#arrivals.tick();
    this.census.tick();
    this.starts.tick();
    this.waits.tick();
  }

  /** Runs a plain PUBLISH or SPUBLISH. Returns the number of receivers at all members. */
  publish({ isSharded, channel, message }: Published, sender: Sender | null): number {
    const { route } = this.#broadcast;
    const after = sender?.before(route) ?? '';
    const sent = { isSharded, channel, message, after, label: sender?.plainLabel ?? '' };
    const position = this.#broadcast.send(sent);
    sender?.delivered(route, position);
    const receivers = this.#deliverSent(sent, route, position);
    return receivers + this.census.receiversElsewhere(channel, isSharded);
  }

  /**
   * Delivers a message of the entry that is being applied. Returns the number of receivers here.
   * @param sender null unless it is connected to this process
   */
  deliverLogged(published: Published, sender: Sender | null): number {
    const stamp = this.#member.logStamp();
    sender?.delivered(stamp.route, stamp.position);
    this.#checkWaitsSoon();
    const isOld = this.starts.arePending && this.#member.isBehind();
    return this.deliver(published, stamp, isOld ? takesOld : null);
  }

  /** The connections that would receive a message now, from the channel or through a pattern. */
  subscribersOf(channel: string): ReadonlySet<Subscriber> {
    const found = new Set(this.subscriptions.channel.of(channel));
    for (const [pattern, matching] of this.subscriptions.pattern) {
      if (globMatch(pattern, channel)) for (const subscriber of matching) found.add(subscriber);
    }
    return found;
  }

  /**
   * Delivers a message to the subscribers of this process only. Returns the number of receivers.
   * @param among leaves out the subscriptions that it rejects
   */
  deliver(
    { isSharded, channel, message }: Published,
    stamp: Stamp | null = null,
    among: Audience | null = null,
  ): number {
    const { pattern: patterns } = this.subscriptions;
    const kind = isSharded ? 'shard' : 'channel';
    const subscribers = this.subscriptions[kind].of(channel);
    if (subscribers === undefined && (isSharded || patterns.size === 0)) return 0;
    const named = new PubSubMessage([isSharded ? 'smessage' : 'message', channel, message]);
    let receivers = deliverTo(subscribers, kind, channel, named, stamp, among);
    if (isSharded) return receivers;
    for (const [pattern, matching] of patterns) {
      if (!globMatch(pattern, channel)) continue;
      const matched = new PubSubMessage(['pmessage', pattern, channel, message]);
      receivers += deliverTo(matching, 'pattern', pattern, matched, stamp, among);
    }
    return receivers;
  }

  readonly #hasSubscribers = (): boolean =>
    this.#member.isServing() && subscriptionKinds.some((kind) => this.subscriptions[kind].size > 0);

  readonly #deliverSent = (sent: Sent, route: string, position: number): number =>
    this.deliver(sent, { route, position, after: sent.after, label: sent.label });

  #connect(member: Member, logger: Logger): [Broadcast, Arrivals, Census] {
    const atEndOfTurn = this.#atEndOfTurn;
    const own = this.subscriptions;
    const broadcast = new Broadcast(member, atEndOfTurn);
    const arrivals = new Arrivals(member, {
      hasSubscribers: this.#hasSubscribers,
      deliver: this.#deliverSent,
      missed: () => this.missed(),
    });
    const census = new Census({ member, own, broadcast, arrivals, atEndOfTurn });
    const receive = dispatcher(
      peerMessage.publishedBatch.to((from, batch) => arrivals.receive(from, batch)),
      peerMessage.publishedEnd.to((from, { incarnation, position, floor }) =>
        arrivals.ended(from, incarnation, position, floor),
      ),
      peerMessage.publishedReceipt.to((from, { incarnation, position, isMissing }) => {
        if (incarnation === member.incarnation)
          broadcast.acknowledged(from, position, isMissing === 1);
      }),
      peerMessage.counts.to((from, update) => census.updateReceived(from, update)),
      peerMessage.countsReceipt.to((from, receipt) => census.receiptReceived(from, receipt)),
    );
    member.peers.onMessage((from, kind, payload) => {
      try {
        if (member === this.#member && receive(from, kind, payload)) this.waits.check();
      } catch (error) {
        logger.error('pubsub.message_refused', { error });
      }
    });
    member.peers.onLink((peer, isConnected) => {
      if (member !== this.#member) return;
      if (!isConnected) arrivals.linkEnded(peer);
      census.linkChanged(peer, isConnected);
      this.waits.check();
    });
    return [broadcast, arrivals, census];
  }

  /** Further messages may follow in the entry, so its waits end only after it. */
  #checkWaitsSoon(): void {
    if (this.#isCheckDue) return;
    this.#isCheckDue = true;
    this.#atEndOfTurn(() => {
      this.#isCheckDue = false;
      this.waits.check();
    });
  }

  #positionOf(route: string): number | null {
    if (route === this.logRoute) return this.#member.finishedIndex();
    if (route === this.#broadcast.route) return this.#broadcast.position;
    return this.#arrivals.positionOf(route);
  }
}

function deliverTo(
  subscribers: ReadonlySet<Subscriber> | undefined,
  kind: SubscriptionKind,
  name: string,
  message: PubSubMessage,
  stamp: Stamp | null,
  among: Audience | null,
): number {
  if (subscribers === undefined) return 0;
  let receivers = 0;
  for (const subscriber of subscribers) {
    if (among !== null && !among(subscriber, kind, name)) continue;
    subscriber.deliver(message, stamp);
    receivers++;
  }
  return receivers;
}
