import { proofOf, provenSecret } from '@kiwi/kernel';

/** Members' clocks may differ by this much. Later, a copied proof is useless. */
export const validMs = 5 * 60_000;

/**
 * Shows that this node knows the cluster's secret, without telling it. The proof goes with requests
 * to the admin API of other nodes, also before this node is a member. It is null without a secret.
 */
export function memberProof(secrets: readonly string[], nowMs: number): string | null {
  const [secret] = secrets;
  if (secret === undefined) return null;
  return `${nowMs} ${proofOf(secret, statementAt(String(nowMs))).toString('hex')}`;
}

/** Whether a node that knows one of the secrets made the proof a short time ago. */
export function isMemberProof(
  proof: string | undefined,
  secrets: readonly string[],
  nowMs: number,
): boolean {
  const [, time = '', signed = ''] = /^(\d{1,15}) ([0-9a-f]{64})$/.exec(proof ?? '') ?? [];
  if (signed === '' || Math.abs(nowMs - Number(time)) > validMs) return false;
  return provenSecret(secrets, statementAt(time), [Buffer.from(signed, 'hex')]) !== null;
}

function statementAt(time: string): string {
  return `kiwi admin request ${time}`;
}
