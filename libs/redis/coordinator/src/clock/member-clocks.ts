import type { NodeId } from '@kiwi/raft-core';
import type { Host } from '../cluster/host.ts';
import { peerMessage } from '../messages/catalog.ts';
import type { Message } from '../messages/catalog.ts';

/** Clocks that differ by no more than this count as equal. */
export const clockToleranceMs = 1_000;

const askEveryMs = 1_000;
/** An answer with a longer round trip is too imprecise for an agreement. */
const roundTripMaxMs = 500;
/** Up to this round trip, it is better than none, because writes wait for a quorum's clocks. */
const roughRoundTripMaxMs = 5_000;
/** Used while this node does not follow its own clock, because the agreed time may be outdated. */
const askEveryInDoubtMs = roundTripMaxMs;
/** A clock that moves by more than this against the monotonic clock causes a new comparison. */
const stepMinMs = 100;

export interface MemberClocksHost extends Host<'clock' | 'consensus' | 'peers' | 'keyspace'> {
  /** Returns the time in Unix ms. */
  readonly wallClock: () => number;
}

/**
 * Compares the clocks of the members. As leader, this node assigns the time of its own clock to log
 * entries and read indexes, unless a majority agrees on another time. So a single wrong clock has
 * no effect in a cluster of three, even on the leader.
 *
 * Until a majority has agreed, it takes the voter's clock that is nearest to the log's. Every
 * quorum has a right clock, and the log is in the past, so a clock that is ahead never wins.
 *
 * Each clock is stored as its offset from this node's monotonic clock. So the offsets of the others
 * stay valid when this node's own clock is stepped.
 */
export class MemberClocks {
  readonly #host: MemberClocksHost;
  readonly #offsets = new Map<NodeId, number>();
  /** The round trip in which each offset was measured. It is the width of its uncertainty. */
  readonly #roundTripsMs = new Map<NodeId, number>();
  #askedMs = -Infinity;
  #isAskingDue = true;
  /** Offset of the time on which a majority last agreed. Null before that. */
  #agreed: number | null = null;
  /** Offsets of the voters' clocks. Empty until those of a quorum are known. */
  #ofQuorum: readonly number[] = [];
  /** The log's clock, and its offset when this node first saw it there. */
  readonly #log = { appliedMs: 0, offset: 0 };
  /** Offset of this node's own clock when `#agreed` was determined. */
  #ownAtJudgement = -Infinity;
  /** Offset of the time that `nowUs` returned last. */
  #preciseOffset = 0;

  constructor(host: MemberClocksHost) {
    this.#host = host;
  }

