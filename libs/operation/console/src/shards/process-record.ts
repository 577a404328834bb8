import type { NodeState } from '../browser/console-data.ts';
import { MemberRecord } from '../stream/member-record.ts';
import type { ReportQuestion } from '../stream/node-report.ts';
import { isProcessReport } from './shard-processes.ts';
import type { GroupView } from './shard-processes.ts';

/** The last answer of a process. `earlier`: it lives, but tells nothing that this page can read. */
export type Answer = { readonly state: NodeState; readonly group: GroupView } | 'earlier' | null;

/** What this process has heard from another one. It has one question in flight at most. */
export class ProcessRecord {
  readonly heard = new MemberRecord();
  /** Whether its first question has an answer or has failed. */
  isSettled = false;
  readonly #wallClock: () => number;
  #group: GroupView | 'earlier' | null = null;
  #isAsking = false;

  constructor(wallClock: () => number) {
    this.#wallClock = wallClock;
  }

  get answer(): Answer {
    const group = this.#group;
    if (group === null || group === 'earlier') return group;
    const state = this.heard.stateAt(this.#wallClock());
    return state === null ? null : { state, group };
  }

  async ask(call: (question: ReportQuestion) => Promise<unknown>): Promise<void> {
    if (this.#isAsking) return;
    this.#isAsking = true;
    try {
      const report = await call(this.heard.question);
      if (isProcessReport(report)) this.heard.heard(report, this.#wallClock());
      this.#group = isProcessReport(report) ? report.group : 'earlier';
    } catch {
      // The transport logs why a process does not answer.
      this.#group = null;
    }
    this.#isAsking = false;
    this.isSettled = true;
  }
}
