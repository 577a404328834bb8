import { invariant } from '../errors.ts';
import { overdueMs } from './config.ts';
import type { CoreState } from './core-state.ts';
import { knowledgeFor } from './histories/history.ts';
import type {
  Expectation,
  PreVoteRequest,
  PreVoteResponse,
  VoteRequest,
  VoteResponse,
} from './messages.ts';
import type { DirectoryId, LogIndex, MonotonicMs, NodeId, Term, WriteTicket } from './types.ts';

/** The role changes that `RaftCore` performs for the election. */
export interface Transitions {
  becomeFollower(term: Term, leader: NodeId | null): void;
  becomeLeader(): void;
}

/** After a leader's connection has closed, this many campaigns use the short time-out below. */
const fastCampaigns = 6;
const fastTimeoutMinMs = 30;
const fastTimeoutMaxMs = 120;

/**
 * Elections: the time-out, pre-vote (Raft thesis, section 9.6), votes (Raft paper, section 5.2),
 * and refusing votes while there is a leader (section 4.2.3 of the thesis).
 */
export class Election {
  /** Whether the application forbids a campaign with an empty log at present. */
  holdsBootstrap = false;
  readonly #state: CoreState;
  readonly #transitions: Transitions;
  /** The time at which a follower or candidate campaigns. */
  #deadline: MonotonicMs = 0;
  #timeoutMs = 0;
  #leaderHeardAt: MonotonicMs;
  #leaderBusyAt: MonotonicMs = -Infinity;
  readonly #preVotes = new Map<NodeId, DirectoryId | undefined>();
  readonly #votes = new Set<NodeId>();
  /** The term in which `#votes` count. It is null once that term has had a leader. */
  #campaignTerm: Term | null = null;
  /** The write that contains this candidate's vote for itself. */
  #ownVote: WriteTicket | null = null;
  #fastCampaigns = 0;
  /** The latest entry that a peer has committed. Only old copies would elect without it. */
  #knownCommit: { peer: NodeId; index: LogIndex; term: Term } | null = null;

