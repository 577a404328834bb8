import type { Logger } from '@kiwi/kernel';
import type { Membership, NodeId } from '@kiwi/raft-core';
import { areaName, isSameCursor, startOf } from '@kiwi/state-machine';
import type { DigestCursor, DigestStep } from '@kiwi/state-machine';
import type { DigestQuestion } from '../messages/digest-messages.ts';

/** The first area of a step in which a member left the others. */
interface Dissent {
  readonly area: number;
  /** False if no majority agreed, so that nobody knows who is right. */
  readonly isOutvoted: boolean;
}

/**
 * Compares the digests of one step, area by area. A member that differs takes no part in the later
 * areas, because its step ends elsewhere. Only a quorum of the voters outvotes a member, which then
 * gives up its data. A learner may merely repeat the mistake of the leader that has filled it.
 */
function dissentsOf(
  steps: ReadonlyMap<NodeId, DigestStep>,
  voters: readonly NodeId[],
): Map<NodeId, Dissent> {
  const dissents = new Map<NodeId, Dissent>();
  let members = [...steps].map(([id, { digests }]) => ({ id, digests: new Map(digests) }));
  const areas = new Set(members.flatMap(({ digests }) => [...digests.keys()]));
  for (const area of [...areas].sort((a, b) => a - b)) {
    const votes = members.map(({ digests }) => digests.get(area));
    const majority = members.filter(
      (_, i) => 2 * votes.filter((vote) => vote === votes[i]).length > votes.length,
    );
    const isOutvoted = 2 * majority.filter(({ id }) => voters.includes(id)).length > voters.length;
    for (const member of members) {
      if (!majority.includes(member)) dissents.set(member.id, { area, isOutvoted });
    }
    members = majority;
  }
  return dissents;
}

/** More would tell an operator nothing new. */
const areasPerMemberMax = 8;

/** A member whose state differs from that of the others. */
export interface Difference {
  readonly member: NodeId;
  /** `slot 12`, `scripts` or `users`. */
  readonly area: string;
  /** The log index at which it was last seen. */
  readonly index: number;
  /** False if no majority agreed, so that this member may be the one that is right. */
  readonly isOutvoted: boolean;
}

interface Finding extends Dissent {
  readonly member: NodeId;
  readonly index: number;
  /** The recorded data directory of the member at that time. */
  readonly directory: number | undefined;
  /** The member has agreed from the start of the area up to here. */
  agreedUpTo: DigestCursor | null;
}

/**
 * The differences that this node knows. One ends when its member has agreed on the whole area, or
 * has left the cluster, or has been rebuilt.
 */
export class Differences {
  readonly #logger: Logger;
  #findings: Finding[] = [];

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  get all(): readonly Difference[] {
    return this.#findings.map(describe);
  }

  /** Judges the digests that at least two members have sent for one question. */
  judge(
    { index, from }: DigestQuestion,
    steps: ReadonlyMap<NodeId, DigestStep>,
    membership: Membership,
  ): void {
    const voters = membership.members.filter(({ role }) => role === 'voter').map(({ id }) => id);
    const dissents = dissentsOf(steps, voters);
    this.#end((finding) => {
      const step = steps.get(finding.member);
      const dissentArea = dissents.get(finding.member)?.area ?? Infinity;
      return step !== undefined && dissentArea > finding.area && agrees(finding, from, step.next);
    });
    for (const [member, dissent] of dissents) {
      const directory = directoryOf(membership, member);
      this.#add({ ...dissent, member, index, directory, agreedUpTo: null });
    }
  }

  /** Forgets those who are not members any more. A member alone differs from nobody. */
  keepOnly(membership: Membership): void {
    const ids = membership.members.map(({ id }) => id);
    this.#end(({ member, directory }) => {
      const isRebuilt = directory !== undefined && directory !== directoryOf(membership, member);
      return ids.length === 1 || !ids.includes(member) || isRebuilt;
    });
  }

  #add(finding: Finding): void {
    const ofMember = this.#findings.filter(({ member }) => member === finding.member);
    const known = ofMember.find(({ area }) => area === finding.area);
    if (known === undefined && ofMember.length >= areasPerMemberMax) return;
    if (known === undefined) this.#findings.push(finding);
    else this.#findings[this.#findings.indexOf(known)] = finding;
    if (known?.isOutvoted !== finding.isOutvoted) {
      this.#logger.error('member_differs', { ...describe(finding) });
    }
  }

  #end(hasEnded: (finding: Finding) => boolean): void {
    this.#findings = this.#findings.filter((finding) => {
      if (!hasEnded(finding)) return true;
      const { member, area } = describe(finding);
      this.#logger.info('member_difference_ended', { member, area });
      return false;
    });
  }
}

function directoryOf({ directories }: Membership, id: NodeId): number | undefined {
  return directories?.records.find(({ member }) => member === id)?.directory;
}

/** Notes a step in which the member agreed. Returns true if that completes the area. */
function agrees(finding: Finding, from: DigestCursor, next: DigestCursor): boolean {
  const { area, agreedUpTo } = finding;
  const hasNoGap =
    from.area < area ||
    isSameCursor(from, startOf(area)) ||
    (agreedUpTo !== null && isSameCursor(from, agreedUpTo));
  finding.agreedUpTo = hasNoGap && next.area === area ? next : null;
  return hasNoGap && next.area > area;
}

function describe({ member, area, index, isOutvoted }: Finding): Difference {
  return { member, area: areaName(area), index, isOutvoted };
}
