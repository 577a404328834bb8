import { invariant } from '../../errors.ts';
import type { StoredState } from '../stored-state.ts';
import type { LogIndex, Membership, SnapshotMeta } from '../types.ts';
import { decodeMembership } from './membership-codec.ts';

/** A membership and the index of its entry; 0 for the initial one. */
export interface MembershipVersion {
  readonly index: LogIndex;
  readonly membership: Membership;
}

/**
 * The membership in force and the earlier ones that may come into force again. A membership takes
 * effect when it is appended (Raft paper, section 6), so when its entry is truncated, the one
 * before is in force again. The memberships since the applied index are kept too, because a
 * snapshot contains the membership at its index.
 */
export class MembershipHistory {
  /** The versions are in ascending order. The first is the one at the applied index. */
  #versions: MembershipVersion[];
  /** Number of versions at the beginning that can never be in force again. */
  #past = 0;
  readonly #initial: Membership;

  constructor(stored: StoredState) {
    const { memberships, membership } = stored;
    this.#initial = membership;
    this.#versions = [{ index: 0, membership }];
    for (const { index, data } of memberships) {
      // A snapshot may contain the initial members of the cluster.
      if (index === 0) this.#versions = [this.#versionOf(index, decodeMembership(data))];
      else this.append(index, decodeMembership(data));
    }
  }

  get current(): MembershipVersion {
    const last = this.#versions[this.#versions.length - 1];
    invariant(last !== undefined, 'there is always a membership');
    return last;
  }

  /** The version in force is the last one, after those that may come into force again. */
  get versions(): readonly MembershipVersion[] {
    return this.#versions.slice(this.#past);
  }

  /** The newest version that is known to be committed, or the initial one. */
  get committedVersion(): MembershipVersion {
    return this.#versions[this.#past] ?? this.current;
  }

  /** The version in force at `index`, which is not below the applied index. */
  at(index: LogIndex): MembershipVersion {
    const version = this.#versions.findLast((candidate) => candidate.index <= index);
    invariant(version !== undefined, 'the membership of the applied index is kept');
    return version;
  }

  append(index: LogIndex, membership: Membership): void {
    invariant(index > this.current.index, 'memberships follow one another');
    this.#versions.push(this.#versionOf(index, membership));
  }

  /** Removes versions from `index` on. Returns whether the membership in force has changed. */
  truncate(index: LogIndex): boolean {
    const { index: before } = this.current;
    while (this.current.index >= index) this.#versions.pop();
    return this.current.index !== before;
  }

  /** A snapshot has replaced the log. */
  reset({ membership: { index, data } }: SnapshotMeta): void {
    this.#versions = [this.#versionOf(index, decodeMembership(data))];
    this.#past = 0;
  }

  /**
   * No entry records the addresses of the initial members, so each node is given them at its start.
   * Those in a snapshot or beside the directories may be from before a move, and nothing would ever
   * correct them.
   */
  #versionOf(index: LogIndex, membership: Membership): MembershipVersion {
    if (index > 0 && membership.directories?.hasInitialAddresses !== true)
      return { index, membership };
    const members = membership.members.map((member) => {
      const given = this.#initial.members.find(({ id }) => id === member.id);
      return { ...member, address: given?.address ?? member.address };
    });
    return { index, membership: { ...membership, members } };
  }

  /** Marks versions that can never be in force again. Returns whether there were any. */
  committed(commitIndex: LogIndex): boolean {
    const before = this.#past;
    while ((this.#versions[this.#past + 1]?.index ?? Infinity) <= commitIndex) this.#past++;
    return this.#past > before;
  }

  /** Removes versions from before the applied index. */
  applied(appliedIndex: LogIndex): void {
    while (this.#past > 0 && (this.#versions[1]?.index ?? Infinity) <= appliedIndex) {
      this.#versions.shift();
      this.#past--;
    }
  }
}
