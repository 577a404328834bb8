import { LogRelease } from './log-release.ts';
import { Operation } from './operation.ts';

const nobody = new LogRelease(() => undefined);

/** Replaces an operation that has ended. */
export const noOperation = new Operation('local', nobody, null, [], 0, () => undefined);

/** Whether a client waits for the reply. */
export function isAwaited({ client }: Operation): boolean {
  return !(client instanceof LogRelease);
}

/** Whether it is a write whose client has been told that its outcome is unknown. */
export function isUnheard({ kind, client }: Operation): boolean {
  return kind === 'write' && client === nobody;
}

/**
 * Replaces an operation that was sent and whose client has already been answered. It makes its
 * changes, and its reply is dropped.
 */
export function unheard({ kind, command, args, db, effect }: Operation): Operation {
  if (kind !== 'write') return noOperation;
  const withoutReply = effect && { ...effect, run: () => effect.run(null) };
  return new Operation('write', nobody, command, args, db, null, withoutReply);
}
