/**
 * Every member knows how many subscribers each other member has, so that PUBLISH and PUBSUB count
 * them without a question. With shards that is all of them: a subscriber is at exactly one member
 * of each shard, wherever it is connected.
 *
 * The changes of one turn are a round. A subscription is confirmed to its client when all peers
 * that are in step know its round. Members that cannot reach each other do not count each other's
 * subscribers, and neither do they exchange messages.
 *
 * Scripts learn the leader's counts from the log. So a confirmation also waits, for a bounded time,
 * for a leader that is in step, and for the scripts that it has appended before.
 */
import { globMatch } from '@kiwi/commands';
import { peerMessage } from '@kiwi/coordinator';
import type { SubscriberCounts } from '@kiwi/state-machine';
import type { Arrivals } from '../arrivals.ts';
import type { Broadcast } from '../broadcast.ts';
import type { Member } from '../member.ts';
import { subscriptionKinds } from '../subscriptions.ts';
import type { ByKind, SubscriptionKind, Subscriptions } from '../subscriptions.ts';
import {
  decodeReceipt,
  decodeUpdate,
  encodeReceipt,
  encodeUpdate,
  PeerCounts,
} from './peer-counts.ts';
import type { Receipt } from './peer-counts.ts';
import { CountFeed, receiptTicksMax } from './count-feed.ts';

/** A member that is cut off needs this long to miss its leader and to look at its subscribers. */
const strandingTicks = 3;

export interface CensusHost {
  readonly member: Member;
  readonly own: ByKind<Subscriptions<unknown>>;
  readonly broadcast: Pick<Broadcast, 'sentPosition'>;
  readonly arrivals: Pick<Arrivals, 'heard'>;
  readonly atEndOfTurn: (task: () => void) => void;
}

