import type { MemberView } from './cluster-view.ts';

/** Something that needs attention. */
export interface Finding {
  /** Stable, for programs: `no_majority`. */
  readonly code: string;
  readonly severity: 'critical' | 'warning';
  readonly what: string;
  /** Why it matters. */
  readonly why: string;
  readonly advice: string;
}

export const nameOf = ({ member }: MemberView): string =>
  `Member ${member.node_id} (${member.address})`;

/** `Member 1`, or `Members 1 and 2`. */
export function namesOf(members: readonly MemberView[]): string {
  const ids = members.map(({ member }) => String(member.node_id));
  const list = new Intl.ListFormat('en').format(ids);
  return `${ids.length === 1 ? 'Member' : 'Members'} ${list}`;
}

export function warning(code: string, what: string, why: string, advice: string): Finding {
  return { code, severity: 'warning', what, why, advice };
}

export function bySeverity(findings: readonly (Finding | null)[]): Finding[] {
  return findings
    .filter((one) => one !== null)
    .sort((a, b) => a.severity.localeCompare(b.severity));
}
