import { hook, onSharedTimer } from '@kiwi/kernel';
import { isUnreadable } from '@kiwi/keyspace';
import type { Membership, NodeId } from '@kiwi/raft-core';
import { areaCount, encodeSample, startOf } from '@kiwi/state-machine';
import type { DigestStep } from '@kiwi/state-machine';
import type { Host } from '../cluster/host.ts';
import { peerMessage } from '../messages/catalog.ts';
import { Differences } from './differences.ts';
import type { Difference } from './differences.ts';
import type { DigestAnswer, DigestQuestion } from '../messages/digest-messages.ts';

/** A member that lags longer than this takes no part in a step. */
const patienceMs = 10_000;
/** The most questions that wait for their index, and the most that wait for answers. */
const waitingMax = 64;

export interface StateComparisonHost extends Host<
  'clock' | 'stateMachine' | 'consensus' | 'peers' | 'logger'
> {
  readonly run: { readonly node: number; readonly incarnation: number };
  readonly digestFrom: (from: DigestQuestion['from']) => DigestStep;
  readonly abstains: () => boolean;
  readonly digestIntervalMs?: number;
  readonly isLoading?: () => boolean;
}

interface Waiting {
  readonly question: DigestQuestion;
  readonly sinceMs: number;
}

interface Ballot extends Waiting {
  readonly answers: Map<NodeId, Pick<DigestAnswer, 'step' | 'history'>>;
}

/**
 * Members with two histories differ without any fault. Neither may outvote the other, which would
 * then give up the only copy of its writes.
 */
function comparableSteps(answers: Ballot['answers'], self: NodeId): Map<NodeId, DigestStep> {
  const given = [...answers].filter(([, { step }]) => step !== null);
  const [, reference] = given.find(([member]) => member === self) ?? given[0] ?? [];
  const same = given.filter(([, { history }]) => history === reference?.history);
  return new Map(same.map(([member, { step }]) => [member, step as DigestStep]));
}

/**
 * Compares the state of the members, a piece at a time, round and round.
 *
 * The leader names the piece and the last index of its log. The question travels ahead of all later
 * entries, so each member can digest the piece when it has applied exactly that index. Nothing is
 * written to the log. Each member sends its digests to all others and judges for itself, so what
 * was found outlives any one of them.
 */
export class StateComparison {
  /** The steps in which this node's digests were compared with another member's. */
  comparisons = 0;
  /** How often such a step was the last of a round. */
  rounds = 0;
  /** A step has left this node outvoted. */
  readonly onOutvoted = hook();
  readonly #host: StateComparisonHost;
  readonly #intervalMs: number;
  readonly #differences: Differences;
  /** The questions whose index this node has not applied yet, by index. */
  #questions: Waiting[] = [];
  /** The questions that lack answers, by id, the oldest first. */
  readonly #ballots = new Map<string, Ballot>();
  /** Followers keep it too, so that a new leader continues the round. */
  #cursor = startOf(0);
  /** The backup goes round by itself, because a single node compares nothing. */
  #sampleCursor = startOf(0);
  #sampledMs = -Infinity;
  #asked = 0;
  /**
   * The leader rests for as long as its last step took. Steps that outlast the interval would
   * otherwise leave clients and snapshots one turn of the event loop between them.
   */
  #restsUntilMs = 0;