export class Census {
  /** The changes of this turn belong to this round. */
  round = 1;
  /** The counts that scripts see. They include `LostCounts`. */
  readonly forScripts: SubscriberCounts = {
    count: (kind, name) => this.count(kind, name) + this.#others.lost.count(kind, name),
    names: (kind) => this.#names(kind, true),
  };
  readonly #host: CensusHost;
  readonly #others = new PeerCounts((kind, name) =>
    this.#host.member.subscribers.changed(kind, name),
  );
  readonly #feeds = new Map<string, CountFeed>();
  /** What waits for each round, the oldest first. */
  readonly #waiting = new Map<number, (() => void)[]>();
  /** The rounds whose subscribers came too late for scripts that are still in flight. */
  readonly #behindScripts = new Set<number>();
  #ticksWithoutLeader = 0;
  #lastUpdate = 0;
  #isFlushDue = false;

  constructor(host: CensusHost) {
    this.#host = host;
  }

  get memoryBytes(): number {
    return this.#others.memoryBytes + this.#others.lost.memoryBytes;
  }

  /** The size of all names in the log. One with subscribers here and elsewhere counts twice. */
  get loggedBytes(): number {
    const { channel, pattern, shard } = this.#host.own;
    return channel.loggedBytes + pattern.loggedBytes + shard.loggedBytes + this.#others.loggedBytes;
  }

  /** Whether a change of this round must wait for `whenKnown` before it is confirmed. */
  get delaysConfirmation(): boolean {
    return this.#feeds.size > 0 || this.#behindScripts.has(this.round);
  }

  /** The number of subscribers of a name, at all members. */
  count(kind: SubscriptionKind, name: string): number {
    return this.#ownCount(kind, name) + (this.#others.totals[kind].get(name) ?? 0);
  }

  /** The names that have subscribers at any member. */
  names(kind: SubscriptionKind): string[] {
    return [...this.#names(kind, false)];
  }

  /** How many copies of a message the other members deliver. */
  receiversElsewhere(channel: string, isSharded: boolean): number {
    const { totals } = this.#others;
    const named = isSharded ? totals.shard : totals.channel;
    let receivers = named.size === 0 ? 0 : (named.get(channel) ?? 0);
    if (isSharded || totals.pattern.size === 0) return receivers;
    for (const [pattern, count] of totals.pattern) {
      if (globMatch(pattern, channel)) receivers += count;
    }
    return receivers;
  }

  /** This member has gained or lost a subscriber of the name. */
  changed(kind: SubscriptionKind, name: string): void {
    const { subscribers, scriptsInFlight } = this.#host.member;
    subscribers.changed(kind, name);
    if (scriptsInFlight.hasAny && this.#ownCount(kind, name) > 0)
      this.#behindScripts.add(this.round);
    if (!this.delaysConfirmation) return;
    for (const feed of this.#feeds.values()) feed.changed(kind, name);
    this.#flushSoon();
  }

  /** Calls back, in the order of these calls, when the peers know the present round. */
  whenKnown(known: () => void): void {
    this.#waiting.getOrInsert(this.round, []).push(known);
    this.#flushSoon();
  }

  /** Call it when `Member.isServing` has changed. */
  servingChanged(): void {
    this.#host.member.subscribers.allChanged();
    for (const feed of this.#feeds.values()) if (feed.knownRound < Infinity) feed.startAnew();
    this.#flushSoon();
  }

  leaderChanged(): void {
    if (this.#waiting.size > 0) this.#flushSoon();
  }

  /** Throws when the payload is no update. */
  updateReceived(from: string, payload: Uint8Array): void {
    // A node that is no member gets no messages, so its subscribers do not count.
    if (!this.#host.member.peers.ids.includes(from)) return;
    const update = decodeUpdate(payload);
    const { incarnation, number, position, counts } = update;
    this.#host.arrivals.heard(from, incarnation, position);
    const isApplied = this.#others.apply(from, update);
    const answer = () => this.#answer(from, { incarnation, number, isApplied });
    // The receipt for a probe also confirms the update before it, so it waits too.
    const onlyEnds = counts.length > 0 && counts.every(([, , subscribers]) => subscribers === 0);
    if (!isApplied || onlyEnds) answer();
    else this.#host.member.scriptsInFlight.after(answer);
  }

  /** Throws when the payload is no receipt. */
  receiptReceived(from: string, payload: Uint8Array): void {
    const receipt = decodeReceipt(payload);
    const { incarnation, peers } = this.#host.member;
    if (receipt.number > 0 && receipt.incarnation !== incarnation) return;
    if (peers.ids.includes(from)) this.#feedTo(from).received(receipt);
    this.#flushSoon();
  }

  linkChanged(peer: string, isConnected: boolean): void {
    // The peer is most likely dead. If a third member still reaches it, both start anew below.
    if (!isConnected) {
      this.#others.forget(peer);
      this.#feedTo(peer).stop();
    }
    this.#feedTo(peer).probe();
    if (!this.#others.knows(peer))
      this.#answer(peer, { incarnation: 0, number: 0, isApplied: false });
    this.#flushSoon();
  }

  tick(): void {
    const { member, own } = this.#host;
    const { ids } = member.peers;
    this.#others.lost.tick(member.strandedAfterMs / 1000 + strandingTicks);
    this.#others.tick();
    for (const peer of this.#feeds.keys()) {
      if (ids.includes(peer)) continue;
      this.#feeds.delete(peer);
      this.#others.forget(peer);
      this.#others.lost.forget(peer);
    }
    const hasSubscribers = subscriptionKinds.some((kind) => own[kind].size > 0);
    for (const peer of ids) this.#feedTo(peer).tick(hasSubscribers);
    this.#ticksWithoutLeader = this.#lacksLeader ? this.#ticksWithoutLeader + 1 : 0;
    this.#confirm();
  }

  /** The member has left, so nothing waits for its peers any more. */
  close(): void {
    this.#feeds.clear();
    this.#behindScripts.clear();
    this.#flushSoon();
  }

  #flushSoon(): void {
    if (this.#isFlushDue) return;
    this.#isFlushDue = true;
    this.#host.atEndOfTurn(() => {
      this.#isFlushDue = false;
      for (const feed of this.#feeds.values()) feed.flush(this.round);
      this.#awaitScripts(this.round++);
      this.#confirm();
    });
  }

  #awaitScripts(round: number): void {
    if (!this.#behindScripts.has(round)) return;
    this.#host.member.scriptsInFlight.after(() => {
      this.#behindScripts.delete(round);
      this.#flushSoon();
    });
  }

  /** Whether no leader learns the changes of this member. */
  get #lacksLeader(): boolean {
    const { member } = this.#host;
    const leader = member.leader();
    if (this.#feeds.size === 0 || leader === String(member.node) || !member.isServing())
      return false;
    return leader === null || (this.#feeds.get(leader)?.knownRound ?? Infinity) === Infinity;
  }

  #confirm(): void {
    if (this.#lacksLeader && this.#ticksWithoutLeader < receiptTicksMax) return;
    // A standby gets every message anyway. Only the count that its PUBLISH returns may be late.
    const awaited = [...this.#feeds].filter(([peer]) => !this.#host.member.isStandby(peer));
    const rounds = awaited.map(([, feed]) => feed.knownRound);
    const knownRound = Math.min(this.round - 1, ...rounds);
    for (const [round, waiting] of this.#waiting) {
      if (round > knownRound) return;
      if (this.#behindScripts.has(round)) return;
      this.#waiting.delete(round);
      for (const known of waiting) known();
    }
  }

  #answer(peer: string, receipt: Receipt): void {
    this.#host.member.peers.send(peer, peerMessage.countsReceipt.kind, encodeReceipt(receipt));
  }

  #feedTo(peer: string): CountFeed {
    const known = this.#feeds.get(peer);
    if (known !== undefined) return known;
    const { member, broadcast } = this.#host;
    const feed = new CountFeed({
      names: (kind) => this.#ownNames(kind),
      count: (kind, name) => this.#ownCount(kind, name),
      send: (previous, counts) => {
        const number = ++this.#lastUpdate;
        const position = broadcast.sentPosition;
        const update = { incarnation: member.incarnation, number, previous, position, counts };
        const isSent = member.peers.send(peer, peerMessage.counts.kind, encodeUpdate(update));
        return isSent ? number : null;
      },
    });
    this.#feeds.set(peer, feed);
    return feed;
  }

  *#names(kind: SubscriptionKind, includesLost: boolean): Iterable<string> {
    const { totals, lost } = this.#others;
    yield* this.#ownNames(kind);
    for (const name of totals[kind].keys()) if (this.#ownCount(kind, name) === 0) yield name;
    if (!includesLost) return;
    for (const name of lost.names(kind)) if (this.count(kind, name) === 0) yield name;
  }

  /** The subscribers of a process that only forwards are counted by the serving members. */
  #ownCount(kind: SubscriptionKind, name: string): number {
    const { member, own } = this.#host;
    return member.isServing() ? (own[kind].of(name)?.size ?? 0) : 0;
  }

  #ownNames(kind: SubscriptionKind): Iterable<string> {
    const { member, own } = this.#host;
    return member.isServing() ? own[kind].names() : [];
  }
}