  /** Whether this node knows enough clocks to move the log's clock as leader. */
  get isKnown(): boolean {
    if (this.#agreed !== null) return true;
    const { clock, wallClock, consensus } = this.#host;
    const { raft } = consensus;
    this.#judge(wallClock() - clock.now());
    if (this.#agreed !== null) return true;
    // While the log is being replayed, its clock would favor a clock that is behind.
    return this.#ofQuorum.length > 0 && raft.termAt(raft.status.appliedIndex) === raft.term;
  }

  /** An integer in Unix ms. It may go back. */
  now(): number {
    const ownMs = this.#host.wallClock();
    const monotonicMs = this.#host.clock.now();
    const own = ownMs - monotonicMs;
    if (this.#isStepped(own)) this.#judge(own);
    return Math.floor(this.#isRight(own) ? ownMs : (this.#reference() as number) + monotonicMs);
  }

  /**
   * The same time as an integer in Unix microseconds. The wall clock has only milliseconds, so the
   * monotonic clock counts within them.
   */
  nowUs(): number {
    const nowMs = this.now();
    const monotonicMs = this.#host.clock.now();
    const fractionMs = Math.min(Math.max(this.#preciseOffset - nowMs + monotonicMs, 0), 0.999);
    this.#preciseOffset = nowMs - monotonicMs + fractionMs;
    return nowMs * 1000 + Math.floor(fractionMs * 1000);
  }

  /** What `now` returns on the leader, as far as this node knows its clock. */
  leaderNow(): number {
    const { clock, consensus } = this.#host;
    const offset = this.#offsets.get(consensus.leader ?? '');
    if (offset === undefined || !this.#isRight(offset)) return this.now();
    return Math.floor(offset + clock.now());
  }

  /**
   * What `nowUs` returns on the leader. It is this node's time, unless the last comparison rules
   * that out. Then it is the earliest that the comparison allows, so that no script which the
   * leader stamps afterwards sees an earlier one.
   */
  leaderNowUs(): number {
    const { clock, consensus } = this.#host;
    const ownUs = this.nowUs();
    const leader = consensus.leader ?? '';
    const offset = this.#offsets.get(leader);
    if (offset === undefined || !this.#isRight(offset)) return ownUs;
    const leaderUs = (offset + clock.now()) * 1000;
    const errorUs = (this.#roundTripsMs.get(leader) ?? 0) * 500;
    return Math.abs(ownUs - leaderUs) <= errorUs ? ownUs : Math.floor(leaderUs - errorUs);
  }

  /**
   * How far this node's clock is ahead of the members' time, in ms. Without the clocks of a quorum,
   * it is compared with the leader's clock. Null while neither is known.
   */
  get offsetMs(): number | null {
    const { clock, wallClock, consensus } = this.#host;
    const own = wallClock() - clock.now();
    this.#judge(own);
    const common = this.#reference();
    if (common !== null) return own - common;
    const { leader, isLeader } = consensus;
    if (isLeader) return 0;
    const reference = leader === null ? undefined : this.#offsets.get(leader);
    return reference === undefined ? null : own - reference;
  }

  /** Call it ten times a second. It asks the other members for their time at intervals. */
  refresh(): void {
    const { clock, wallClock, consensus, peers } = this.#host;
    // Each reading makes the microseconds more precise.
    this.nowUs();
    const nowMs = clock.now();
    const everyMs = this.#isRight(wallClock() - nowMs) ? askEveryMs : askEveryInDoubtMs;
    const isDue = this.#isAskingDue || this.#reference() === null;
    if (!isDue && nowMs - this.#askedMs < everyMs) return;
    this.#isAskingDue = false;
    this.#askedMs = nowMs;
    const ids = new Set(consensus.raft.membership.members.map(({ id }) => id));
    for (const id of this.#offsets.keys()) {
      if (ids.has(id)) continue;
      this.#offsets.delete(id);
      this.#roundTripsMs.delete(id);
    }
    ids.delete(consensus.node);
    for (const id of ids) peers.send(id, ...peerMessage.clockQuestion.of({ askedMs: nowMs }));
  }

  questioned(from: NodeId, askedMs: number): void {
    const { peers, wallClock } = this.#host;
    const ownMs = wallClock();
    const preciseMs = this.nowUs() / 1000;
    // They differ further if this node does not follow its own clock, which the others must learn.
    const unixMs = Math.abs(preciseMs - ownMs) < 2 ? preciseMs : ownMs;
    peers.send(from, ...peerMessage.clockAnswer.of({ askedMs, unixMs }));
  }

  answered(from: NodeId, { askedMs, unixMs: theirMs }: Message<'clockAnswer'>): void {
    const nowMs = this.#host.clock.now();
    const roundTripMs = nowMs - askedMs;
    const isRough = roundTripMs > roundTripMaxMs;
    if (this.#isPrecise(from) && (isRough || askedMs !== this.#askedMs)) return;
    const isUsable = roundTripMs >= 0 && roundTripMs <= roughRoundTripMaxMs;
    if (!isUsable || !Number.isFinite(theirMs)) return;
    const own = this.#host.wallClock() - nowMs;
    // A rough answer contradicts this node's clock only as far as the delay cannot explain it.
    const offset = isRough
      ? Math.min(Math.max(own, theirMs - nowMs), theirMs - askedMs)
      : theirMs - (askedMs + nowMs) / 2;
    this.#offsets.set(from, offset);
    this.#roundTripsMs.set(from, roundTripMs);
    this.#judge(own);
  }

  #isPrecise(member: NodeId): boolean {
    return (this.#roundTripsMs.get(member) ?? Infinity) <= roundTripMaxMs;
  }

  /** Offset of the members' time. Null until the clocks of a quorum are known. */
  #reference(): number | null {
    if (this.#agreed !== null) return this.#agreed;
    const log = this.#logOffset();
    let nearest: number | null = null;
    for (const offset of this.#ofQuorum) {
      if (nearest === null || Math.abs(offset - log) < Math.abs(nearest - log)) nearest = offset;
    }
    return nearest;
  }

  /** The log's clock stands while nobody writes, which must not favor a clock that is behind. */
  #logOffset(): number {
    const { clock, keyspace } = this.#host;
    const { appliedMs } = keyspace.clock;
    const log = this.#log;
    if (appliedMs !== log.appliedMs) {
      log.appliedMs = appliedMs;
      log.offset = appliedMs - clock.now();
    }
    return log.offset;
  }

  /** @param own offset of this node's own clock */
  #isRight(own: number): boolean {
    const reference = this.#reference();
    return reference === null || Math.abs(own - reference) <= clockToleranceMs;
  }

  #isStepped(own: number): boolean {
    return Math.abs(own - this.#ownAtJudgement) > stepMinMs;
  }

  #judge(own: number): void {
    // The clocks of the others may have been stepped too.
    if (this.#isStepped(own)) this.#isAskingDue = true;
    const { consensus } = this.#host;
    const { node, raft } = consensus;
    // With three standbys, neither site would have a majority while the link between them is down.
    const members = raft.membership.members.filter(({ id }) => !consensus.isStandby(id));
    const offsetOf = (id: NodeId) => (id === node ? own : (this.#offsets.get(id) ?? null));
    const voters = members.filter(({ role }) => role === 'voter');
    const known = voters.flatMap(({ id }) => offsetOf(id) ?? []);
    this.#ofQuorum = 2 * known.length > voters.length ? known : [];
    this.#ownAtJudgement = own;
    // A founder that receives its log again is the only member in the first entries.
    if (members.length === 1 && !consensus.isLeader) return;
    const offsets = members.map(({ id }) =>
      id === node || this.#isPrecise(id) ? offsetOf(id) : null,
    );
    // Keep the last agreement until a majority agrees on another time, because the loss of a peer
    // must not make a wrong clock count as right.
    this.#agreed = agreedOffset(offsets, clockToleranceMs) ?? this.#agreed;
  }
}

/**
 * The offset on which a majority of clocks agrees: the median of the closest majority, if that
 * majority lies within `toleranceMs`.
 * @param offsets of all clocks; null where unknown
 * @returns null when there is no such majority
 */
export function agreedOffset(
  offsets: readonly (number | null)[],
  toleranceMs: number,
): number | null {
  const known = offsets.filter((offset) => offset !== null).sort((a, b) => a - b);
  const majority = Math.floor(offsets.length / 2) + 1;
  let agreed: number | null = null;
  let smallestSpread = toleranceMs;
  for (let first = 0; first + majority <= known.length; first++) {
    const spread = (known[first + majority - 1] as number) - (known[first] as number);
    if (spread > smallestSpread) continue;
    smallestSpread = spread;
    agreed = known[first + (majority >> 1)] as number;
  }
  return agreed;
}
