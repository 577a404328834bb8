import type { ClusterMap } from '@kiwi/sharding';
import type { ClusterKnowledge } from '../stream/cluster-watch.ts';
import { isReport } from '../stream/node-report.ts';
import type { NodeReport, ReportQuestion } from '../stream/node-report.ts';

/** The processes of a cluster with shards, as the console reaches them. */
export interface ShardProcesses {
  /** The machine of this process. */
  readonly machine: number;
  map(): ClusterMap;
  /**
   * Resolves with what `Console.answer` returns in that process, or with null if its release has
   * no console. Rejects without an answer.
   */
  ask(machine: number, shard: number, question: ReportQuestion): Promise<unknown>;
}

/** What a process knows about the Raft group of its shard. */
export type GroupView = Pick<ClusterKnowledge, 'term' | 'leaderId' | 'members'>;

export interface ProcessReport extends NodeReport {
  readonly group: GroupView;
}

export function isProcessReport(value: unknown): value is ProcessReport {
  if (!isReport(value)) return false;
  const { group } = value as { readonly group?: Partial<GroupView> | null };
  return (
    typeof group?.term === 'number' &&
    Array.isArray(group.members) &&
    group.members.every((member: { id?: unknown } | null) => typeof member?.id === 'number')
  );
}
