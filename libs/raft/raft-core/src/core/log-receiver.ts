import { invariant } from '../errors.ts';
import type { CoreState } from './core-state.ts';
import type { AppendRequest, HeartbeatRequest, HeartbeatResponse } from './messages.ts';
import type { Entry, LogIndex, NodeId, Term } from './types.ts';

/**
 * The receiving side of replication (Raft paper, section 5.3): how a follower or learner handles
 * its leader's messages.
 */
export class LogReceiver {
  readonly #state: CoreState;
  /** The highest index acknowledged in `#ackedTerm`. */
  #ackedIndex: LogIndex = 0;
  #ackedTerm: Term = 0;
  /** The highest offer of the leader of `#offerTerm`; see `CommitOffers`. */
  #offeredIndex: LogIndex = 0;
  #offerTerm: Term = 0;

  constructor(state: CoreState) {
    this.#state = state;
  }

  handleAppend(from: NodeId, request: AppendRequest): void {
    const { log } = this.#state;
    const { prevLogIndex, entries } = request;
    const lastNewIndex = prevLogIndex + entries.length;
    if (request.expects !== undefined) this.#state.dropOtherOrigin(request.expects.origin);
    // A leader has every committed entry, so entries up to the commit index always match.
    if (lastNewIndex < log.commitIndex) {
      this.acknowledge(from, log.commitIndex);
      return;
    }
    if (prevLogIndex >= log.commitIndex && log.termAt(prevLogIndex) !== request.prevLogTerm) {
      this.#refuse(from, request);
      return;
    }
    this.#store(prevLogIndex, entries);
    // Only entries that this message has verified may be committed. Later ones may be from another
    // leader.
    const committed = this.#state.commitTo(Math.min(request.commitIndex, lastNewIndex));
    const offered = this.#takeOffer(request);
    const known = this.#ackedTerm === request.term && lastNewIndex <= this.#ackedIndex;
    // An empty append that only helps to commit acknowledged entries needs no answer.
    if (entries.length === 0 && (committed || offered) && known) return;
    this.acknowledge(from, lastNewIndex);
  }

  /** Commits the entries that both the leader and this node have synced. */
  commitOffered(): void {
    const { log, term } = this.#state;
    const index = Math.min(this.#offeredIndex, log.persistedIndex);
    if (index <= log.commitIndex || this.#offerTerm !== term) return;
    if (this.#state.isUncounted) return;
    if (log.termAt(index) === term && this.#state.isMembershipSettled) this.#state.commitTo(index);
  }

  handleHeartbeat(from: NodeId, request: HeartbeatRequest): void {
    const { log, priority, termWrite, config, isDiskSlow } = this.#state;
    const { term, round } = request;
    // The leader sends no higher index than this member has acknowledged in this term, but it may
    // have had another disk then. So only a log that is known to be the leader's is committed.
    const ackedIndex = this.#ackedTerm === term ? this.#ackedIndex : 0;
    const verifiedIndex = log.lastTerm === term ? log.lastIndex : ackedIndex;
    if (request.commitIndex <= verifiedIndex) this.#state.commitTo(request.commitIndex);
    const answer: HeartbeatResponse =
      config.followerCommit === true && !isDiskSlow
        ? { type: 'heartbeatResponse', term, round, followerCommit: true }
        : { type: 'heartbeatResponse', term, round };
    this.#state.send(from, priority === 1 ? answer : { priority, ...answer }, termWrite);
  }

  /** Acknowledges that the log matches the leader's up to `index`, once it is durable. */
  acknowledge(to: NodeId, index: LogIndex): void {
    const { term, writes } = this.#state;
    if (this.#ackedTerm !== term || index > this.#ackedIndex) {
      this.#ackedTerm = term;
      this.#ackedIndex = index;
    }
    this.#state.send(
      to,
      { type: 'appendResponse', term, success: true, index, hintIndex: 0, hintTerm: 0 },
      writes.everything,
    );
    if (this.#state.isDiskSlow && writes.everything !== null) this.#sendReceipt(to, index);
  }

  /**
   * Asks for more entries before these are durable, so that this node goes on applying and its
   * clients do not wait for its disk. A receipt acknowledges nothing, not even what is durable: if
   * a crash undid the term, an earlier leader could still replace that.
   */
  #sendReceipt(to: NodeId, hintIndex: LogIndex): void {
    const { term, log, config } = this.#state;
    if (log.memoryBytes >= config.limits.memoryBytesMax + config.limits.inflightBytesMax) return;
    const receipt = { term, success: true, index: 0, hintIndex, hintTerm: 0 };
    this.#state.send(to, { type: 'appendResponse', ...receipt }, null);
  }

  /** Returns whether the append has a new offer. */
  #takeOffer({ term, syncedIndex }: AppendRequest): boolean {
    if (syncedIndex === undefined || this.#state.config.followerCommit !== true) return false;
    if (term === this.#offerTerm && syncedIndex <= this.#offeredIndex) return false;
    this.#offerTerm = term;
    this.#offeredIndex = syncedIndex;
    this.commitOffered();
    return true;
  }

  /** Appends new entries. If an entry conflicts, truncates the log from there on. */
  #store(prevLogIndex: LogIndex, entries: readonly Entry[]): void {
    const { log } = this.#state;
    let start = 0;
    for (; start < entries.length; start++) {
      const entry = entries[start];
      invariant(
        entry !== undefined && entry.index === prevLogIndex + 1 + start,
        'a hole in an append',
      );
      if (entry.index > log.lastIndex) break;
      const heldTerm = log.termAt(entry.index);
      if (heldTerm === entry.term || heldTerm === null) continue; // null: compacted, so committed
      this.#state.truncate(entry.index);
      this.#ackedIndex = Math.min(this.#ackedIndex, entry.index - 1);
      break;
    }
    if (start === entries.length) return;
    this.#state.append(start === 0 ? entries : entries.slice(start));
  }

  #refuse(to: NodeId, request: AppendRequest): void {
    const { term, log, termWrite } = this.#state;
    const hintIndex = log.agreementHint(request.prevLogIndex, request.prevLogTerm);
    this.#state.send(
      to,
      {
        type: 'appendResponse',
        term,
        success: false,
        index: request.prevLogIndex,
        hintIndex,
        hintTerm: log.termAt(hintIndex) ?? 0,
      },
      termWrite,
    );
  }
}
