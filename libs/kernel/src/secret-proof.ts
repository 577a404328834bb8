import { createHmac, timingSafeEqual } from 'node:crypto';

/**
 * Shows that the caller knows a secret, without telling it: the HMAC-SHA-256 of a statement, with
 * the secret as its key. Members, links between shards and admin requests each have their own
 * statement, so a proof for one of them is useless for another.
 */
export function proofOf(secret: string, statement: string | Uint8Array): Buffer {
  return createHmac('sha256', secret).update(statement).digest();
}

/**
 * Returns the first secret for which one of the proofs is right, or null. The time that a
 * comparison takes does not depend on how much of a proof is right.
 */
export function provenSecret(
  secrets: readonly string[],
  statement: string | Uint8Array,
  proofs: readonly Uint8Array[],
): string | null {
  const isProven = (secret: string): boolean => {
    const right = proofOf(secret, statement);
    return proofs.some((proof) => proof.length === right.length && timingSafeEqual(proof, right));
  };
  return secrets.find(isProven) ?? null;
}
