import type { CoreState } from '../core-state.ts';
import { leadershipsMax } from '../histories/history.ts';
import type { RaftMessage } from '../messages.ts';
import type { Replication } from '../replication.ts';
import type {
  DirectoryId,
  DirectoryRecord,
  Leadership,
  LogIndex,
  Membership,
  NodeId,
} from '../types.ts';
import { isUncounted, recordOf } from '../membership/directory-records.ts';

/** While the log grows, the records say anew after this time what each member holds. */
const renewalMs = 60_000;

/** What a leader must do next to keep the records true. */
export type DirectoryAction =
  | { readonly type: 'rebuild'; readonly voters: readonly NodeId[] }
  | { readonly type: 'record'; readonly next: Membership }
  | { readonly type: 'noop' };

/**
 * Learns the directories of the members from their answers, and plans their records. In effect, a
 * member in another directory is removed and added again, so Raft's argument for membership changes
 * covers it. That waits until the new directory has caught up, so the former one may still return.
 * `docs/directories.md` has the rules.
 */
export class DirectoryTracker {
  /** Whether the application forbids the first record at present. */
  isHeld = false;
  readonly #state: CoreState;
  readonly #replication: Replication;
  /** The directory is undefined for a member that names none. */
  readonly #observed = new Map<NodeId, { directory: DirectoryId | undefined; round: number }>();
  /** For each member that may have restarted, an entry that no earlier copy of it can have. */
  readonly #freshIndexes = new Map<NodeId, LogIndex>();
  /** The peers whose connections were lost, and that have not answered since. */
  readonly #disconnected = new Set<NodeId>();
  #recordedAt = -Infinity;

  constructor(state: CoreState, replication: Replication) {
    this.#state = state;
    this.#replication = replication;
  }

  /** The members whose last answers came from directories that do not count. */
  get uncounted(): NodeId[] {
    const { membership } = this.#state;
    const met = [...this.#observed].filter(([id, one]) =>
      isUncounted(membership, id, one.directory),
    );
    return met.map(([id]) => id);
  }

