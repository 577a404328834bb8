import type { ClusterEvent, LoadPoint } from '../browser/console-data.ts';
import { History } from './history.ts';
import type { NodeReport, ReportQuestion } from './node-report.ts';
import { isReport } from './node-report.ts';
import { eventsMax, pointsMax } from './own-record.ts';

/** Without a report for so long, the state of a node is unknown. */
const silenceMsMax = 3_500;

/** What this node has heard from a member, with times by its own clock. */
export class MemberRecord {
  readonly points = new History<LoadPoint>(pointsMax);
  readonly events = new History<ClusterEvent>(eventsMax);
  #question: ReportQuestion = { pointsAfterMs: 0, eventsAfterMs: 0 };
  /** Whether its first question has an answer or has failed. */
  isSettled = false;
  #report: NodeReport | null = null;
  #isAsking = false;
  #heardMs = 0;
  /** How far the clock here is ahead. Kept, so that the times of a node stay in order. */
  #aheadMs: number | null = null;

  /** Asks for what is new, unless a question is still in flight. */
  async ask(
    call: (question: ReportQuestion) => Promise<unknown>,
    now: () => number,
  ): Promise<void> {
    if (this.#isAsking) return;
    this.#isAsking = true;
    // The transport logs why a process does not answer.
    const report = await call(this.#question).catch(() => null);
    this.#report = isReport(report) ? report : null;
    if (this.#report !== null) this.#heard(this.#report, now());
    this.#isAsking = false;
    this.isSettled = true;
  }

  reportAt(nowMs: number): NodeReport | null {
    return nowMs - this.#heardMs < silenceMsMax ? this.#report : null;
  }

  /** What is newer than the times that `seen` has under this key. It updates them. */
  newsFor(seen: Map<string, number>, key: string): Pick<NodeReport, 'points' | 'events'> {
    const points = this.points.after(seen.get(`points ${key}`) ?? 0);
    const events = this.events.after(seen.get(`events ${key}`) ?? 0);
    seen.set(`points ${key}`, this.points.newestMs);
    seen.set(`events ${key}`, this.events.newestMs);
    return { points, events };
  }

  #heard(report: NodeReport, nowMs: number): void {
    const { points, events } = report;
    const aheadMs = nowMs - report.nowMs;
    const hasChanged = this.#aheadMs === null || Math.abs(aheadMs - this.#aheadMs) > 1_000;
    if (hasChanged) this.#aheadMs = aheadMs;
    const here = <Item extends { readonly atMs: number }>(item: Item): Item => ({
      ...item,
      atMs: item.atMs + (this.#aheadMs ?? 0),
    });
    this.#heardMs = nowMs;
    this.points.add(points.slice(-pointsMax).map(here));
    this.events.add(events.slice(-eventsMax).map(here));
    this.#question = {
      pointsAfterMs: newest(points, this.#question.pointsAfterMs, report.nowMs),
      eventsAfterMs: newest(events, this.#question.eventsAfterMs, report.nowMs),
    };
  }
}

/** A clock that was set back starts again from its present. */
function newest(items: readonly { atMs: number }[], beforeMs: number, nowMs: number): number {
  return Math.min(items.at(-1)?.atMs ?? beforeMs, nowMs);
}
