import type { Clock, Member } from '@kiwi/raft-core';
import type { CompareNote, Note, Verdict } from '../state/notes.ts';
import type { ReplicatedState } from '../state/replicated-state.ts';
import type { Digests, Reports } from './report.ts';
import { groupsOf, judge } from './verdict.ts';
import type { Finding } from './verdict.ts';

const pauseMs = 1000;
/** Without commands, only a change from outside `apply` can make members differ. */
const idlePauseMs = 60_000;
/** A pause is at least so many times as long as the digests before it took. */
const pausePerCost = 50;
/** How long a comparison waits at least for a member that runs but lags. */
const patienceMs = 30_000;

interface ComparerOptions {
  /** Unique among all leaders and terms. */
  readonly name: string;
  readonly clock: Clock;
  readonly state: Pick<ReplicatedState, 'verdict' | 'changedIndex'>;
  /** Returns whether the log has taken the note. */
  readonly log: (note: Note) => boolean;
}

type Answers = readonly (readonly [nodeId: string, digests: Digests])[];

/**
 * Runs the comparisons of one leader's term. Quick digests can only show that states are equal. If
 * they differ, thorough ones decide.
 */
export class Comparer {
  /** How long the last digests took on the fastest member. Others may have been paused. */
  costMs = 0;
  readonly #options: ComparerOptions;
  #note: CompareNote | null = null;
  #rounds = 0;
  #isOpen = false;
  /** The index of the note, once this member has applied it. */
  #index: number | null = null;
  #answeredMs: number | null = null;
  #endedMs = -Infinity;
  #isThorough = false;
  /** A difference in results that waits for the thorough comparison of the states. */
  #results: Finding | null = null;

  constructor(options: ComparerOptions) {
    this.#options = options;
  }

  applied({ round }: CompareNote, index: number): void {
    if (round === this.#note?.round) this.#index = index;
  }

  /** @param reports those of the members that run, with this one's */
  step(reports: Reports, members: readonly Member[]): void {
    if (this.#isOpen) this.#collect(reports, members);
    if (this.#isOpen || !this.#isDue(reports)) return;
    const { name, log } = this.#options;
    const sessions = Array.from(reports.values(), ({ session }) => session);
    const round = `${name}/${++this.#rounds}`;
    this.#note = { type: 'compare', round, sessions, isThorough: this.#isThorough };
    this.#index = this.#answeredMs = null;
    this.#endedMs = -Infinity;
    this.#isOpen = log(this.#note);
  }

  #isDue(reports: Reports): boolean {
    const { state, clock } = this.#options;
    if (reports.size < 2 && state.verdict === null) return false;
    const sessions = this.#note?.sessions ?? [];
    // A member that has just started may run other code.
    if (reports.values().some(({ session }) => !sessions.includes(session))) return true;
    const hasNews = state.changedIndex > (this.#index ?? 0) || reports.size < sessions.length;
    const waitMs = Math.max(hasNews ? pauseMs : idlePauseMs, pausePerCost * this.costMs);
    return clock.now() - this.#endedMs >= waitMs;
  }

  #collect(reports: Reports, members: readonly Member[]): void {
    const note = this.#note;
    const index = this.#index;
    const nowMs = this.#options.clock.now();
    if (note === null || index === null) return;
    const asked = [...reports].filter(([, { session }]) => note.sessions.includes(session));
    const answers = asked.flatMap(([id, { round, digests }]) =>
      round === note.round && digests !== null ? [[id, digests] as const] : [],
    );
    if (answers.length === 0) return;
    this.#answeredMs ??= nowMs;
    this.costMs = Math.min(...answers.map(([, { costMs }]) => costMs));
    const isAwaited = asked.some(([, { round, digests, appliedIndex }]) =>
      round === note.round ? digests === null : appliedIndex < index,
    );
    if (isAwaited && nowMs - this.#answeredMs < patienceMs + 10 * this.costMs) return;
    this.#isOpen = false;
    const finding = this.#findingOf(answers, index);
    if (finding === null) return;
    const { state, log } = this.#options;
    const verdict = judge(finding, members, state.verdict);
    if (gistOf(verdict) !== gistOf(state.verdict) && !log({ type: 'verdict', verdict })) return;
    this.#results = null;
    this.#endedMs = nowMs;
    // A member that a snapshot has carried past the note is asked again, also in an idle cluster.
    if (answers.length < note.sessions.length) this.#index = -1;
  }

  /** Returns null if a thorough comparison must follow. */
  #findingOf(answers: Answers, index: number): Finding | null {
    const by = (digestOf: (digests: Digests) => number | null | undefined) =>
      groupsOf(answers.map(([id, digests]) => [id, digestOf(digests) ?? null]));
    const results = by((it) => it.results);
    if (results.length > 1) this.#results ??= { index, subject: 'results', groups: results };
    let groups = by(({ state }) => state?.quick);
    this.#isThorough = groups.length > 1;
    if (this.#isThorough) {
      if (!this.#note?.isThorough) return null;
      // Equal bytes are equal states, whatever a codec adds while it decodes them.
      const thorough = new Map(answers.map(([, { state }]) => [state?.quick, state?.thorough]));
      groups = by(({ state }) => thorough.get(state?.quick));
    }
    return (groups.length > 1 ? null : this.#results) ?? { index, subject: 'state', groups };
  }
}

/** A difference that lasts keeps the index at which it was found. */
function gistOf(verdict: Verdict | null): string {
  return JSON.stringify([verdict?.subject, verdict?.groups, verdict?.outvoted]);
}