  constructor(host: StateComparisonHost) {
    this.#host = host;
    this.#intervalMs = host.digestIntervalMs ?? 0;
    this.#differences = new Differences(host.logger);
    host.stateMachine.onPassing((index) => this.#answerUpTo(index));
  }

  get differences(): readonly Difference[] {
    return this.#differences.all;
  }

  /** A new member would copy the leader's data, and so decide a tie for it without any evidence. */
  get objectionToNewMembers(): string | null {
    if (this.differences.every(({ isOutvoted }) => isOutvoted)) return null;
    return 'the data of the members differ, and no quorum agrees; remove the wrong one first';
  }

  isOutvoted(id: NodeId): boolean {
    return this.differences.some(({ member, isOutvoted }) => isOutvoted && member === id);
  }

  /** The timer ends with the coordinator's clock. */
  start(): void {
    if (this.#intervalMs === 0) return;
    onSharedTimer(this.#host.clock, this.#intervalMs, () => this.#ask());
  }

  /** Call it ten times a second. */
  refresh(): void {
    if (this.#questions.length + this.#ballots.size + this.differences.length === 0) return;
    this.#answerApplied();
    const oldMs = this.#host.clock.now() - patienceMs;
    if (this.#questions.length > 0) {
      this.#await(this.#questions.filter(({ sinceMs }) => sinceMs > oldMs));
    }
    for (const ballot of this.#ballots.values()) if (ballot.sinceMs <= oldMs) this.#close(ballot);
    if (this.differences.length > 0) this.#differences.keepOnly(this.#membership);
  }

  /** Digests the next piece of the present state for the backup, at most once per interval. */
  sample(): string | null {
    const { clock, stateMachine } = this.#host;
    const nowMs = clock.now();
    if (this.#intervalMs === 0 || nowMs - this.#sampledMs < this.#intervalMs) return null;
    const from = this.#sampleCursor;
    const step = this.#digest({ index: stateMachine.appliedIndex, from });
    this.#sampledMs = Math.max(nowMs, this.#restsUntilMs);
    this.#sampleCursor = step !== null && step.next.area < areaCount ? step.next : startOf(0);
    return step && encodeSample(from, step);
  }

  questioned(question: DigestQuestion): void {
    if (this.#intervalMs !== 0) this.#accept(question);
  }

  answered(member: NodeId, answer: DigestAnswer): void {
    if (this.#intervalMs !== 0) this.#count(member, answer);
  }

  #ask(): void {
    const { clock, consensus, run } = this.#host;
    if (!consensus.isLeader || consensus.isAlone) return;
    this.#answerApplied();
    // The next piece begins where this node's last one ends.
    if (this.#questions.length > 0 || clock.now() < this.#restsUntilMs) return;
    const id = `${run.node}.${run.incarnation}.${++this.#asked}`;
    const question = { id, index: consensus.raft.status.lastIndex, from: this.#cursor };
    this.#broadcast(...peerMessage.digestQuestion.of(question));
    this.#accept(question);
  }

  #accept(question: DigestQuestion): void {
    if (this.#questions.length >= waitingMax) return;
    const questions = [...this.#questions, { question, sinceMs: this.#host.clock.now() }];
    this.#await(questions.sort((a, b) => a.question.index - b.question.index));
    this.#answerApplied();
  }

  #await(questions: Waiting[]): void {
    this.#questions = questions;
    this.#host.stateMachine.awaitedIndex = questions[0]?.question.index ?? Infinity;
  }

  /** Without further entries, the state machine does not tell that it has reached an index. */
  #answerApplied(): void {
    if (this.#questions.length === 0) return;
    this.#answerUpTo(this.#host.consensus.raft.status.appliedIndex);
  }

  /** All entries up to `index` are applied. */
  #answerUpTo(index: number): void {
    const due = this.#questions.filter(({ question }) => question.index <= index);
    this.#await(this.#questions.slice(due.length));
    for (const { question } of due) {
      const step = this.#digest(question);
      if (step !== null) this.#cursor = step.next.area < areaCount ? step.next : startOf(0);
      const last = this.#host.stateMachine.lineage.terms.at(-1);
      const answer = { ...question, step, history: last && `${last.id}.${last.lastIndex}` };
      this.#broadcast(...peerMessage.digestAnswer.of(answer));
      this.#count(this.#host.consensus.node, answer);
    }
  }

  #digest({ index, from }: Omit<DigestQuestion, 'id'>): DigestStep | null {
    const { clock, stateMachine, digestFrom, logger, isLoading } = this.#host;
    const { appliedIndex, isPaused } = stateMachine;
    if (appliedIndex > index || isPaused || isLoading?.() === true || this.#host.abstains())
      return null;
    const startedMs = clock.now();
    try {
      return digestFrom(from);
    } catch (error) {
      // This may run inside apply on all members. A check must not be what stops a cluster.
      if (isUnreadable(error)) logger.warn('digest_skipped', { error });
      else logger.error('digest_failed', { error });
      this.#cursor = startOf((from.area + 1) % areaCount);
      return null;
    } finally {
      const endedMs = clock.now();
      // A pause of the process within a step must not stop the comparison for as long again.
      this.#restsUntilMs = endedMs + Math.min(endedMs - startedMs, patienceMs);
    }
  }

  #count(member: NodeId, { step, history, ...question }: DigestAnswer): void {
    const members = this.#members;
    if (!members.includes(member)) return;
    const sinceMs = this.#host.clock.now();
    const ballot = this.#ballots.getOrInsert(question.id, {
      question,
      sinceMs,
      answers: new Map(),
    });
    ballot.answers.set(member, { step, history });
    const isComplete = members.every((id) => ballot.answers.has(id));
    // Members answer in order, so the ballots before a complete one get no more answers.
    for (const oldest of this.#ballots.values()) {
      if (!isComplete && this.#ballots.size <= waitingMax) break;
      this.#close(oldest);
      if (oldest === ballot) break;
    }
  }

  #close({ question, answers }: Ballot): void {
    this.#ballots.delete(question.id);
    const steps = comparableSteps(answers, this.#host.consensus.node);
    if (steps.size < 2) return;
    this.#differences.judge(question, steps, this.#membership);
    if (this.isOutvoted(this.#host.consensus.node)) this.onOutvoted.emit();
    const own = steps.get(this.#host.consensus.node);
    if (own !== undefined) this.comparisons++;
    if (own?.next.area === areaCount) this.rounds++;
  }

  #broadcast(kind: number, payload: Uint8Array): void {
    const { consensus, peers } = this.#host;
    for (const id of this.#members) if (id !== consensus.node) peers.send(id, kind, payload);
  }

  get #members(): readonly NodeId[] {
    return this.#membership.members.map(({ id }) => id);
  }

  get #membership(): Membership {
    return this.#host.consensus.raft.membership;
  }
}
