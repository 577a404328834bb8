import type { Mutant } from './mutant.ts';

const lease = 'leader-lease.ts';
const election = 'election.ts';

/**
 * Bugs that let a leader answer reads by an expired lease, or let others elect a new leader too
 * soon. Mutants with a spec need a coincidence that few seeds produce.
 */
export const leaseMutants: readonly Mutant[] = [
  {
    name: 'lease-from-the-answer',
    origin: 'pitfall 24: openraft, data/leader-lease.md',
    file: lease,
    find: 'progress.leasedFrom = Math.max(progress.leasedFrom, record.sentAt);',
    replace: 'progress.leasedFrom = this.#state.clockAtTick;',
  },
  {
    name: 'lease-from-any-answer',
    origin: 'pitfall 24: openraft, data/leader-lease.md',
    file: lease,
    find: 'if (record === undefined || record.firstRound > round) continue;',
    replace: 'if (!record) continue;',
  },
  {
    name: 'lease-without-regard-to-drift',
    origin: 'pitfall 24; Raft thesis, section 6.4.1',
    file: lease,
    find: '((electionTimeoutMinMs - heartbeatIntervalMs) * (1 - drift)) / (1 + drift)',
    replace: 'electionTimeoutMinMs - heartbeatIntervalMs + 0 * drift',
  },
  {
    name: 'lease-without-regard-to-ticks',
    origin: 'Kiwi: a voter knows the time of a heartbeat only from its last tick',
    file: lease,
    find: '((electionTimeoutMinMs - heartbeatIntervalMs) *',
    replace: '(electionTimeoutMinMs *',
    spec: 'core/leader-lease.spec.ts',
  },
  {
    name: 'lease-as-long-as-the-longest-time-out',
    origin: 'pitfall 24',
    file: lease,
    find: '((electionTimeoutMinMs - heartbeatIntervalMs) *',
    replace: '((state.config.electionTimeoutMaxMs - heartbeatIntervalMs) *',
  },
  {
    name: 'lease-kept-at-a-transfer',
    origin: 'pitfall 24: openraft; Raft thesis, section 6.4.1',
    file: lease,
    find: 'this.#voidTerm = this.#state.term;',
    replace: '',
  },
  {
    name: 'lease-looked-up-on-a-clock-that-stalls',
    origin: 'pitfall 24: event-loop stall',
    file: lease,
    find: 'const since = now - this.#lengthMs;',
    replace: 'const since = this.#state.now - this.#lengthMs;',
  },
  {
    name: 'lease-looked-up-at-the-last-tick',
    origin: 'pitfalls 7 and 24: verify, pause, then read',
    file: lease,
    find: 'const since = now - this.#lengthMs;',
    replace: 'const since = this.#state.clockAtTick - this.#lengthMs;',
  },
  {
    name: 'lease-of-one-voter',
    origin: 'pitfall 24',
    file: lease,
    find: 'voter === id || (this.#replication',
    replace:
      '[...this.#replication.peers()].some((p) => p.leasedFrom > since) || voter === id || (this.#replication',
  },
  {
    name: 'lease-of-voters-who-are-none-any-more',
    origin: 'Kiwi: the quorum of the beginning of the term counts on',
    file: lease,
    find: 'const { id, role, term, quorum } = this.#state;',
    replace:
      'const { id, role, term } = this.#state;\n    const kept = this as unknown as { term?: number; quorum: typeof this.#state.quorum };\n' +
      '    if (kept.term !== term) Object.assign(kept, { term, quorum: this.#state.quorum });\n    const { quorum } = kept;',
  },
  {
    name: 'promise-forgotten-with-the-leader',
    origin: 'Kiwi: a promise outlives the leader’s name',
    file: election,
    find: 'if (leader === null && config.leaseReads === null) return false;',
    replace: 'if (leader === null) return false;',
    // The simulation also finds it, in one of several hundred seeds.
    spec: 'core/leader-lease.spec.ts',
  },
  {
    name: 'promise-forgotten-in-a-restart',
    origin: 'Kiwi: a node that has just started may have promised before',
    file: election,
    find: 'this.#leaderHeardAt = state.now;',
    replace: 'this.#leaderHeardAt = -Infinity;',
    // The simulation also finds it, in one of several hundred seeds.
    spec: 'core/leader-lease.spec.ts',
  },
  {
    name: 'only-voter-campaigns-at-once',
    origin: 'Kiwi, found by seeds 300491 and 301623: the leader that leaves it alone still leads',
    file: election,
    find: 'return config.leaseReads === null || log.commitIndex >= membershipIndex;',
    replace: 'return log.commitIndex >= 0 || config.leaseReads === null || membershipIndex > 0;',
    spec: 'core/leader-lease.spec.ts',
  },
  {
    name: 'promise-not-kept-in-the-own-term',
    origin: 'Kiwi: a promise holds in the term that a voter is in already',
    file: election,
    find: '(request.transfer || !this.#hearsLeader()) &&',
    replace: '',
    spec: 'core/leader-lease.spec.ts',
  },
  {
    name: 'promise-broken-when-the-leader-closes',
    origin: 'Kiwi: a closed connection says nothing of a lease',
    file: election,
    find: "if (this.#state.role !== 'follower' || config.fastFailoverDelayMaxMs === null) return;",
    replace: "if (this.#state.role !== 'follower') return;",
  },
  {
    name: 'promise-shortened-by-a-stall',
    origin: 'pitfall 24: event-loop stall',
    file: 'raft-core.ts',
    find: 'state.now += Math.min(now - this.#lastTick, state.config.heartbeatIntervalMs);',
    replace: 'state.now += now - this.#lastTick;',
    spec: 'core/leader-lease.spec.ts',
  },
];
