import type { ClusterEvent, LoadPoint, NodeState } from '../browser/console-data.ts';

/** What a node tells another one that shows the console. */
export interface NodeReport {
  /** The clock of the node that reports. */
  readonly nowMs: number;
  readonly state: NodeState;
  readonly points: readonly LoadPoint[];
  readonly events: readonly ClusterEvent[];
}

/** Asks for everything later than these times, by the clock of the asked node. */
export interface ReportQuestion {
  readonly pointsAfterMs: number;
  readonly eventsAfterMs: number;
  /** Limits the answer to the newest points. */
  readonly pointsMax?: number;
}

export const encode = (message: NodeReport | ReportQuestion): Uint8Array =>
  Buffer.from(JSON.stringify(message));

/** Null for a message that another release may have meant differently. */
export function decodeReport(payload: Uint8Array): NodeReport | null {
  const report = parse(payload);
  return isReport(report) ? report : null;
}

export function decodeQuestion(payload: Uint8Array): ReportQuestion | null {
  const question = parse(payload);
  return isQuestion(question) ? question : null;
}

export function isReport(value: unknown): value is NodeReport {
  const report = value as Partial<NodeReport> | null | undefined;
  return (
    typeof report?.nowMs === 'number' &&
    typeof report.state?.uptimeMs === 'number' &&
    Array.isArray(report.state.warnings) &&
    typeof report.state.lagEntries === 'object' &&
    report.state.lagEntries !== null &&
    hasTimes(report.points) &&
    hasTimes(report.events)
  );
}

export function isQuestion(value: unknown): value is ReportQuestion {
  const { pointsAfterMs, eventsAfterMs, pointsMax = 1 } = (value ?? {}) as Partial<ReportQuestion>;
  return [pointsAfterMs, eventsAfterMs, pointsMax].every((field) => typeof field === 'number');
}

function hasTimes(items: unknown): boolean {
  return (
    Array.isArray(items) && items.every((item: { atMs?: unknown } | null) => isTime(item?.atMs))
  );
}

const isTime = (value: unknown): boolean => typeof value === 'number' && Number.isFinite(value);

function parse(payload: Uint8Array): unknown {
  try {
    return JSON.parse(Buffer.from(payload).toString()) as unknown;
  } catch {
    return null;
  }
}
