import { isUnreadable } from '@kiwi/keyspace';
import type { ApplyPosition } from './apply-position.ts';

/** The state machine cannot go on, because its state may differ from that of the other members. */
export class ApplyError extends Error {
  readonly code = 'KIWI_APPLY_FAILED';
}

export const formatAdvice =
  'If a newer release wrote it, start this node with that release. Otherwise rebuild the node from the other members, or restore a backup: see docs/operating/recovery.md.';

const diskAdvice =
  'The fault is in the disk of this node, not in the command. See "Damage on a running node" in docs/operating/recovery.md.';

/** Wraps an unexpected exception, and names the command that raised it. */
export function applyErrorAt(position: ApplyPosition, cause: unknown): ApplyError {
  const advice = isUnreadable(cause) ? diskAdvice : position.advice();
  return new ApplyError(
    `The node stops, because ${position.describe()} failed: ${String(cause)}. ${advice}`,
    { cause },
  );
}

const engineLimits = /^(Invalid (string|array) length|(Map|Set) maximum size exceeded)$/;

/**
 * Whether a value has outgrown what JavaScript can hold. Any client can provoke this, and every
 * member meets it at the same point. That does not hold for a lack of memory or of stack.
 */
export function isEngineLimit(error: unknown): boolean {
  const { name, message = '', code } = (error ?? {}) as Partial<Error> & { code?: unknown };
  return code === 'ERR_STRING_TOO_LONG' || (name === 'RangeError' && engineLimits.test(message));
}
