import { accessFindings } from './access-rules.ts';
import { backupFindings } from './backup-rules.ts';
import {
  discoveryFinding,
  missingThreadsFinding,
  saturationFinding,
  throttlingFinding,
} from './client-rules.ts';
import { isAlive, lagOf } from './cluster-view.ts';
import type { ClusterView, Members, MemberView } from './cluster-view.ts';
import { consensusFindings, differenceFindings, heldUpgradeFinding } from './consensus-rules.ts';
import type { ClusterHealth, GroupHealth } from './examine.ts';
import { bySeverity } from './finding.ts';
import type { Finding } from './finding.ts';
import { followingFindings } from './following-rules.ts';
import { indexFinding } from './index-rules.ts';
import { fullMemoryFinding, memberFindings } from './member-rules.ts';
import type { ProcessReport } from './process-report.ts';
import { rebuildFindings } from './rebuild-rules.ts';
import { standbyFindings } from './standby-rules.ts';
import { damageFindings, storageFindings } from './storage-rules.ts';

/** What the members of a Raft group say, at a moment in Unix milliseconds. */
export function groupHealth(view: ClusterView, nowMs: number): GroupHealth {
  const { status, members } = view;
  return {
    shard: 0,
    isInUse: true,
    hasLeader: status.leader_id !== null,
    processes: members.map((one) => ({
      machine: one.member.node_id,
      role: one.member.is_standby ? 'standby' : one.member.role,
      isAlive: isAlive(one),
    })),
    findings: bySeverity([
      ...consensusFindings(view),
      ...standbyFindings(status.members),
      ...ofMembers(view, nowMs, (one) => (one.member.is_standby ? null : lagOf(view, one))),
    ]),
  };
}

/** The same for a whole cluster without shards. */
export function clusterHealth(view: ClusterView, nowMs: number): ClusterHealth {
  const machines = view.members.map(({ member }) => ({
    id: member.node_id,
    address: member.address,
  }));
  return { hasShards: false, machines, groups: [groupHealth(view, nowMs)] };
}

/** Checks what a member can tell without asking the others. It is null for a non-member. */
export function examineMember(report: ProcessReport, nowMs: number): readonly Finding[] | null {
  const member = report.status?.members.find(({ is_self }) => is_self);
  if (member === undefined) return null;
  const one = { ...report, member };
  const findings = bySeverity([
    ...standbyFindings(one.status?.members ?? []),
    ...ofMembers({ members: [one] }, nowMs, () => null),
  ]);
  // The leader makes the backup, so only it knows that there is none.
  return findings.filter(({ code }) => code !== 'no_backup' || one.member.is_leader);
}

function ofMembers(view: Members, nowMs: number, lag: (one: MemberView) => number | null) {
  return [
    ...differenceFindings(view),
    ...rebuildFindings(view),
    ...damageFindings(view),
    fullMemoryFinding(view),
    ...view.members.flatMap((one) => memberFindings(one, lag(one))),
    ...view.members.flatMap(storageFindings),
    ...view.members.map(indexFinding),
    ...followingFindings(view),
    ...backupFindings(view),
    ...accessFindings(view, nowMs),
    discoveryFinding(view),
    saturationFinding(view),
    throttlingFinding(view),
    missingThreadsFinding(view),
    heldUpgradeFinding(view, nowMs),
  ];
}
