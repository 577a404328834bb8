import { combineReports, groupHealth, noReport } from '@kiwi/admin-api/health';
import type { Finding, ProcessReport } from '@kiwi/admin-api/health';
import type { NodeReport } from './node-report.ts';

/**
 * What `kiwi doctor` finds about the members of a Raft group, by the same rules.
 * @param answers of the group's processes
 */
export function groupFindings(answers: readonly NodeReport[], nowMs: number): Finding[] {
  const reports = new Map(answers.flatMap(reportByMember));
  const statuses = [...reports.values()].flatMap(({ status }) => status ?? []);
  // A process that has left the group may still know an outdated list of members.
  const [newest] = statuses.sort((a, b) => b.term - a.term || b.commit_index - a.commit_index);
  if (newest === undefined) return [];
  const view = combineReports(newest, ({ node_id }) => reports.get(node_id) ?? noReport);
  // This one is about the network between the command line and a member.
  return groupHealth(view, nowMs).findings.filter(({ code }) => code !== 'member_out_of_reach');
}

function reportByMember({ report }: NodeReport): [number, ProcessReport][] {
  if (report.status === null) return [];
  return [[report.status.node_id, { ...report, metrics: new Map(report.metrics) }]];
}
