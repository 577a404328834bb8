import { expect, test } from '@jest/globals';
import { noReport } from '@kiwi/admin-api/health';
import type { Finding } from '../browser/console-data.ts';
import { verdictOf } from '../browser/live/verdict.ts';
import { healthyState } from '../testing/made-up-machines.ts';
import { clusterUpdate } from './cluster-update.ts';
import type { ClusterKnowledge } from './cluster-update.ts';
import type { Reports } from './reports.ts';

function cluster(
  size: number,
  failed: readonly number[] = [],
  change: Partial<ClusterKnowledge> = {},
  ...findings: Finding[]
) {
  const members = Array.from({ length: size }, (_, i) => i + 1).map((id) => ({
    id,
    address: `n${id}`,
    isLeader: id === 1,
    isSelf: id === 1,
    roundTripMs: null,
    ...({ role: 'voter', health: failed.includes(id) ? 'failed' : 'healthy' } as const),
  }));
  const of = (id: number) => ({
    state: { ...healthyState, findings: id === 2 ? findings : [] },
    report: noReport,
  });
  const reports = { of, recordOf: () => undefined, wallClock: () => 0 } as unknown as Reports;
  const update = clusterUpdate(
    { term: 1, leaderId: 1, mode: 'cluster', members, ...change },
    reports,
    new Map(),
  );
  return { ...update, findings: [...findings, ...update.findings] };
}

const finding = (code: string, severity: Finding['severity'] = 'warning', failed: number[] = []) =>
  cluster(3, failed, {}, { code, severity, what: 'What.', why: 'Why.', advice: 'Do.' });
const noLeader = { leaderId: null };

test.each([
  [cluster(3), /^healthy: All 3 members are healthy. One voter may fail/],
  [cluster(5), /^healthy: All 5 members are healthy. 2 voters may fail/],
  [cluster(2), /^healthy: All 2 members are healthy. If a voter fails/],
  [cluster(1, [], { mode: 'standalone' }), /^healthy: This node is healthy. Standalone/],
  [cluster(3, [2]), /^attention: Member 2 \(n2\) is unreachable/],
  [cluster(3, [2, 3], noLeader), /^trouble: Only 1 of 3 voters can be reached/],
  [cluster(3, [2], noLeader), /^trouble: There is no leader. .* An election/],
  [cluster(0), /^attention: This node is not a member of a cluster. .*kiwi add/],
  [finding('disk_damaged'), /^attention: What. Why. Do.$/],
  [finding('member_differs', 'critical', [3]), /^trouble: What/],
  [finding('no_backup'), /^healthy: All 3 members are healthy/],
])(
  'the first line of the page is the worst finding about how the cluster runs (%#)',
  (update, line) => {
    const { level, title, detail } = verdictOf(update);
    expect(`${level}: ${title}. ${detail}`).toMatch(line);
  },
);
