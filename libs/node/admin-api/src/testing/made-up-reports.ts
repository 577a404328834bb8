import type { Metrics } from '../health/metrics.ts';
import type { Member, NodeStatus, ProcessReport, Readiness } from '../health/process-report.ts';

type MetricKey = Parameters<Metrics['get']>[0];

interface Change {
  readonly isSilent?: boolean;
  readonly hasBackup?: boolean;
  readonly member?: Partial<Member>;
  readonly status?: Partial<NodeStatus>;
  readonly readiness?: Readiness;
  readonly metrics?: Readonly<Partial<Record<MetricKey, number>>>;
  readonly refusal?: string;
}

/** A healthy cluster of three that member 1 leads, except for what is stated. */
export interface MadeUpCluster {
  readonly size?: number;
  /** By member. */
  readonly changes?: Readonly<Record<number, Change>>;
  /** For all members. */
  readonly status?: Partial<NodeStatus>;
}

/** Returns the status of member 1, and the reports of the members that answer. */
export function madeUpReports({ size = 3, changes = {}, status = {} }: MadeUpCluster) {
  const ids = Array.from({ length: size }, (_, i) => i + 1);
  const memberOf = (id: number, self: number): Member => ({
    node_id: id,
    address: `a:${id}`,
    role: 'voter',
    health: changes[id]?.isSilent ? 'failed' : 'healthy',
    last_contact_ms: 0,
    round_trip_ms: null,
    match_index: 20_000,
    is_leader: id === 1,
    is_self: id === self,
    ...changes[id]?.member,
  });
  const statusOf = (self: number): NodeStatus => ({
    node_id: self,
    address: `a:${self}`,
    version: '1.0.0',
    mode: 'cluster',
    role: self === 1 ? 'leader' : 'follower',
    term: 1,
    leader_id: 1,
    leader_address: 'a:1',
    commit_index: 20_000,
    last_applied: 20_000,
    last_index: 20_000,
    uptime_ms: 1e6,
    members: ids.map((id) => memberOf(id, self)),
    ...status,
    ...changes[self]?.status,
  });
  const reportOf = (id: number): ProcessReport => {
    const {
      readiness = { status: 'ready' },
      hasBackup = true,
      metrics,
      refusal,
    } = changes[id] ?? {};
    const figures = { ...(hasBackup && { kiwi_backup_copying: Number(id === 1) }), ...metrics };
    return {
      status: statusOf(id),
      readiness,
      metrics: new Map(Object.entries(figures) as [MetricKey, number][]),
      refusal: refusal ?? null,
    };
  };
  const answering = ids.filter((id) => !changes[id]?.isSilent);
  return { status: statusOf(1), reports: new Map(answering.map((id) => [id, reportOf(id)])) };
}
