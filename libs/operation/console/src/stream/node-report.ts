import type { Metrics, ProcessReport } from '@kiwi/admin-api/health';
import {
  anyValue,
  fits,
  float,
  integer,
  message,
  orMissing,
  orNull,
  repeated,
  rpc,
  text,
} from '@kiwi/rpc';
import type { ClusterEvent, ConsoleUpdate, LoadPoint, NodeState } from '../browser/console-data.ts';

type EntryOf<Entries> = Entries extends Iterable<infer Entry> ? Entry : never;

/** What a process knows about its Raft group without asking anybody. */
export interface GroupView {
  readonly term: number;
  readonly leaderId: number | null;
  readonly members: readonly Omit<ConsoleUpdate['members'][number], 'state'>[];
}

/** What a process tells another one that shows the console. */
export interface NodeReport {
  /** The clock of the node that reports. */
  readonly nowMs: number;
  readonly state: NodeState;
  /** What the health rules read. */
  readonly report: Omit<ProcessReport, 'metrics'> & {
    readonly metrics: readonly EntryOf<Metrics>[];
  };
  readonly points: readonly LoadPoint[];
  readonly events: readonly ClusterEvent[];
  readonly group: GroupView;
}

/** Asks for everything later than these times, by the clock of the asked node. */
export interface ReportQuestion {
  readonly pointsAfterMs: number;
  readonly eventsAfterMs: number;
  /** Limits the answer to the newest points. */
  readonly pointsMax?: number | undefined;
}

/** The web console asks for the state, load and events of a process. */
export const observe = rpc(
  'observe',
  message<ReportQuestion>({
    pointsAfterMs: float,
    eventsAfterMs: float,
    pointsMax: orMissing(integer),
  }),
  anyValue,
);

/** The server relies on these parts. It passes the rest on to the page. */
const report = message({
  nowMs: float,
  state: message({ uptimeMs: float, warnings: repeated(text), lagEntries: message({}) }),
  report: message({
    status: orNull(message({ term: integer, members: repeated(message({})) })),
    metrics: repeated(anyValue),
  }),
  points: repeated(message({ atMs: float })),
  events: repeated(message({ atMs: float })),
  group: message({ term: integer, members: repeated(message({ id: integer })) }),
});

export const isReport = (value: unknown): value is NodeReport => fits(report, value);
