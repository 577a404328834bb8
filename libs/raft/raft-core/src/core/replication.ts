import { invariant } from '../errors.ts';
import { CommitOffers } from './commit-offers.ts';
import type { CoreState } from './core-state.ts';
import { historyOf } from './histories/history.ts';
import { expectationOf, recordOf } from './membership/directory-records.ts';
import type { RaftEvent } from './events.ts';
import type {
  AppendRequest,
  AppendResponse,
  Expectation,
  RaftMessage,
  SnapshotResponse,
} from './messages.ts';
import { Progress } from './progress.ts';
import { SnapshotSender } from './snapshot-sender.ts';
import type { PeerStatus } from './status.ts';
import { TrailingPeers } from './trailing-peers.ts';
import type { DirectoryId, DirectoryRecord, Entry, LogIndex, NodeId, PeerMode } from './types.ts';

type Held = Pick<DirectoryRecord, 'heldIndex' | 'heldTerm'>;

/**
 * The sending side of replication, on a leader: determines what to send to each peer and when, and
 * what is committed (Raft paper, sections 5.3 and 5.4; the peer modes are etcd-raft's).
 */
export class Replication {
  readonly #state: CoreState;
  readonly #snapshots: SnapshotSender;
  readonly #trailing: TrailingPeers;
  readonly #offers: CommitOffers;
  #peers = new Map<NodeId, Progress>();

