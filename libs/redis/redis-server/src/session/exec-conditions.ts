import { CommandError, execGuard, guardOf } from '@kiwi/commands';
import { encodeCommand } from '@kiwi/resp-protocol';
import { RegisteredCommand } from './command-registry.ts';
import type { Session } from './session.ts';
import type { QueuedCommand, TransactionQueue } from './transaction-queue.ts';

/** Conditions travel in one frame, which cannot be uploaded in parts. */
const bytesMax = 1024 * 1024;
const tooLarge = 'ERR the conditions of EXEC may take 1 MiB. Use WATCH for larger values';

/** The conditions of EXEC as a queued command; see `execGuard`. Throws if they are wrong. */
export function queuedGuardOf(exec: RegisteredCommand, call: readonly string[]): QueuedCommand {
  // To users' permissions and to statistics, the guard is EXEC with keys.
  const { name, categories } = exec.info;
  const command = new RegisteredCommand({ ...execGuard, name, categories });
  // Another shard gets the frame in place of a plain EXEC.
  return { command, args: guardOf(call), frame: encodeCommand(call) };
}

/** Returns an error line instead if they are wrong, or if the user may not read their keys. */
export function queueConditions(
  { access, db }: Session,
  queue: TransactionQueue,
  exec: RegisteredCommand,
  call: readonly string[],
): string | null {
  if (call.reduce((sum, { length }) => sum + length + 16, 0) > bytesMax) return tooLarge;
  try {
    const guard = queuedGuardOf(exec, call);
    const denial = access.refusalInTransaction(guard.command, guard.args, db);
    if (denial === null) queue.guardWith(guard);
    return denial;
  } catch (error) {
    if (error instanceof CommandError) return error.message;
    throw error;
  }
}
