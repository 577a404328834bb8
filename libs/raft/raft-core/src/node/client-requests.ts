import type { RaftLimits } from '../core/config.ts';
import type { RaftEffect, RaftEvent, RaftResponse } from '../core/events.ts';
import type { Entry, LogIndex, RequestId, SnapshotMeta } from '../core/types.ts';
import type { RaftError } from '../errors.ts';
import { GatheredProposals, Proposal } from './gathered-proposals.ts';
import { ProposalWaiters } from './proposal-waiters.ts';
import { errorOf, refusal, Requests } from './requests.ts';
import type { Outcome, ReadPoint } from './requests.ts';

/**
 * The request id of all proposals. Their answers are taken directly from the effects of the step.
 */
const proposeId = 0;

const noAnswer = 'the node did not answer';

/** What client requests need from their run. */
export interface RequestHost {
  /** Sends the core an event. Answers arrive in `ClientRequests.answer`. */
  step(event: RaftEvent): readonly RaftEffect[];
  now(): number;
  appliedIndex(): LogIndex;
  readStamp(): number;
  /** Whether this node leads and currently holds a lease. */
  holdsLease(): boolean;
}

/** Pending requests of a node's callers: proposals, read indexes, and others. */
export class ClientRequests {
  readonly #host: RequestHost;
  readonly #requests = new Requests(proposeId);
  readonly #proposals = new ProposalWaiters();
  readonly #reads = new ReadWaiters();

  readonly #gathered: GatheredProposals;
  #abandoned: RaftError | null = null;

  constructor(host: RequestHost, limits: RaftLimits) {
    this.#host = host;
    this.#gathered = new GatheredProposals(limits, (group) => this.#proposeGroup(group));
  }

  /** See `RaftNode.propose`. */
  propose(data: Uint8Array, signal: AbortSignal | undefined): Promise<Outcome> {
    return new Promise((resolve) => {
      this.#gathered.add(new Proposal(data, signal, resolve));
    });
  }

  /** See `RaftNode.offer`. */
  offer(data: readonly Uint8Array[]): 'accepted' | 'notLeader' | 'overloaded' {
    this.#gathered.flush();
    const type = this.#stepPropose(data)?.type;
    return type === 'accepted' || type === 'overloaded' ? type : 'notLeader';
  }

  /** See `RaftNode.readIndex`. */
  readIndex(): Promise<ReadPoint> {
    const host = this.#host;
    this.#gathered.flush();
    return new Promise((resolve, reject) => {
      const answer = (response: RaftResponse) => {
        if (response.type !== 'readReady') {
          reject(errorOf(response));
          return;
        }
        const { index } = response;
        const stamp = response.stamp ?? host.readStamp();
        // The process may have been stalled since the lease was checked, and the stamp may be from
        // the time of a later leader.
        if (response.leased === true && !host.holdsLease()) {
          host.step({ type: 'readIndex', id: this.#requests.add({ answer, abandon: reject }) });
          return;
        }
        const ready = () => resolve({ index, stamp });
        if (host.appliedIndex() >= index) ready();
        else this.#reads.add(index, { ready, fail: reject });
      };
      const id = this.#requests.add({ answer, abandon: reject });
      host.step({ type: 'readIndex', id, now: host.now() });
    });
  }

  /** Sends a request that is answered with `done`. */
  do(event: (id: RequestId) => RaftEvent): Promise<void> {
    this.#gathered.flush();
    return new Promise((resolve, reject) => {
      const answer = (response: RaftResponse) =>
        response.type === 'done' ? resolve() : reject(errorOf(response));
      this.#host.step(event(this.#requests.add({ answer, abandon: reject })));
    });
  }

  /** The core's answer to a request. */
  answer(id: RequestId, response: RaftResponse): void {
    this.#requests.answer(id, response);
  }

  /** `results` belong to the commands among `entries`, in order. */
  applied(entries: readonly Entry[], results: readonly unknown[] | undefined): void {
    this.#proposals.applied(entries, results);
    const last = entries[entries.length - 1];
    if (last !== undefined) this.#reads.applied(last.index);
  }

  /** A peer's snapshot has replaced the state. */
  installed({ index, term }: SnapshotMeta): void {
    this.#proposals.skipped(index, term);
    this.#reads.applied(index);
  }

  /** Fails all pending requests, because the run ends. */
  abandonAll(error: RaftError): void {
    this.#abandoned = error;
    settleAll(this.#gathered.takeAll(), { type: 'rejected', reason: error.message });
    this.#requests.abandonAll(error);
    this.#proposals.settleAll({ type: 'indeterminate', reason: error.message });
    this.#reads.failAll(error);
  }

  #proposeGroup(group: readonly Proposal[]): void {
    const response = this.#stepPropose(group.map(({ data }) => data));
    if (response === null || this.#abandoned !== null) {
      // The node failed in this step, and accepted entries may already have been sent.
      settleAll(group, { type: 'indeterminate', reason: this.#abandoned?.message ?? noAnswer });
    } else {
      this.#answerGroup(group, response);
    }
  }

  /** The core answers proposals within the step. Null when it could not. */
  #stepPropose(data: readonly Uint8Array[]): RaftResponse | null {
    const effects = this.#host.step({ type: 'propose', id: proposeId, data });
    for (const effect of effects) {
      if (effect.type === 'respond' && effect.id === proposeId) return effect.result;
    }
    return null;
  }

  #answerGroup(group: readonly Proposal[], response: RaftResponse): void {
    if (response.type === 'accepted') {
      this.#proposals.add(response.firstIndex, response.term, group);
    } else if (response.type === 'overloaded' && group.length > 1) {
      // There may be room for some of them individually.
      for (const proposal of group) this.#proposeGroup([proposal]);
    } else {
      settleAll(group, refusal(response));
    }
  }
}

function settleAll(proposals: readonly Proposal[], outcome: Outcome): void {
  for (const proposal of proposals) proposal.settle(outcome);
}

interface ReadWaiter {
  /** Called when the read index is applied. */
  readonly ready: () => void;
  readonly fail: (error: Error) => void;
}

interface Waiting {
  readonly index: LogIndex;
  readonly waiter: ReadWaiter;
}

/** Reads that have their read index and wait until the state machine has reached it. */
class ReadWaiters {
  /** The waiters are in ascending order of index. */
  #waiting: Waiting[] = [];

  add(index: LogIndex, waiter: ReadWaiter): void {
    // The newest read index nearly always has the highest index.
    let at = this.#waiting.length;
    while (at > 0 && (this.#waiting[at - 1]?.index ?? 0) > index) at--;
    this.#waiting.splice(at, 0, { index, waiter });
  }

  applied(appliedIndex: LogIndex): void {
    if (this.#waiting.length === 0) return;
    let ready = 0;
    while ((this.#waiting[ready]?.index ?? Infinity) <= appliedIndex) ready++;
    for (const { waiter } of this.#waiting.splice(0, ready)) waiter.ready();
  }

  failAll(error: Error): void {
    const all = this.#waiting;
    this.#waiting = [];
    for (const { waiter } of all) waiter.fail(error);
  }
}
