import { createHmac, timingSafeEqual } from 'node:crypto';

/** Members' clocks may differ by this much. Later, a copied proof is useless. */
const validMs = 5 * 60_000;

/**
 * Shows that this node knows the cluster's secret, without telling it. For requests to the admin
 * API of other nodes, which a node also sends before it is a member. Null without a secret.
 */
export function memberProof(secrets: readonly string[], nowMs: number): string | null {
  const [secret] = secrets;
  return secret === undefined ? null : `${nowMs} ${signature(secret, String(nowMs))}`;
}

/** Whether a node that knows one of the secrets made the proof a short time ago. */
export function isMemberProof(
  proof: string | undefined,
  secrets: readonly string[],
  nowMs: number,
): boolean {
  const [, time = '', signed = ''] = /^(\d{1,15}) ([0-9a-f]{64})$/.exec(proof ?? '') ?? [];
  if (signed === '' || Math.abs(nowMs - Number(time)) > validMs) return false;
  const given = Buffer.from(signed, 'hex');
  return secrets.some((secret) =>
    timingSafeEqual(given, Buffer.from(signature(secret, time), 'hex')),
  );
}

function signature(secret: string, time: string): string {
  return createHmac('sha256', secret).update(`kiwi admin request ${time}`).digest('hex');
}
