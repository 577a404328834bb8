import { examineMember } from '@kiwi/admin-api/health';
import type { ProcessReport } from '@kiwi/admin-api/health';
import type { ClusterEvent, LoadPoint, NodeState } from '../browser/console-data.ts';
import { History } from './history.ts';
import { LoadMeter } from './load-meter.ts';
import type { LoadCounters } from './load-meter.ts';
import type { NodeReport, ReportQuestion } from './node-report.ts';

/** Five minutes of load, and the latest events. */
export const pointsMax = 300;
export const eventsMax = 100;

/** The events that concern the cluster. The others name clients and users. */
const clusterEvents: ReadonlySet<string> = new Set([
  'checkpoint_installed',
  'disk_failed',
  'disk_recovered',
  'leader_changed',
  'member_health_changed',
  'member_joined',
  'member_left',
  'node_started',
  'recovery_finished',
  'recovery_started',
  'resharding_finished',
  'resharding_started',
  'resharding_stopped',
]);

export interface ObservedNode {
  readonly nodeId: number;
  counters(): LoadCounters;
  state(): Omit<NodeState, 'findings'>;
  report(): ProcessReport;
}

/** What this node remembers about itself, whether anybody looks at it or not. */
export class OwnRecord {
  readonly #node: ObservedNode;
  readonly #wallClock: () => number;
  readonly #meter = new LoadMeter();
  readonly #points = new History<LoadPoint>(pointsMax);
  readonly #events = new History<ClusterEvent>(eventsMax);

  /** @param wallClock Unix ms */
  constructor(node: ObservedNode, wallClock: () => number) {
    this.#node = node;
    this.#wallClock = wallClock;
  }

  /** Call it once per second. */
  measure(): void {
    const point = this.#meter.look(this.#wallClock(), this.#node.counters());
    // A clock that was set back must not stop the record.
    if (point !== null && point.atMs < this.#points.newestMs) this.#points.clear();
    if (point !== null) this.#points.add([point]);
  }

  /** Records an audited event, if it concerns the cluster. */
  happened(name: string, audited: object): void {
    if (!clusterEvents.has(name)) return;
    // Every user sees the page, and only an operator may learn who has given an order.
    const fields = Object.fromEntries(Object.entries(audited).filter(([key]) => key !== 'client'));
    // Each event needs its own time, because readers ask for later ones.
    const atMs = Math.max(this.#wallClock(), this.#events.newestMs + 1);
    this.#events.add([{ atMs, node: this.#node.nodeId, name, fields }]);
  }

  report(question: ReportQuestion): Omit<NodeReport, 'group'> {
    const nowMs = this.#wallClock();
    const report = this.#node.report();
    return {
      nowMs,
      state: { ...this.#node.state(), findings: examineMember(report, nowMs) },
      report: { ...report, metrics: [...(report.metrics ?? [])] },
      points: this.#points.after(question.pointsAfterMs).slice(-(question.pointsMax ?? pointsMax)),
      events: this.#events.after(question.eventsAfterMs),
    };
  }
}
