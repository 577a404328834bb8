import type { ClusterView } from '../cluster-view.ts';
import { accessFindings } from './access-rules.ts';
import { backupFindings } from './backup-rules.ts';
import { consensusFindings, differenceFindings } from './consensus-rules.ts';
import { damageFindings, storageFindings } from './storage-rules.ts';
import type { Finding } from './finding.ts';
import { followingFindings } from './following-rules.ts';
import { memberFindings } from './member-rules.ts';

/** Checks a cluster at a moment in Unix milliseconds. The most serious findings come first. */
export function examine(view: ClusterView, nowMs: number): readonly Finding[] {
  const findings = [
    ...consensusFindings(view),
    ...differenceFindings(view),
    ...damageFindings(view),
    ...view.members.flatMap((member) => memberFindings(view, member)),
    ...view.members.flatMap(storageFindings),
    ...followingFindings(view),
    ...backupFindings(view),
    ...accessFindings(view, nowMs),
  ];
  return findings.filter((finding) => finding !== null).sort((a, b) => rank(a) - rank(b));
}

const rank = ({ severity }: Finding): number => (severity === 'critical' ? 0 : 1);
