import { ErrorReply } from '@kiwi/resp-protocol/testing';
import type { PlainReply } from '@kiwi/resp-protocol/testing';

/** What a client knows about one of its commands. */
export type Outcome =
  | { readonly kind: 'reply'; readonly value: PlainReply }
  /** The command was not executed, and never will be. */
  | { readonly kind: 'refused'; readonly reason: string }
  | { readonly kind: 'unknown'; readonly reason: string; readonly before: Bound };

/**
 * What a command with an unknown outcome precedes, if it takes effect. `its reply` means that it
 * has taken effect. The others mean the later commands or writes of its connection for its shard.
 */
type Bound = 'its reply' | 'later commands' | 'later writes';

/** A resharding refuses what a new shard could miss, such as REPLICAOF. */
const exclusion = /^ERR .* is not possible while the number of shards changes/;

export function isExcluded(outcome: Outcome): boolean {
  return outcome.kind === 'refused' && exclusion.test(outcome.reason);
}

/** The errors that a fault may cause at any command, and that mean "not executed". */
const refusals = [
  /^CLUSTERDOWN /,
  /^LOADING /,
  /^UNAVAILABLE /,
  // A starting node changes no user until the cluster has decided about its password.
  /^TRYAGAIN The cluster does not have the configured users /,
  /^MISCONF Kiwi cannot (write to its disk|read all of its data)/,
  /^MISCONF The disk of member \d+ is nearly full/,
  // A script gets this text for a full disk too, before its first write.
  /^OOM command not allowed/,
  /^IOERR This node cannot read the data from its disk/,
  /^BUSY Redis is busy running a script/,
  /^MOVED \d+ /,
  exclusion,
  /^ERR This command needs every member of the cluster/,
  // The reply to the refused command has named the cause.
  /^EXECABORT Transaction discarded because of previous errors/,
];
const discardedBecause = 'EXECABORT Transaction discarded because of: ';

/**
 * Reads a reply as docs/using/errors.md says. It returns null for an error that neither a fault
 * nor `expected` explains.
 */
export function outcomeOf(value: PlainReply, expected?: RegExp): Outcome | null {
  if (!(value instanceof ErrorReply)) return { kind: 'reply', value };
  const reason = value.line;
  if (reason.startsWith('INDETERMINATE ')) {
    return { kind: 'unknown', reason, before: boundOf(reason) };
  }
  const cause = reason.replace(discardedBecause, '');
  if (refusals.some((refusal) => refusal.test(cause))) return { kind: 'refused', reason };
  return expected?.test(reason) === true ? { kind: 'reply', value } : null;
}

/** The outcome of a command whose connection ended before the reply. */
export function lost(reason: string): Outcome {
  return { kind: 'unknown', reason, before: 'later writes' };
}

function boundOf(reason: string): Bound {
  // The rest of such a reply is about one shard, and the others may promise less.
  if (reason.includes('in only some shards')) return 'later writes';
  if (reason.includes('The command took effect')) return 'its reply';
  return /shard|machine that was lost/.test(reason) ? 'later commands' : 'later writes';
}
