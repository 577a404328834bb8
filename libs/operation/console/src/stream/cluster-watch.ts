import type { ConsoleUpdate, NodeState } from '../browser/console-data.ts';
import type { Watch } from './live-streams.ts';
import { MemberRecord } from './member-record.ts';
import { decodeQuestion, decodeReport, encode } from './node-report.ts';
import type { OwnRecord } from './own-record.ts';
import { withFindings } from './state-findings.ts';

/** What this node knows about the cluster without asking anybody. */
export interface ClusterKnowledge {
  readonly term: number;
  readonly leaderId: number | null;
  readonly mode: ConsoleUpdate['mode'];
  readonly members: readonly Omit<ConsoleUpdate['members'][number], 'state'>[];
}

/** Carries questions and reports between the members. They may be lost. */
export interface ConsolePeers {
  ask(member: number, question: Uint8Array): void;
  answer(member: number, report: Uint8Array): void;
  onQuestion(handler: (member: number, question: Uint8Array) => void): void;
  onReport(handler: (member: number, report: Uint8Array) => void): void;
}

export interface ClusterWatchOptions {
  readonly nodeId: number;
  readonly own: OwnRecord;
  readonly peers: ConsolePeers;
  readonly cluster: () => ClusterKnowledge;
  /** Unix ms. */
  readonly wallClock: () => number;
}

/** Answers other nodes, and asks them for their state while somebody looks at this one. */
export class ClusterWatch implements Watch {
  readonly firstWaitMs = 250;
  readonly #options: ClusterWatchOptions;
  readonly #records = new Map<number, MemberRecord>();

  constructor(options: ClusterWatchOptions) {
    this.#options = options;
    const { own, peers, wallClock } = options;
    peers.onQuestion((member, payload) => {
      const question = decodeQuestion(payload);
      if (question !== null) peers.answer(member, encode(own.report(question)));
    });
    peers.onReport((member, payload) => {
      const report = decodeReport(payload);
      // Only members that were asked have a record.
      if (report !== null) this.#records.get(member)?.heard(report, wallClock());
    });
  }

  ask(): void {
    const { nodeId, own, peers, cluster, wallClock } = this.#options;
    const ids = cluster().members.map(({ id }) => id);
    for (const id of this.#records.keys()) if (!ids.includes(id)) this.#records.delete(id);
    for (const id of ids) {
      const record = this.#records.get(id) ?? new MemberRecord();
      this.#records.set(id, record);
      if (id === nodeId) record.heard(own.report(record.question), wallClock());
      else peers.ask(id, encode(record.question));
    }
  }

  get hasAllReports(): boolean {
    const nowMs = this.#options.wallClock();
    return this.#options
      .cluster()
      .members.every(
        ({ id, health }) =>
          health === 'failed' || (this.#records.get(id)?.stateAt(nowMs) ?? null) !== null,
      );
  }

  update(seen: Map<string, number>): ConsoleUpdate {
    const isFirst = seen.size === 0;
    const atMs = this.#options.wallClock();
    const { members, ...cluster } = this.#options.cluster();
    const points: Record<string, ConsoleUpdate['points'][string]> = {};
    const events: ConsoleUpdate['events'][number][] = [];
    for (const [id, record] of this.#records) {
      const news = record.newsFor(seen, String(id));
      points[id] = news.points;
      events.push(...news.events);
    }
    const stateOf = (id: number): NodeState | null => this.#records.get(id)?.stateAt(atMs) ?? null;
    return {
      atMs,
      isFirst,
      ...cluster,
      members: members.map((member) => ({
        ...member,
        state: withFindings(stateOf(member.id), member.id, member.address),
      })),
      points,
      events: events.sort((a, b) => a.atMs - b.atMs),
    };
  }

  idle(): void {
    this.#records.clear();
  }
}
