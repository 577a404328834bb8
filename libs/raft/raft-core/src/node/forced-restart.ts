import { recordOf } from '../core/membership/directory-records.ts';
import { decodeMembership, encodeMembership } from '../core/membership/membership-codec.ts';
import { decodeVote } from '../core/rebuild-point.ts';
import { repairedState } from '../core/repaired-state.ts';
import type { StoredLog } from '../core/stored-state.ts';
import type { LogIndex, Membership, NewMember, SnapshotMeta, Term } from '../core/types.ts';
import { RaftError } from '../errors.ts';
import type { LogWrite } from '../ports/log-storage.ts';
import { encodeFounders } from './founding.ts';

/** What a survivor holds. Of several, the one with the highest term, and then index, has most. */
export interface ForcedRestart {
  /** The term of its last entry. */
  readonly term: Term;
  /** The index of its last entry. */
  readonly index: LogIndex;
  /** The last members in its log. It is empty if they only ever came from the option `members`. */
  readonly membership: Membership;
  /** Commits the whole log, and makes the survivor the only member. */
  readonly write: LogWrite;
}

/**
 * Plans how a stopped member goes on alone after a majority is lost for good. Entries that had not
 * reached it are lost. The old members must never reach it again, so change the transport's cluster
 * id durably before the write.
 *
 * @param snapshot the member's newest one, which a crash may have left ahead of its log
 * @throws RaftError `RAFT_REJECTED` if the member lacks data, or `RAFT_INVALID_CONFIG`
 */
export function planForcedRestart(
  log: StoredLog,
  snapshot: SnapshotMeta | null,
  survivor: NewMember,
): ForcedRestart {
  const alone = decodeMembership(encodeFounders([survivor]));
  if (log.firstIndex > (snapshot?.index ?? 0) + 1) {
    refuse(`the log begins with entry ${log.firstIndex}, and the snapshot before it is missing`);
  }
  if (decodeVote(log.hardState).rebuild !== null) refuse('the member is still being rebuilt');
  const nobody = { members: [], outgoing: [] };
  const { stored, reset } = repairedState({ ...log, snapshot, membership: nobody });
  const { lastIndex: index, hardState, memberships, terms, compactedTerm } = stored;
  if (index === 0) refuse('the log is empty');
  const term = terms.at(-1)?.term ?? compactedTerm;
  const newest = memberships.at(-1);
  const next = { index: index + 1, term: Math.max(term, hardState.term) + 1 };
  const membership = newest === undefined ? nobody : decodeMembership(newest.data);
  const data = encodeMembership({ ...alone, ...directoriesOf(survivor, membership) });
  return {
    term,
    index,
    membership,
    write: {
      hardState: { term: next.term, votedFor: null, commitIndex: next.index },
      reset,
      truncateFrom: null,
      entries: [{ ...next, kind: 'membership', data }],
    },
  };
}

/** The origin stays, because new members replay the old log, and would refuse another one. */
function directoriesOf({ id, directoryId }: NewMember, old: Membership): Partial<Membership> {
  const directory = directoryId ?? recordOf(old, id)?.directory;
  if (old.directories === undefined || directory === undefined) return {};
  const records = [{ member: id, directory, heldIndex: 0, heldTerm: 0 }];
  return { directories: { origin: old.directories.origin, hasInitialAddresses: false, records } };
}

function refuse(reason: string): never {
  throw new RaftError('RAFT_REJECTED', reason);
}
