import type { LogIndex, Membership, NodeId } from './types.ts';

/**
 * The deciding voters. In joint consensus there are two halves, and every decision needs a majority
 * of the incoming voters and one of the outgoing voters (Raft paper, section 6).
 */
export class Quorum {
  readonly incoming: readonly NodeId[];
  readonly outgoing: readonly NodeId[];
  /** The voters of both halves without duplicates. */
  readonly voters: readonly NodeId[];

  constructor(membership: Membership) {
    this.incoming = membership.members.filter((m) => m.role === 'voter').map((m) => m.id);
    this.outgoing = membership.outgoing;
    this.voters = [...new Set([...this.incoming, ...this.outgoing])];
  }

  isVoter(id: NodeId): boolean {
    return this.voters.includes(id);
  }

  /** Whether this node alone decides everything. */
  isOnly(id: NodeId): boolean {
    return this.voters.length === 1 && this.voters[0] === id;
  }

  /**
   * Whether the voters for which `has` returns true form a majority (of both halves). Always false
   * without voters.
   */
  reached(has: (id: NodeId) => boolean): boolean {
    return (
      majority(this.incoming, has) && (this.outgoing.length === 0 || majority(this.outgoing, has))
    );
  }

  /** The highest value that a majority (of both halves) has reached. 0 without voters. */
  reachedValue(valueOf: (id: NodeId) => number): LogIndex {
    const incoming = majorityValue(this.incoming, valueOf);
    return this.outgoing.length === 0
      ? incoming
      : Math.min(incoming, majorityValue(this.outgoing, valueOf));
  }
}

function majority(ids: readonly NodeId[], has: (id: NodeId) => boolean): boolean {
  let count = 0;
  for (const id of ids) if (has(id)) count++;
  return ids.length > 0 && count * 2 > ids.length;
}

function majorityValue(ids: readonly NodeId[], valueOf: (id: NodeId) => number): number {
  if (ids.length === 0) return 0;
  // Every commit comes here, and for a few values `sort` takes several times as long.
  const values: number[] = [];
  for (const id of ids) {
    const value = valueOf(id);
    let at = values.length;
    for (; at > 0 && (values[at - 1] as number) < value; at--)
      values[at] = values[at - 1] as number;
    values[at] = value;
  }
  return values[Math.floor(values.length / 2)] ?? 0;
}
