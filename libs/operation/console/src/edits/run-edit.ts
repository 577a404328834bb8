import { isDeepStrictEqual } from 'node:util';
import { isError } from '../browser/commands.ts';
import type { Command } from '../browser/commands.ts';
import type { CommandReply } from '../browser/console-data.ts';
import type { Edit, EditRequest, EditResult } from '../browser/edit-data.ts';
import { ConnectionEndedError } from '../commands/local-connection.ts';
import type { Send } from '../commands/run-commands.ts';
import { scriptOf } from './edit-script.ts';

const attemptsMax = 20;
const conflict: EditResult = { outcome: 'conflict' };

/**
 * Compares and writes atomically, with the means that the user's permissions allow. A transaction
 * comes first, because MONITOR and the logs show its commands plainly. Any write to the key aborts
 * it, even of another field, so a busy key gets a script.
 *
 * @param allowed the commands that the user may run
 * @throws ConnectionEndedError only if nothing has changed
 */
export async function runEdit(
  send: Send,
  edit: EditRequest,
  allowed: readonly string[],
): Promise<EditResult> {
  const { checks, commands } = edit;
  if (checks.length === 0 && commands.length === 1) {
    return resultOf(edit, await write(send, commands));
  }
  const mayWatch = ['watch', 'multi', 'exec'].every((name) => allowed.includes(name));
  const mayScript = allowed.includes('eval');
  for (let i = 0; mayWatch && i < (mayScript ? 1 : attemptsMax); i++) {
    const result = await transact(send, edit, mayScript);
    if (result !== null) return result;
  }
  if (mayScript) {
    const [reply = null] = await write(send, [scriptOf(edit)]);
    return reply === null ? conflict : resultOf(edit, Array.isArray(reply) ? reply : [reply]);
  }
  const reason = mayWatch
    ? 'Other clients write this key too often. Try again, or sign in as a user who may run EVAL.'
    : 'To make this change safely, the user needs the permission +@transaction or +eval.';
  return { outcome: 'refused', reason };
}

/** Returns null if the transaction was aborted, and another attempt may succeed. */
async function transact(
  send: Send,
  edit: EditRequest,
  mayScript: boolean,
): Promise<EditResult | null> {
  const { key, checks, commands } = edit;
  // The writes wait for the reply to MULTI, because they would run at once if it were refused.
  const found = await send([['WATCH', key], ...checks.map(({ command }) => command), ['MULTI']]);
  const refusal = found.find(isError);
  if (refusal !== undefined) return refused(refusal.error);
  if (!checks.every(({ reply }, i) => isDeepStrictEqual(found[i + 1], reply))) return conflict;
  const replies = await write(send, [...commands, ['EXEC']]);
  const executed = replies.at(-1);
  // A full node discards every transaction, but lets a script delete.
  const isDiscarded = isError(executed) && /^(EXECABORT|OOM) /.test(executed.error);
  if (executed === null || (isDiscarded && mayScript)) return null;
  return resultOf(edit, Array.isArray(executed) ? executed : replies.filter(isError));
}

async function write(send: Send, commands: readonly Command[]): Promise<readonly CommandReply[]> {
  try {
    return await send(commands);
  } catch (error) {
    if (!(error instanceof ConnectionEndedError)) throw error;
    return [{ error: `INDETERMINATE ${error.message}` }];
  }
}

function resultOf({ declined }: Edit, replies: readonly CommandReply[]): EditResult {
  const reason = replies.find(isError)?.error;
  if (reason === undefined) {
    return replies.every((reply) => reply === declined) ? conflict : { outcome: 'done' };
  }
  const isUntouched = replies.every(
    (reply) => reply === declined || (isError(reply) && !reply.error.startsWith('INDETERMINATE')),
  );
  return isUntouched ? refused(reason) : { outcome: 'unknown', reason };
}

const refused = (reason: string): EditResult =>
  reason.startsWith('WRONGTYPE') ? conflict : { outcome: 'refused', reason };