  constructor(state: CoreState, transitions: Transitions) {
    this.#state = state;
    this.#transitions = transitions;
    this.#leaderHeardAt = state.now;
    this.restartTimer();
    if (this.#isSurelyAlone()) this.#deadline = 0;
  }

  /** Whether the leader's heartbeats arrive on time, or this node never campaigns. */
  get isIdle(): boolean {
    const { role, leader, now, config } = this.#state;
    if (role === 'learner') return true;
    return leader !== null && now - this.#leaderHeardAt < overdueMs(config);
  }

  /** Whether this node has a leader only in name. A learner has no time-out that would end that. */
  get isLeaderSilent(): boolean {
    const { role, now, config } = this.#state;
    return role === 'learner' && now - this.#leaderHeardAt >= config.electionTimeoutMinMs;
  }

  /** A peer that has committed entries which this node lacks, or null. */
  get peerAhead(): NodeId | null {
    const { lastIndex, lastTerm } = this.#state.log;
    return this.#lacksKnownCommit(lastIndex, lastTerm) ? (this.#knownCommit?.peer ?? null) : null;
  }

  /** A message has said what its sender knows, and nothing in it contradicts this log. */
  peerKnows(peer: NodeId, expects: Expectation | undefined): void {
    if (expects?.history === undefined) return;
    const { peers, membership } = this.#state;
    // A former member may have committed what a forced restart has given up.
    if (!peers.includes(peer) || expects.origin !== membership.directories?.origin) return;
    const { commitIndex: index, commitTerm: term } = expects.history;
    if (index > (this.#knownCommit?.index ?? 0)) this.#knownCommit = { peer, index, term };
  }

  tick(): void {
    const { role, now, votedFor, writes } = this.#state;
    if (role === 'leader' || role === 'learner' || now < this.#deadline) return;
    if (this.holdsBootstrap && this.#state.log.lastIndex === 0) return;
    // Its vote is not on disk yet. A disk that is slower than the time-out must not make it
    // campaign forever.
    if (role === 'candidate' && this.#ownVote !== null) return;
    // Nor may it compete with a candidate that is still waiting for its vote.
    if (votedFor !== null && writes.termAndVote !== null) this.#deadline = now + this.#timeoutMs;
    else this.#preCampaign();
  }

  /**
   * Draws and starts a new time-out, once per campaign. If it were drawn once per process, two
   * survivors could tie forever (openraft#1838). If it were drawn at every tick, it would not be
   * uniform (etcd#4887).
   */
  restartTimer(): void {
    const { config, random, now, priority } = this.#state;
    const { electionTimeoutMinMs, electionTimeoutMaxMs } = config;
    let min = electionTimeoutMinMs;
    let max = electionTimeoutMaxMs;
    if (this.#fastCampaigns > 0) {
      this.#fastCampaigns--;
      min = Math.min(min, fastTimeoutMinMs);
      max = Math.min(max, fastTimeoutMaxMs);
    } else if (this.#state.role === 'candidate') {
      // Time-outs end at ticks, so within a narrower range two candidates could tie forever.
      max = Math.max(max, min + 2 * config.heartbeatIntervalMs);
    }
    // Never below the minimum, because leader stickiness and leases of other nodes rely on it.
    this.#timeoutMs = min + (random.next() + (1 - priority)) * (max - min);
    this.#deadline = now + this.#timeoutMs;
  }

  /** A message of the current term's leader arrived. */
  leaderHeard(): void {
    this.#campaignTerm = null;
    if (this.#fastCampaigns > 0) {
      this.#fastCampaigns = 0;
      this.restartTimer();
    }
    this.#leaderHeardAt = this.#state.now;
    this.#deadline = this.#state.now + this.#timeoutMs;
  }

  /**
   * The leader is alive and busy. Waiting longer is always safe. The limit counts from its last
   * message, because a signal does not tell whether its sender still leads.
   */
  leaderBusy(peer: NodeId): void {
    const { now, config } = this.#state;
    if (now - this.#leaderHeardAt >= (config.busyTimeoutMs ?? 0)) return;
    this.#leaderBusyAt = now;
    this.#deadline = now + this.#timeoutMs;
    this.#state.notify({ type: 'peerBusy', peer });
  }

  /**
   * The leader closed its connection, most likely because its process died. Election safety does
   * not depend on time, so campaigning early is safe. The pre-vote makes a false alarm harmless,
   * because the others still receive the leader's messages.
   */
  leaderClosed(): void {
    const { config, random, priority } = this.#state;
    this.#state.setLeader(null);
    if (this.#state.role !== 'follower' || config.fastFailoverDelayMaxMs === null) return;
    this.#fastCampaigns = fastCampaigns;
    const delay = (random.next() + (1 - priority)) * config.fastFailoverDelayMaxMs;
    this.#deadline = this.#state.now + delay;
  }

  /**
   * The leader requested this campaign (`timeoutNow`), so there is no pre-vote, and the others skip
   * stickiness. A node with a slow disk declines, because it would have to hand over again.
   */
  campaignForTransfer(): void {
    const { role, mayCampaign, isDiskSlow } = this.#state;
    if (this.#needsAll) return;
    if (role !== 'leader' && mayCampaign && !isDiskSlow) this.#campaign(true);
  }

  handlePreVote(from: NodeId, request: PreVoteRequest): void {
    const state = this.#state;
    const { term } = state;
    const free =
      request.term > term ||
      (request.term === term &&
        state.leader === null &&
        (state.votedFor === null || this.#mayVoteAgain(from, request)));
    const granted =
      free &&
      !this.#hearsLeader() &&
      !this.#goesBefore(from, request) &&
      !state.predatesRebuild(request.lastLogIndex, request.lastLogTerm) &&
      !this.#lacksKnownCommit(request.lastLogIndex, request.lastLogTerm) &&
      state.log.isCoveredBy(request.lastLogIndex, request.lastLogTerm);
    // Answers any candidate: only the candidate judges whether it or this node is a voter
    // (etcd#10998). A pre-vote promises nothing, so only the term in the answer must be durable.
    state.send(
      from,
      { type: 'preVoteResponse', term: granted ? request.term : term, granted },
      state.writes.termAndVote,
    );
  }

  handlePreVoteResponse(from: NodeId, response: PreVoteResponse): void {
    const { role, term } = this.#state;
    if (role !== 'preCandidate' || !response.granted || response.term !== term + 1) return;
    this.#preVotes.set(from, response.directory);
    if (this.#areEnough(this.#preVotes)) this.#campaign(false);
  }

  /**
   * Checked before the general rule that a higher term is adopted, because a sticky node ignores
   * the request altogether.
   */
  handleVote(from: NodeId, request: VoteRequest): void {
    const state = this.#state;
    if (request.term > state.term) {
      if (!request.transfer && this.#hearsLeader()) return;
      this.#transitions.becomeFollower(request.term, null);
    }
    const granted =
      request.term === state.term &&
      state.leader === null &&
      // This also applies in the current term: the promise to the last leader holds even when the
      // leader is no longer known.
      (request.transfer || !this.#hearsLeader()) &&
      !state.predatesRebuild(request.lastLogIndex, request.lastLogTerm) &&
      !this.#lacksKnownCommit(request.lastLogIndex, request.lastLogTerm) &&
      (state.votedFor === null || this.#mayVoteAgain(from, request)) &&
      state.log.isCoveredBy(request.lastLogIndex, request.lastLogTerm);
    if (granted) {
      if (state.votedFor === null) state.setTermAndVote(state.term, from);
      this.restartTimer();
    }
    state.send(from, { type: 'voteResponse', term: state.term, granted }, state.writes.termAndVote);
  }

  /**
   * A vote also counts after the time-out, until the term has a leader. Otherwise a voter whose
   * disk is slower than the time-out could elect nobody.
   */
  handleVoteResponse(from: NodeId, response: VoteResponse): void {
    if (this.#campaignTerm !== this.#state.term || !response.granted) return;
    // Only a directory that was empty before and after the campaign began was empty at that moment.
    if (this.#needsAll && this.#preVotes.get(from) !== response.directory) return;
    this.#countVote(from);
  }

  /**
   * Writes became durable. They may include the candidate's vote for itself, which counts only now.
   */
  persisted(): void {
    const { role, writes, id } = this.#state;
    if (role !== 'candidate' || this.#ownVote === null || !writes.isPersisted(this.#ownVote))
      return;
    this.#ownVote = null;
    this.#countVote(id);
  }

  /**
   * Whether no other node can be leader, so that there is no reason to wait. The leader that made
   * this node the only voter continues to lead until that change is committed. With leases, it may
   * hold one that this node has granted.
   */
  #isSurelyAlone(): boolean {
    const { quorum, id, config, log, membershipIndex } = this.#state;
    if (!quorum.isOnly(id)) return false;
    return config.leaseReads === null || log.commitIndex >= membershipIndex;
  }

  #preCampaign(): void {
    const state = this.#state;
    if (state.quorum.isOnly(state.id)) {
      this.#campaign(false);
      return;
    }
    // A pre-candidate forgets its leader. Otherwise it would refuse the pre-votes of others forever
    // (etcd#8334).
    state.setLeader(null);
    state.setRole('preCandidate');
    this.#preVotes.clear();
    this.#preVotes.set(state.id, state.config.ownDirectory?.id);
    this.restartTimer();
    const { lastIndex: lastLogIndex, lastTerm: lastLogTerm } = state.log;
    const term = state.term + 1;
    state.notify({ type: 'election', term, pre: true });
    // An empty peer that hears of a log waits for it, so a crash must not leave this one empty.
    const isFirstWrite = state.config.ownDirectory !== undefined && state.log.persistedIndex === 0;
    const after = isFirstWrite ? state.writes.everything : null;
    for (const peer of state.quorum.voters) {
      if (peer === state.id) continue;
      const request = { type: 'preVote', term, lastLogIndex, lastLogTerm } as const;
      state.send(peer, { ...request, ...knowledgeFor(state, peer) }, after);
    }
  }

  #campaign(transfer: boolean): void {
    const state = this.#state;
    invariant(state.mayCampaign, 'only voters campaign');
    state.setLeader(null);
    this.#ownVote = state.setTermAndVote(state.term + 1, state.id);
    state.setRole('candidate');
    this.#campaignTerm = state.term;
    this.#votes.clear();
    this.restartTimer();
    const { lastIndex: lastLogIndex, lastTerm: lastLogTerm } = state.log;
    const { term } = state;
    state.notify({ type: 'election', term, pre: false });
    for (const peer of state.quorum.voters) {
      if (peer === state.id) continue;
      const request = { type: 'vote', term, lastLogIndex, lastLogTerm, transfer } as const;
      state.send(peer, { ...request, ...knowledgeFor(state, peer) }, this.#ownVote);
    }
  }

  /** Only an empty node votes for an empty log, so the votes of all show that none has data. */
  get #needsAll(): boolean {
    const { log, config } = this.#state;
    return log.lastIndex === 0 && config.ownDirectory !== undefined;
  }

  /** A candidate without a log may have lost it since this node has voted for it. */
  #mayVoteAgain(from: NodeId, { lastLogIndex }: PreVoteRequest | VoteRequest): boolean {
    const { votedFor, config } = this.#state;
    return votedFor === from && (lastLogIndex > 0 || config.ownDirectory === undefined);
  }

  #lacksKnownCommit(lastIndex: LogIndex, lastTerm: Term): boolean {
    if (this.#knownCommit === null) return false;
    const { index, term } = this.#knownCommit;
    return lastTerm < term || (lastTerm === term && lastIndex < index);
  }

  #areEnough(votes: { has(voter: NodeId): boolean }): boolean {
    const { quorum, mayCampaign } = this.#state;
    if (this.peerAhead !== null) return false;
    if (!mayCampaign || (this.#needsAll && !quorum.voters.every((id) => votes.has(id))))
      return false;
    return quorum.reached((id) => votes.has(id));
  }

  #countVote(voter: NodeId): void {
    this.#votes.add(voter);
    if (!this.#areEnough(this.#votes)) return;
    this.#campaignTerm = null;
    this.#state.setRole('candidate');
    this.#transitions.becomeLeader();
  }

  /**
   * When a leader's process dies, all survivors notice it at once and pre-campaign at nearly the
   * same time. If each granted the others' pre-votes, their real votes would be split. Among
   * equals, the lower id wins.
   */
  #goesBefore(rival: NodeId, request: PreVoteRequest): boolean {
    const { role, term, log, id } = this.#state;
    return (
      this.#fastCampaigns > 0 &&
      role === 'preCandidate' &&
      request.term === term + 1 &&
      request.lastLogIndex === log.lastIndex &&
      request.lastLogTerm === log.lastTerm &&
      id < rival
    );
  }

  /**
   * Whether there is, or recently was, an active leader, so that no other node needs a vote. With
   * leases this is a promise: it outlives the connection, the knowledge of the leader and the term.
   * A node that has just started may have given it in its last incarnation.
   */
  #hearsLeader(): boolean {
    const { role, leader, now, config } = this.#state;
    if (role === 'leader') return true;
    if (leader !== null && now - this.#leaderBusyAt < config.electionTimeoutMinMs) return true;
    if (leader === null && config.leaseReads === null) return false;
    return now - this.#leaderHeardAt < config.electionTimeoutMinMs;
  }
}
