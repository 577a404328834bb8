import type { ClusterView, MemberView } from '../cluster-view.ts';
import type { Finding } from './finding.ts';
import { nameOf, namesOf } from './finding.ts';

const dayMs = 24 * 3_600_000;
/** Tools that renew certificates do so earlier. */
const certificateDaysMin = 14;

/** Whether the right people can use the cluster, and only they. */
export function accessFindings({ members }: ClusterView, nowMs: number): (Finding | null)[] {
  return [
    ...openFindings(members),
    ...members.map((one) => certificateFinding(one, nowMs)),
    refusalFinding(members),
  ];
}

function openFindings(members: readonly MemberView[]): Finding[] {
  const having = (metric: string): MemberView[] =>
    members.filter(({ metrics }) => metrics?.get(metric) === 1);
  const findings: Finding[] = [];
  const toClients = having('kiwi_open_to_clients');
  if (toClients.length > 0) {
    findings.push({
      code: 'open_to_clients',
      severity: 'critical',
      what: `${namesOf(toClients)} can be used from the network without a password.`,
      why: 'Everybody there can read, change and delete the data.',
      advice: 'Set server.requirepass on all members. See docs/security.md.',
    });
  }
  const toMembers = having('kiwi_open_to_members');
  if (toMembers.length > 0) {
    findings.push({
      code: 'open_to_members',
      severity: 'warning',
      what: `${namesOf(toMembers)} can be reached from the network and need no secret of other members.`,
      why: 'Somebody there could pose as a member, and read or change the data.',
      advice: 'Set cluster.secret_file and cluster.secret_required on all members.',
    });
  }
  return findings;
}

function certificateFinding(one: MemberView, nowMs: number): Finding | null {
  const expirySeconds = one.metrics?.get('kiwi_certificate_expiry_timestamp_seconds');
  if (expirySeconds === undefined) return null;
  const days = (expirySeconds * 1000 - nowMs) / dayMs;
  if (days > certificateDaysMin) return null;
  const isExpired = days <= 0;
  const date = new Date(expirySeconds * 1000).toISOString().slice(0, 10);
  return {
    code: isExpired ? 'certificate_expired' : 'certificate_expires',
    severity: isExpired ? 'critical' : 'warning',
    what: `The certificate of ${nameOf(one)} ${isExpired ? 'expired' : 'expires'} on ${date}.`,
    why: `Clients and members ${isExpired ? '' : 'then '}refuse to connect to it by TLS.`,
    advice: 'Replace the files. The node reads them within seconds, without a restart.',
  };
}

function refusalFinding(members: readonly MemberView[]): Finding | null {
  const refusing = members.filter(({ refusal }) => refusal !== null);
  const reason = refusing[0]?.refusal;
  if (!reason) return null;
  return {
    code: 'not_examined',
    severity: 'warning',
    what: `${namesOf(refusing)} did not show everything: ${reason}`,
    why: 'Problems with disk, memory, clocks, backup or access may be hidden.',
    advice: 'Use a name and password that all members accept, or run kiwi on their machines.',
  };
}