  /** Call it for every message. A leader believes only the newest answer to its heartbeats. */
  noteMessage(from: NodeId, message: RaftMessage): void {
    const { role, term, peers, log } = this.#state;
    if (role === 'leader') {
      if (message.type !== 'heartbeatResponse' || message.term !== term) return;
      const { directory, round } = message;
      if (round <= (this.#observed.get(from)?.round ?? 0) || !peers.includes(from)) return;
      this.#observed.set(from, { directory, round });
      if (this.#disconnected.delete(from)) this.#freshIndexes.set(from, log.lastIndex + 1);
      this.#replication.replaceBy(from, this.#isLostVoter(from) ? directory : undefined);
    } else if (message.type === 'preVoteResponse' || message.type === 'voteResponse') {
      if (peers.includes(from))
        this.#observed.set(from, { directory: message.directory, round: 0 });
    } else if (message.type === 'heartbeat' && this.#observed.size > 0) this.#observed.clear();
  }

  connectionLost(peer: NodeId): void {
    if (this.#observed.has(peer)) this.#disconnected.add(peer);
  }

  /**
   * This node has won an election. Returns the first entry of a new cluster, so that every member
   * with a log knows the directories that have elected its first leader. Otherwise it is null.
   */
  begin(): Membership | null {
    const { log, membership, term, config, random } = this.#state;
    if (config.ownDirectory !== undefined) {
      const id = 1 + Math.floor(random.next() * 2 ** 48);
      this.#state.leadership = { term, index: log.lastIndex + 1, id };
    }
    const first = log.lastIndex === 0 ? this.#firstRecord() : null;
    this.#observed.clear();
    this.#disconnected.clear();
    this.#freshIndexes.clear();
    this.#recordedAt = -Infinity;
    for (const { id } of membership.members) this.#freshIndexes.set(id, log.lastIndex + 1);
    return first;
  }

  /** Call it only when a change of the members may begin, and carry out the result. */
  next(): DirectoryAction | null {
    const { membership, config } = this.#state;
    if (config.ownDirectory === undefined) return null;
    const { directories, members } = membership;
    for (const known of [this.#observed, this.#freshIndexes, this.#disconnected]) {
      for (const id of known.keys()) if (!members.some((one) => one.id === id)) known.delete(id);
    }
    if (directories === undefined) {
      const next = this.#firstRecord();
      if (next === null) return null;
      // A member that this leaves without a record stops counting, also with earlier answers.
      for (const id of this.#state.peers) {
        const hasAcknowledged = (this.#replication.progress(id)?.matchIndex ?? 0) > 0;
        if (hasAcknowledged && !recordOf(next, id)) this.#replication.beginAnew(id);
      }
      return { type: 'record', next };
    }
    const others = this.uncounted.filter((id) => this.#directoryOf(id) !== undefined);
    const lost = others.filter((id) => this.#isLostVoter(id));
    const replaced = lost.filter((id) => this.#hasReplacementCaughtUp(id));
    // A demotion that cannot commit would only mislead about who votes.
    const hasQuorum = this.#state.quorum.reached((id) => !others.includes(id));
    if (replaced.length > 0 && hasQuorum) return { type: 'rebuild', voters: replaced };
    const changed = others.filter((id) => !lost.includes(id));
    if (changed.length === 0 && !this.#isRenewalDue()) return this.#needsEntry() ? noop : null;
    const records = members.flatMap(({ id }): DirectoryRecord[] => {
      const record = recordOf(membership, id);
      if (changed.includes(id)) return [this.#replace(id, record)];
      if (record === undefined) return [];
      const renewed = { ...record, ...this.#replication.heldBy(record) };
      if (renewed.heldIndex >= (this.#freshIndexes.get(id) ?? Infinity))
        this.#freshIndexes.delete(id);
      return [renewed];
    });
    this.#recordedAt = this.#state.now;
    const leaderships = this.#withOwn(directories.leaderships ?? []);
    const next = { ...membership, directories: { ...directories, records, leaderships } };
    return { type: 'record', next };
  }

  /** Whether a voter answers from another directory than its recorded one. */
  #isLostVoter(id: NodeId): boolean {
    const { membership } = this.#state;
    const recorded = recordOf(membership, id)?.directory;
    if (recorded === undefined || recorded === this.#directoryOf(id)) return false;
    return membership.members.some((one) => one.id === id && one.role === 'voter');
  }

  #hasReplacementCaughtUp(id: NodeId): boolean {
    const progress = this.#replication.progress(id)?.replacement;
    // Few entries can be many bytes, so it must also have all that its predecessor had.
    const { heldIndex = 0 } = recordOf(this.#state.membership, id) ?? {};
    if (!progress || progress.matchIndex < heldIndex) return false;
    return progress.hasCaughtUp(this.#state.log.commitIndex);
  }

  #withOwn(leaderships: readonly Leadership[]): readonly Leadership[] {
    const own = this.#state.leadership;
    if (own === null || leaderships.at(-1)?.term === own.term) return leaderships;
    return [...leaderships, own].slice(-leadershipsMax);
  }

  #directoryOf(id: NodeId): DirectoryId | undefined {
    const { config } = this.#state;
    return id === config.id ? config.ownDirectory?.id : this.#observed.get(id)?.directory;
  }

  /** A single member has nobody who could notice a loss, so it records nothing. */
  #firstRecord(): Membership | null {
    const { membership, membershipIndex, quorum, config, peers } = this.#state;
    if (config.ownDirectory === undefined || this.isHeld || peers.length === 0) return null;
    // Such a member may be unable to read the entry.
    if ([...this.#observed.values()].some(({ directory }) => directory === undefined)) return null;
    if (!quorum.reached((id) => this.#directoryOf(id) !== undefined)) return null;
    const records = membership.members.flatMap(({ id: member }) => {
      const directory = this.#directoryOf(member);
      return directory === undefined ? [] : [{ member, directory, heldIndex: 0, heldTerm: 0 }];
    });
    const origin = config.ownDirectory.id;
    const hasInitialAddresses = membershipIndex === 0;
    return { ...membership, directories: { origin, hasInitialAddresses, records } };
  }

  #replace(member: NodeId, former: DirectoryRecord | undefined): DirectoryRecord {
    const record = { member, directory: this.#directoryOf(member) ?? 0, heldIndex: 0, heldTerm: 0 };
    this.#replication.beginAnew(member);
    this.#freshIndexes.set(member, this.#state.log.lastIndex + 1);
    if (former === undefined) return record;
    this.#state.notify({ type: 'directoryReplaced', peer: member });
    return { ...record, isReplacement: true };
  }

  #isRenewalDue(): boolean {
    const { now, config, log, membership, membershipIndex } = this.#state;
    const ageMs = now - this.#recordedAt;
    if (ageMs >= renewalMs && log.commitIndex > membershipIndex) return true;
    if (ageMs < config.electionTimeoutMinMs) return false;
    return [...this.#freshIndexes].some(([id, index]) => {
      const record = recordOf(membership, id);
      return record && this.#replication.heldBy(record).heldIndex >= index;
    });
  }

  #needsEntry(): boolean {
    return [...this.#freshIndexes.values()].some((index) => index > this.#state.log.lastIndex);
  }
}

const noop = { type: 'noop' } as const;