  constructor(state: CoreState) {
    this.#state = state;
    this.#snapshots = new SnapshotSender(state);
    this.#offers = new CommitOffers(state, () => this.#peers.values());
    this.#trailing = new TrailingPeers(
      state,
      () => this.#peers.values(),
      (progress) => this.#sendNews(progress),
    );
  }

  start(): void {
    this.#peers = new Map();
    this.#offers.reset();
    this.membershipChanged();
  }

  /**
   * Adapts to the membership in force. Removed members are kept until they have been notified, or
   * were unreachable for too long: a removed node that is not notified would campaign forever.
   */
  membershipChanged(): void {
    const { peers, formerPeers, membershipIndex, log, now, config } = this.#state;
    for (const id of [...peers, ...formerPeers]) {
      if (!this.#peers.has(id)) this.#peers.set(id, new Progress(id, log.lastIndex + 1, now));
    }
    for (const progress of this.#peers.values()) {
      if (progress.parting !== null || peers.includes(progress.id)) continue;
      const until = now + config.electionTimeoutMaxMs * 2;
      progress.parting = { index: membershipIndex, until, toldRound: null };
    }
    this.#trailing.reset();
  }

  /**
   * Sends held-back messages. Drops removed peers whose time has passed, and snapshot transfers to
   * unreachable peers.
   */
  tick(): void {
    for (const progress of this.#peers.values()) {
      const { id, parting } = progress;
      this.#snapshots.tick(progress.receiver);
      if (parting !== null && this.#state.now >= parting.until) this.forget(id);
    }
    if (this.#offers.tick()) this.#announceCommit();
    this.#trailing.tick();
  }

  /** The removed peer knows about its removal. */
  forget(id: NodeId): void {
    const progress = this.#peers.get(id);
    if (progress !== undefined) this.#snapshots.end(progress.receiver);
    this.#peers.delete(id);
  }

  /** The peer lost its data, so its earlier acknowledgements no longer count. */
  beginAnew(id: NodeId): void {
    const { log, now } = this.#state;
    const former = this.#peers.get(id);
    if (former === undefined) return;
    this.forget(id);
    this.#peers.set(id, new Progress(id, log.lastIndex + 1, now));
    this.#trailing.lost(former);
  }

  /**
   * Sends the log to a new directory of a voter, or with `undefined` to the recorded one again.
   * The recorded directory stays the one that counts.
   */
  replaceBy(id: NodeId, directory: DirectoryId | undefined): void {
    const former = this.#peers.get(id);
    if (former === undefined || former.replacement?.directory === directory) return;
    this.beginAnew(id);
    const progress = this.#peers.get(id) as Progress;
    // If the recorded directory returns with less than it has acknowledged, it is an old copy.
    progress.matchIndex = former.matchIndex;
    progress.lastContact = former.lastContact;
    if (directory === undefined) return;
    progress.replacement = new Progress(id, progress.nextIndex, this.#state.now);
    progress.replacement.directory = directory;
    // It never trails, because the race for the quickest peers leaves it out.
    progress.replacement.awaitsUntil = Infinity;
  }

  /** Handles an answer from a directory that does not count. */
  handleReplacement(from: NodeId, answer: RaftMessage): void {
    const progress = this.#peers.get(from)?.replacement;
    if (!progress || !('directory' in answer) || answer.directory !== progress.directory) return;
    progress.lastContact = this.#state.now;
    if (answer.type === 'appendResponse') this.#appendAnswered(progress, answer);
    else if (answer.type === 'snapshotResponse') this.#snapshots.answered(progress, answer);
    else if (answer.type === 'heartbeatResponse') this.heartbeatAnswered(progress);
  }

  stop(): void {
    for (const { receiver } of this.#peers.values()) this.#snapshots.end(receiver);
    this.#peers.clear();
  }

  /**
   * The first index needed after the snapshots currently being sent. Infinity when there are none.
   */
  get neededFrom(): LogIndex {
    let index = Infinity;
    for (const { receiver } of this.#peers.values()) {
      const { transfer } = receiver;
      if (transfer === null) continue;
      // The first chunk shows which snapshot it is.
      const first = transfer.snapshot === null ? 0 : transfer.snapshot.index + 1;
      if (first < index) index = first;
    }
    return index;
  }

  /**
   * The first entry that may still have to be sent to a peer. Infinity when there is none, as on
   * every node that does not lead.
   */
  get firstAwaited(): LogIndex {
    let index = Infinity;
    for (const { receiver } of this.#peers.values())
      index = Math.min(index, receiver.matchIndex + 1);
    return index;
  }

  /** The index that a read must wait for. It may not be committed yet; see `CommitOffers`. */
  get readIndex(): LogIndex {
    return this.#offers.readIndex;
  }

  /** The last committed entry that the recorded directory of a member is known to have synced. */
  heldBy({ member, heldIndex, heldTerm }: DirectoryRecord): Held {
    const { log, id } = this.#state;
    const synced = member === id ? log.persistedIndex : (this.#peers.get(member)?.matchIndex ?? 0);
    const index = Math.min(synced, log.commitIndex);
    if (index <= heldIndex) return { heldIndex, heldTerm };
    return { heldIndex: index, heldTerm: log.termAt(index) ?? 0 };
  }

  /** What this leader knows of a peer's directory. */
  expectationOf(peer: NodeId): Expectation | undefined {
    const { membership } = this.#state;
    const { expects } = expectationOf(membership, peer);
    const record = recordOf(membership, peer);
    const held = expects && record ? { ...expects, ...this.heldBy(record) } : expects;
    const isMatching = this.#peers.get(peer)?.mode === 'replicate';
    return held === undefined || isMatching ? held : { history: historyOf(this.#state), ...held };
  }

  pauseOffers(): void {
    this.#offers.pause();
  }

  progress(id: NodeId): Progress | undefined {
    return this.#peers.get(id);
  }

  peers(): IterableIterator<Progress> {
    return this.#peers.values();
  }

  status(): readonly PeerStatus[] {
    const peers = [...this.#peers.values()].filter(({ parting }) => parting === null);
    const { now, config } = this.#state;
    return peers.map((p) => p.status(now, (config.slowDiskTimeoutMs ?? 0) > 0));
  }

  get hasPartingPeers(): boolean {
    return [...this.#peers.values()].some(({ parting }) => parting !== null);
  }

  /** Sends new entries of the log to all peers. */
  sendToAll(): void {
    for (const { receiver: progress } of this.#peers.values()) {
      if (!this.#trailing.holdsBack(progress)) this.#send(progress);
    }
  }

  /** The peer waits for the next committed entries, so it gets them immediately for a while. */
  peerAwaits(id: NodeId): void {
    const progress = this.#peers.get(id);
    if (progress !== undefined) this.#trailing.awaits(progress);
  }

  /** The peer waits for a write that it has forwarded. */
  peerWrites(id: NodeId): void {
    const progress = this.#peers.get(id);
    if (progress === undefined) return;
    this.#offers.wantedBy(progress);
    this.#trailing.awaits(progress);
  }

  /**
   * The log is about to remove its entries up to `index`. Sends them now to peers that have not
   * received them yet.
   */
  compacting(index: LogIndex): void {
    for (const progress of this.#peers.values()) {
      if (progress.nextIndex <= index) this.#trailing.release(progress);
    }
  }

  handleAppendResponse(from: NodeId, response: AppendResponse): void {
    const progress = this.#peers.get(from);
    if (progress?.replacement === null) this.#appendAnswered(progress, response);
  }

  #appendAnswered(progress: Progress, response: AppendResponse): void {
    if (!response.success) this.#refused(progress, response);
    else if (response.hintIndex > 0) this.#received(progress, response.hintIndex);
    else this.#accepted(progress, response.index);
  }

  /** The peer is alive: resume a probe that may have been lost, and check for lost appends. */
  heartbeatAnswered(progress: Progress): void {
    const { now, config, log } = this.#state;
    if (progress.replacement !== null) return;
    // Reads start rounds of heartbeats far more often than the interval, so count only answers at
    // least half an interval apart.
    if (now - progress.checkedAt < config.heartbeatIntervalMs / 2) return;
    progress.checkedAt = now;
    if (progress.mode === 'probe') {
      progress.probing = false;
      this.#send(progress);
    } else if (progress.mode === 'replicate') {
      const stuck = progress.matchIndex === progress.checkedMatchIndex;
      progress.checkedMatchIndex = progress.matchIndex;
      // There was no progress since the last heartbeat, so an append or its answer may be lost. An
      // empty append after everything sent makes the peer either acknowledge it or refuse it, which
      // returns it to probe mode.
      if (stuck && progress.matchIndex < log.lastIndex && progress.loadingFrom === null) {
        this.#sendAppend(progress, []);
      }
    } else {
      this.#snapshots.heartbeatAnswered(progress);
    }
  }

  handleSnapshotResponse(from: NodeId, response: SnapshotResponse): void {
    const progress = this.#peers.get(from);
    if (progress !== undefined) this.#snapshots.answered(progress, response);
  }

  snapshotLoaded(event: Extract<RaftEvent, { type: 'snapshotLoaded' }>): void {
    const progress = this.#peers.get(event.peer)?.receiver;
    if (progress !== undefined) this.#snapshots.loaded(progress, event);
  }

  /** Sent messages may be lost, so probe before sending more. */
  connectionLost(peer: NodeId): void {
    const progress = this.#peers.get(peer)?.receiver;
    if (progress?.mode === 'replicate') this.#setMode(progress, 'probe');
    else if (progress?.mode === 'probe') progress.probing = false;
    else if (progress !== undefined) this.#snapshots.connectionLost(progress);
  }

  entriesLoaded(peer: NodeId, entries: readonly Entry[]): void {
    const progress = this.#peers.get(peer)?.receiver;
    if (progress === undefined || progress.loadingFrom === null) return;
    const first = entries[0];
    const last = entries[entries.length - 1];
    if (first === undefined || last === undefined) {
      progress.loadingFrom = null; // Tried again at the next heartbeat.
      return;
    }
    // An answer to an earlier request, possibly of an earlier leadership.
    if (first.index !== progress.loadingFrom) return;
    progress.loadingFrom = null;
    // In the meantime, the peer may have acknowledged or refused something, which changes the next
    // index.
    const wanted =
      first.index === progress.nextIndex && this.#state.log.termAt(last.index) === last.term;
    if (wanted) this.#sendEntries(progress, entries);
    this.#send(progress);
  }

  /** Some node has synced more entries. Tells the peers what they may commit now. */
  advanceCommit(): void {
    this.#trailing.settle();
    const hasCommitted = this.#commit();
    if (this.#offers.advance() || hasCommitted) this.#announceCommit();
  }

  /**
   * Commits entries that a majority has. Only entries of the leader's own term are counted (Raft
   * paper, figure 8).
   */
  #commit(): boolean {
    const { quorum, log, id, term } = this.#state;
    const index = quorum.reachedValue((voter) =>
      // The leader counts only what is on its own disk, as for any other node.
      voter === id ? log.persistedIndex : (this.#peers.get(voter)?.matchIndex ?? 0),
    );
    if (index <= log.commitIndex || log.termAt(index) !== term) return false;
    return this.#state.commitTo(index);
  }

  #announceCommit(): void {
    for (const { receiver: progress } of this.#peers.values()) {
      if (!this.#trailing.holdsBackCommit(progress)) this.#sendCommitIndex(progress);
    }
  }

  #accepted(progress: Progress, index: LogIndex): void {
    const { log } = this.#state;
    invariant(index <= log.lastIndex, 'a peer acknowledged more than there is');
    const news = progress.acknowledged(index);
    const answered = index >= progress.probeIndex && progress.matchIndex >= log.firstIndex - 1;
    if (progress.mode === 'snapshot' && answered) this.#snapshots.arrived(progress, index);
    if (progress.mode !== 'replicate' && answered) this.#setMode(progress, 'replicate');
    if (news && progress.directory === undefined) {
      this.#trailing.acknowledged(progress);
      this.advanceCommit();
    }
    if (!this.#trailing.holdsBack(progress)) this.#send(progress);
    if (!this.#trailing.holdsBackCommit(progress)) this.#sendCommitIndex(progress);
  }

  /** A receipt lets appends go on. It counts for no commit. */
  #received(progress: Progress, index: LogIndex): void {
    invariant(index <= this.#state.log.lastIndex, 'a peer received more than there is');
    if (progress.mode === 'snapshot' || index < progress.probeIndex) return;
    this.#setMode(progress, 'replicate');
    progress.received(index);
    if (!this.#trailing.holdsBack(progress)) this.#sendNews(progress);
  }

  #refused(progress: Progress, response: AppendResponse): void {
    const { log } = this.#state;
    if (progress.mode === 'replicate') {
      // Ignore a late refusal of something that the peer has accepted since (openraft#1500).
      if (response.index <= progress.matchIndex) return;
      this.#setMode(progress, 'probe');
      progress.window = 1;
    } else {
      // Only the answer to the current probe counts.
      if (response.index !== progress.nextIndex - 1) return;
      const agreed = log.agreementHint(response.hintIndex, response.hintTerm);
      const next = Math.min(response.index, agreed + 1);
      progress.nextIndex = Math.max(next, progress.matchIndex + 1);
      progress.probeIndex = progress.nextIndex;
      progress.probing = false;
    }
    this.#send(progress);
  }

  /** Sends new entries and the commit index. */
  #sendNews(progress: Progress): void {
    this.#send(progress);
    this.#sendCommitIndex(progress);
  }

  /** Sends the entries that the peer's mode and limits allow. */
  #send(progress: Progress): void {
    const { log, config, now } = this.#state;
    if (progress.loadingFrom !== null) return;
    if (progress.mode === 'probe') {
      if (progress.probing) return;
      // Send entries only to a reachable peer. For an unreachable one, an empty append is enough to
      // find out.
      const silent = now - progress.lastContact >= config.heartbeatIntervalMs * 2;
      if (silent || progress.nextIndex > log.lastIndex) this.#sendEntries(progress, []);
      else this.#sendNext(progress);
      return;
    }
    const { inflightMessagesMax, inflightBytesMax } = config.limits;
    while (
      progress.mode === 'replicate' &&
      progress.nextIndex <= log.lastIndex &&
      progress.inflight < Math.min(inflightMessagesMax, progress.window) &&
      progress.inflightBytes < inflightBytesMax
    ) {
      if (!this.#sendNext(progress)) return;
    }
  }

  /**
   * Sends the next entries from memory, or requests them from storage. Returns whether anything was
   * sent.
   */
  #sendNext(progress: Progress): boolean {
    const { log, config } = this.#state;
    const from = progress.nextIndex;
    const bytesMax = config.limits.appendBytesMax;
    if (from < log.firstIndex) {
      this.#setMode(progress, 'snapshot');
      return false;
    }
    const entries = log.entries(from, log.lastIndex, bytesMax);
    if (entries === null) {
      progress.loadingFrom = from;
      this.#state.emit({
        type: 'loadEntries',
        peer: progress.id,
        from,
        to: log.lastIndex,
        bytesMax,
      });
      return false;
    }
    this.#sendEntries(progress, entries);
    return true;
  }

  #sendEntries(progress: Progress, entries: readonly Entry[]): void {
    if (!this.#sendAppend(progress, entries)) return;
    const last = entries[entries.length - 1];
    if (progress.mode === 'probe') {
      progress.probing = true;
      progress.probeIndex = last?.index ?? progress.nextIndex - 1;
    } else if (last !== undefined) {
      let bytes = 0;
      for (const entry of entries) bytes += entry.data.byteLength;
      progress.sent(last.index, bytes);
      if (last.index === this.#state.log.lastIndex) {
        progress.sentBytes = this.#state.log.appendedBytes;
      }
    }
  }

  #sendAppend(progress: Progress, entries: readonly Entry[]): boolean {
    const { log, term } = this.#state;
    const prevLogIndex = progress.nextIndex - 1;
    const prevLogTerm = log.termAt(prevLogIndex);
    if (prevLogTerm === null) {
      this.#setMode(progress, 'snapshot');
      return false;
    }
    const { commitIndex } = log;
    const syncedIndex = progress.offeredIndex;
    const append: AppendRequest =
      syncedIndex > commitIndex
        ? { type: 'append', term, prevLogIndex, prevLogTerm, entries, commitIndex, syncedIndex }
        : { type: 'append', term, prevLogIndex, prevLogTerm, entries, commitIndex };
    // A peer that has accepted a probe has passed the check.
    const expects = progress.mode === 'probe' ? this.expectationOf(progress.id) : undefined;
    this.#state.send(progress.id, expects ? { expects, ...append } : append, null);
    if (syncedIndex > commitIndex) progress.sentOfferedIndex = syncedIndex;
    progress.sentCommitIndex = commitIndex;
    if (progress.sendsLeft > 0) progress.sendsLeft--;
    return true;
  }

  /**
   * Followers answer their own clients when they apply, so they need the commit index immediately
   * and not with the next heartbeat.
   */
  #sendCommitIndex(progress: Progress): void {
    if (progress.mode !== 'replicate' || progress.loadingFrom !== null) return;
    const { log, now } = this.#state;
    if (progress.lacksCommitNews(log.commitIndex, now)) this.#sendAppend(progress, []);
  }

  #setMode(progress: Progress, mode: PeerMode): void {
    if (progress.mode === mode) return;
    if (mode === 'probe') progress.becomeProbe();
    else if (mode === 'replicate') progress.becomeReplicate();
    else progress.becomeSnapshot();
    this.#state.notify({ type: 'peerMode', peer: progress.id, mode });
    if (mode === 'snapshot') this.#snapshots.begin(progress);
    if (mode !== 'replicate') this.#trailing.lost(progress);
  }
}
