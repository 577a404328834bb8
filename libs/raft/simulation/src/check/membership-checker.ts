import type {
  DirectoryId,
  Entry,
  LogIndex,
  NodeId,
  SnapshotMeta,
  StoredMembership,
} from '@kiwi/raft-core';
import type { Persist } from '../disk/log-image.ts';
import type { CommittedLog } from './committed-log.ts';
import type { ObservedNode } from './observed-node.ts';
import { violated } from './violation-error.ts';

interface Version {
  readonly index: LogIndex;
  readonly members: readonly NodeId[];
  readonly voters: readonly NodeId[];
  readonly outgoing: readonly NodeId[];
  /** The nodes that were members before. */
  readonly removed: readonly NodeId[];
  /** Missing if any directory counts. */
  readonly directories?: ReadonlyMap<NodeId, DirectoryId>;
}

/**
 * Checks joint consensus (Raft paper, section 6) by reading the logs themselves. At most one
 * membership is uncommitted. Voters change only through a joint membership. A joint majority needs
 * a majority of both halves.
 */
export class MembershipChecker {
  readonly #committed: CommittedLog;
  /** Memberships in each node's log, ascending. */
  readonly #versions: Version[][] = [];
  #mustBeCommitted: LogIndex = 0;
  /** The initial membership of all logs. It has no log entry. */
  readonly #first: Version;
  /** The committed memberships by index, after the initial one. */
  readonly #history: Version[];

  /** @param voters the initial voters of the cluster */
  constructor(committed: CommittedLog, voters: readonly NodeId[]) {
    this.#committed = committed;
    this.#first = { index: 0, members: voters, voters, outgoing: [], removed: [] };
    this.#history = [this.#first];
  }

  /** Former members, according to the committed log. The cluster no longer needs them. */
  get removed(): readonly NodeId[] {
    const { removed, outgoing } = this.#history.at(-1) ?? this.#first;
    return outgoing.length === 0 ? removed : removed.filter((id) => !outgoing.includes(id));
  }

  /** The newest committed entry of kind `membership`, or null. */
  get lastCommitted(): Entry | null {
    const { index } = this.#history.at(-1) ?? this.#first;
    return this.#committed.entry(index);
  }

  /** Call for each entry that becomes committed. */
  committed(entry: Entry): void {
    if (isMembership(entry)) this.#history.push(version(entry));
  }

  /** A snapshot must contain the members in force at its index, not earlier or later ones. */
  carrying(node: ObservedNode, { index, membership }: SnapshotMeta): void {
    const truth = this.#history.findLast((candidate) => candidate.index <= index) ?? this.#first;
    const carried = version(membership);
    const { members, voters, outgoing } = carried;
    const same =
      carried.index === truth.index &&
      isSame(members, truth.members) &&
      isSame(voters, truth.voters) &&
      isSame(outgoing, truth.outgoing);
    if (same) return;
    const text = `${node.id}: the snapshot at ${index} carries the members of ${carried.index}, not ${truth.index}`;
    violated('snapshot-membership', text);
  }

  /** A node starts from its disk. */
  restored(node: ObservedNode): void {
    const { disk, snapshot } = node;
    // A log that a newer snapshot is about to replace no longer counts.
    const isBehind = snapshot !== null && disk.log.lastIndex < snapshot.index;
    const stored = isBehind ? [snapshot.membership] : disk.log.memberships;
    this.#versions[node.position] = stored.map(version);
  }

