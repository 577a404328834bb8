import { lagOf } from './cluster-view.ts';
import type { ClusterView, Members, MemberView } from './cluster-view.ts';
import { accessFindings } from './access-rules.ts';
import { backupFindings } from './backup-rules.ts';
import { discoveryFinding } from './client-rules.ts';
import { consensusFindings, differenceFindings } from './consensus-rules.ts';
import { damageFindings, storageFindings } from './storage-rules.ts';
import type { Finding } from './finding.ts';
import { followingFindings } from './following-rules.ts';
import { indexFinding } from './index-rules.ts';
import { memberFindings } from './member-rules.ts';
import { rebuildFindings } from './rebuild-rules.ts';

/** Checks a cluster at a moment in Unix milliseconds. The most serious findings come first. */
export function examine(view: ClusterView, nowMs: number): readonly Finding[] {
  return bySeverity([
    ...consensusFindings(view),
    ...ofMembers(view, nowMs, (one) => lagOf(view, one)),
  ]);
}

/** Checks what a member can tell without asking the others. */
export function examineMember(one: MemberView, nowMs: number): readonly Finding[] {
  const findings = bySeverity(ofMembers({ members: [one] }, nowMs, () => null));
  // The leader makes the backup, so only it knows that there is none.
  return findings.filter(({ code }) => code !== 'no_backup' || one.member.is_leader);
}

function ofMembers(view: Members, nowMs: number, lag: (one: MemberView) => number | null) {
  return [
    ...differenceFindings(view),
    ...rebuildFindings(view),
    ...damageFindings(view),
    ...view.members.flatMap((one) => memberFindings(one, lag(one))),
    ...view.members.flatMap(storageFindings),
    ...view.members.map(indexFinding),
    ...followingFindings(view),
    ...backupFindings(view),
    ...accessFindings(view, nowMs),
    discoveryFinding(view),
  ];
}

const bySeverity = (findings: readonly (Finding | null)[]): Finding[] =>
  findings.filter((finding) => finding !== null).sort((a, b) => rank(a) - rank(b));

const rank = ({ severity }: Finding): number => (severity === 'critical' ? 0 : 1);
