import type { LogIndex, NodeId } from '@kiwi/raft-core';
import type { StateView } from '@kiwi/state-machine';
import type { Host } from '../cluster/host.ts';
import { peerMessage } from '../messages/catalog.ts';

/** A member is behind if a committed entry has waited this long for its apply. */
const lagMaxMs = 1_000;
/** A report counts for this long, so that a member that has gone slows nobody down. */
const reportLastsMs = 1_000;
/** While writes are slowed down, the leader takes one batch of each node in this time. */
const slowBatchMs = 100;
/** Keys are read from disk this long before they expire. */
const expiryLeadMs = 300;

export interface FlowControlHost extends Host<
  'clock' | 'keyspace' | 'consensus' | 'peers' | 'server'
> {
  readonly cutPressure: () => number;
  readonly clocks: { now(): number };
  readonly stateMachine: Pick<StateView, 'diskGate' | 'followed'>;
}

/**
 * Keeps writes to the pace of the members' disks. A commit does not wait for apply, and followers
 * miss more keys than the leader, whose reads warm its cache. So a member whose data are on disk
 * tells the leader while it is behind. So does one whose search indexes are behind.
 */
export class FlowControl {
  readonly #host: FlowControlHost;
  /** The commit indexes that this node has not applied yet, and since when it knows them. */
  #unapplied: { readonly index: LogIndex; readonly sinceMs: number }[] = [];
  #isBehind = false;
  /** Each of these members counts as behind until this time. */
  readonly #behindUntilMs = new Map<NodeId, number>();
  #isMajorityBehind = false;
  /** When the leader last took a batch of each node while writes were slowed down. */
  readonly #admittedMs = new Map<number, number>();
  #isReadingDue = false;

  constructor(host: FlowControlHost) {
    this.#host = host;
  }

  /** Whether this node, as leader, takes batches only slowly. */
  get isSlowed(): boolean {
    return this.#isMajorityBehind || this.#host.cutPressure() >= 1;
  }

  /** Whether a member would serve at once as leader, as far as this node knows. */
  hasCaughtUp(member: NodeId): boolean {
    if (member === this.#host.consensus.node) return !this.#isBehind;
    return (this.#behindUntilMs.get(member) ?? -Infinity) <= this.#host.clock.now();
  }

  /** Whether the leader appends a batch of this node now. Otherwise the node sends it again. */
  admits(node: number): boolean {
    if (!this.isSlowed) return true;
    const nowMs = this.#host.clock.now();
    if (nowMs - (this.#admittedMs.get(node) ?? -Infinity) < slowBatchMs) return false;
    this.#admittedMs.set(node, nowMs);
    return true;
  }

  /** Handles the report of another member. */
  told(member: NodeId, lagMs: number): void {
    if (lagMs > lagMaxMs) this.#behindUntilMs.set(member, this.#host.clock.now() + reportLastsMs);
    else this.#behindUntilMs.delete(member);
  }

  /** Call it ten times a second. */
  refresh(): void {
    const isOnDisk = this.#host.keyspace.disk !== null;
    this.#report(Math.max(isOnDisk ? this.#applyLagMs() : 0, this.#host.server().lagMs));
    if (isOnDisk) this.#readDue();
    for (const member of this.#behindUntilMs.keys()) {
      if (this.hasCaughtUp(member)) this.#behindUntilMs.delete(member);
    }
    for (const node of this.#admittedMs.keys()) {
      if (!this.#host.consensus.hasMember(String(node))) this.#admittedMs.delete(node);
    }
    const isAnyBehind = this.#isBehind || this.#behindUntilMs.size > 0;
    this.#isMajorityBehind = isAnyBehind && !this.#hasMajorityCaughtUp;
  }

  get #hasMajorityCaughtUp(): boolean {
    const { members } = this.#host.consensus.raft.membership;
    const voters = members.filter(({ role }) => role === 'voter');
    return 2 * voters.filter(({ id }) => this.hasCaughtUp(id)).length > voters.length;
  }

  #applyLagMs(): number {
    const { consensus, clock } = this.#host;
    const { commitIndex, appliedIndex } = consensus.raft.status;
    const nowMs = clock.now();
    const unapplied = this.#unapplied.filter(({ index }) => index > appliedIndex);
    // One sample beyond the limit says enough, so the list stays short however far this node lags.
    while (nowMs - (unapplied[2]?.sinceMs ?? nowMs) > lagMaxMs) unapplied.shift();
    if (commitIndex > (unapplied.at(-1)?.index ?? appliedIndex)) {
      unapplied.push({ index: commitIndex, sinceMs: nowMs });
    }
    this.#unapplied = unapplied;
    return nowMs - (unapplied[0]?.sinceMs ?? nowMs);
  }

  #report(lagMs: number): void {
    const { consensus, peers } = this.#host;
    const wasBehind = this.#isBehind;
    this.#isBehind = lagMs > lagMaxMs;
    const { leader, isLeader } = consensus;
    if (leader === null || isLeader || !(wasBehind || this.#isBehind)) return;
    const { appliedIndex } = consensus.raft.status;
    peers.send(leader, ...peerMessage.applyLag.of({ appliedIndex, lagMs }));
  }

  #readDue(): void {
    const { stateMachine, clocks } = this.#host;
    if (this.#isReadingDue || stateMachine.followed.isFollowing) return;
    const read = stateMachine.diskGate.prefetchDue(clocks.now() + expiryLeadMs);
    this.#isReadingDue = read !== null;
    void read?.then(() => (this.#isReadingDue = false));
  }
}