  /** Call before the write reaches the disk. */
  writing(node: ObservedNode, batch: Persist): void {
    const { reset, truncateFrom } = batch;
    if (reset !== null) this.#versions[node.position] = [version(reset.membership)];
    const versions = (this.#versions[node.position] ??= []);
    if (truncateFrom !== null) {
      while ((versions.at(-1)?.index ?? 0) >= truncateFrom) versions.pop();
    }
    for (const entry of batch.entries) {
      if (!isMembership(entry)) continue;
      const next = version(entry);
      this.#changing(node, this.#latest(node), next);
      versions.push(next);
    }
  }

  /**
   * All effects of the step have been executed. A write comes before the commit that allowed it.
   */
  settled(node: ObservedNode): void {
    const latest = this.#versions[node.position]?.at(-1)?.index ?? 0;
    if (node.membershipIndex !== latest) {
      const text = `${node.id} goes by the members of ${node.membershipIndex}, its log says ${latest}`;
      violated('membership-change', text);
    }
    if (this.#mustBeCommitted > this.#committed.lastIndex) {
      const text = `${node.id} changes again, ${this.#mustBeCommitted} is not committed`;
      violated('membership-change', text);
    }
  }

  /**
   * Whether the nodes for which `has` is true form a majority of the latest membership in this
   * node's log up to the index `at`. It also gets the recorded directory, if there are records.
   */
  isMajority(
    node: ObservedNode,
    has: (id: NodeId, directory?: DirectoryId) => boolean,
    at = Infinity,
  ): boolean {
    const versions = this.#versions[node.position];
    const { voters, outgoing, directories } =
      versions?.findLast(({ index }) => index <= at) ?? this.#first;
    const counts = (id: NodeId) => directories?.has(id) !== false && has(id, directories?.get(id));
    return (
      isMajorityOf(voters, counts) && (outgoing.length === 0 || isMajorityOf(outgoing, counts))
    );
  }

  #latest(node: ObservedNode): Version {
    return this.#versions[node.position]?.at(-1) ?? this.#first;
  }

  #changing(node: ObservedNode, before: Version, next: Version): void {
    const where = `${node.id} at ${next.index}`;
    this.#mustBeCommitted = Math.max(this.#mustBeCommitted, before.index);
    const { outgoing } = next;
    const { voters } = before;
    const same = isSame(voters, next.voters);
    const again = next.members.find((id) => before.removed.includes(id));
    if (again !== undefined) violated('membership-change', `${where}: ${again} was removed before`);
    for (const id of [...voters, ...before.outgoing]) {
      const recorded = before.directories?.get(id);
      if (recorded === undefined || (next.directories?.get(id) ?? recorded) === recorded) continue;
      violated('membership-change', `${where}: the voter ${id} gets another directory`);
    }
    if (next.voters.length === 0) violated('membership-change', `${where}: nobody votes`);
    if (before.outgoing.length > 0) {
      if (outgoing.length > 0 || !same) {
        violated('membership-change', `${where}: does not end the joint membership`);
      }
    } else if (outgoing.length > 0 && !isSame(outgoing, voters)) {
      violated('membership-change', `${where}: the outgoing half is not what was in force`);
    } else if (outgoing.length === 0 && !same) {
      violated('membership-change', `${where}: voters change without a joint membership`);
    }
  }
}

function isMembership({ kind }: Entry): boolean {
  return kind === 'membership';
}

/**
 * Parses the entry's own bytes: [format, [[id, address, role], ...], outgoing, leaving, removed],
 * and in the second format [origin, flag, [[id, directory, ...], ...]] after them.
 */
function version({ index, data }: StoredMembership): Version {
  const [, members, outgoing, , removed, recorded] = JSON.parse(
    new TextDecoder().decode(data),
  ) as readonly [
    number,
    readonly (readonly [id: NodeId, address: string, role: string])[],
    readonly NodeId[],
    unknown,
    readonly NodeId[],
    (readonly [unknown, unknown, readonly (readonly [NodeId, DirectoryId])[]])?,
  ];
  const voters = members.filter(([, , role]) => role === 'v').map(([id]) => id);
  return {
    index,
    members: members.map(([id]) => id),
    voters,
    outgoing,
    removed,
    ...(recorded && { directories: new Map(recorded[2]) }),
  };
}

function isMajorityOf(ids: readonly NodeId[], has: (id: NodeId) => boolean): boolean {
  return ids.filter(has).length * 2 > ids.length;
}

function isSame(left: readonly NodeId[], right: readonly NodeId[]): boolean {
  return left.length === right.length && left.every((id) => right.includes(id));
}
