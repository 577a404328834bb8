import type { Members, MemberView } from './cluster-view.ts';
import { innerNameOf, namesOf } from './finding.ts';
import type { Finding } from './finding.ts';
import { seriesOf } from './metrics.ts';
import type { LabelledMetric } from './metrics.ts';

const dayMs = 24 * 3_600_000;
/** Tools that renew certificates do so earlier. */
const certificateDaysMin = 14;
/** The reasons in the metrics, each with what is wrong and its cure. */
const certificateFaults = [
  ['expired', 'or one of its issuers has expired', 'Renew it.'],
  ['not_yet_valid', 'or one of its issuers is not valid yet', 'Check the clocks, or wait.'],
  [
    'unknown_authority',
    'is not signed by a trusted CA',
    'Add its CA to tls.ca on all members, and any intermediates to the certificate file.',
  ],
  ['wrong_name', "is not valid for the host in the member's address", 'Issue it for that host.'],
  ['wrong_usage', 'has the wrong key usage', 'Issue it with serverAuth and clientAuth.'],
] as const;
const otherFault = ['unusable', 'cannot be used', 'Check its files and its key.'] as const;

/** Whether the right people can use the cluster, and only they. */
export function accessFindings({ members }: Members, nowMs: number): (Finding | null)[] {
  return [
    openFinding(members),
    ...members.map((one) => certificateFinding(one, nowMs)),
    ...members.flatMap(certificateFaultFindings),
    refusalFinding(members),
  ];
}

function openFinding(members: readonly MemberView[]): Finding | null {
  const open = members.filter(({ metrics }) => metrics?.get('kiwi_open_to_clients') === 1);
  if (open.length === 0) return null;
  return {
    code: 'open_to_clients',
    severity: 'critical',
    what: `${namesOf(open)} can be used from the network without a password.`,
    why: 'Anyone on that network can read, change and delete the data.',
    advice: 'Set server.requirepass on all members. See docs/operating/security.md.',
  };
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
    what: `The certificate of ${innerNameOf(one)} or one of its issuers ${isExpired ? 'expired' : 'expires'} on ${date}.`,
    why: `Clients and members ${isExpired ? '' : 'will then '}reject TLS connections with it.`,
    advice: 'Replace the files. The node reloads them within seconds, without a restart.',
  };
}

function certificateFaultFindings(one: MemberView): Finding[] {
  const findings: Finding[] = [];
  const refused = faultIn(one, 'kiwi_certificate_refused');
  // An expiry has a finding of its own, with the date.
  if (refused !== null && refused.reason !== 'expired') {
    findings.push({
      code: 'certificate_refused',
      severity: 'critical',
      what: `The certificate of ${innerNameOf(one)} ${refused.fault}.`,
      why: 'Clients or members reject new TLS connections with it.',
      advice: refused.advice,
    });
  }
  const kept = faultIn(one, 'kiwi_certificate_kept');
  if (kept !== null) {
    findings.push({
      code: 'certificate_kept',
      severity: 'warning',
      what: `The new certificate of ${innerNameOf(one)} ${kept.fault}.`,
      why: 'The member keeps using the previous certificate, but only until it restarts.',
      advice: kept.advice,
    });
  }
  return findings;
}

function faultIn({ metrics }: MemberView, metric: LabelledMetric) {
  const [series] = seriesOf(metrics, metric);
  if (series === undefined) return null;
  const [reason, fault, cure] =
    certificateFaults.find(([one]) => one === series.labels['reason']) ?? otherFault;
  return { reason, fault, advice: `${cure} The member's log has the details.` };
}

function refusalFinding(members: readonly MemberView[]): Finding | null {
  const refusing = members.filter(({ refusal }) => refusal !== null);
  const reason = refusing[0]?.refusal;
  if (!reason) return null;
  return {
    code: 'not_examined',
    severity: 'warning',
    what: `${namesOf(refusing)} could not be fully checked: ${reason}`,
    why: 'Problems with disk, memory, clocks, backup or security may go unnoticed.',
    advice: 'Use credentials that all members accept, or run kiwi doctor on their hosts.',
  };
}
