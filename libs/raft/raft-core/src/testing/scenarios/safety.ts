import { decodeVote } from '../../core/rebuild-point.ts';
import { InvariantViolation } from '../../errors.ts';
import type { Entry, LogIndex, Membership, NodeId, Term } from '../../core/types.ts';
import { Quorum } from '../../core/quorum.ts';
import { textOf } from './describe.ts';
import { entryAt, lastIndexOf } from './disk.ts';
import type { DiskImage } from './disk.ts';

/** The part of a node that the checks use. */
export interface CheckedNode {
  readonly id: NodeId;
  readonly log: DiskImage;
  readonly durable: DiskImage;
}

/**
 * Checks the safety properties of Raft (paper, figure 3) independently of the core while a scenario
 * runs, so that the transcript of a violation is never accepted as the expected one.
 */
export class Safety {
  readonly #leaders = new Map<Term, NodeId>();
  /** The chosen candidate by term and voter. */
  readonly #votes = new Map<string, NodeId>();
  readonly #committed: Entry[] = [];

  /** The highest index that any node has ever known to be committed. */
  get committedIndex(): LogIndex {
    return this.#committed.length;
  }

  /** Checks election safety and leader completeness. */
  elected({ id, log }: CheckedNode, term: Term): void {
    const other = this.#leaders.getOrInsert(term, id);
    check(other === id, `${other} and ${id} both lead term ${term}`);
    for (const entry of this.#committed) {
      const held = entry.index <= log.baseIndex || isSame(entryAt(log, entry.index), entry);
      check(held || entry.term > term, `${id} leads term ${term} without committed ${at(entry)}`);
    }
  }

  /**
   * Checks a vote when it is sent: it must be on disk, and the only one of its voter in this term.
   */
  voted({ id, durable }: CheckedNode, candidate: NodeId, term: Term): void {
    const { hardState } = durable;
    const isDurable =
      hardState.term > term ||
      (hardState.term === term && decodeVote(hardState).votedFor === candidate);
    check(isDurable, `the vote of ${id} for ${candidate} in term ${term} is not on its disk`);
    const key = `${term} ${id}`;
    const other = this.#votes.getOrInsert(key, candidate);
    check(other === candidate, `${id} votes for ${other} and ${candidate} in term ${term}`);
  }

  /**
   * Checks an acknowledgement when it is sent: its entries must be on disk, unless a later term has
   * overtaken them.
   */
  acknowledged({ id, durable }: CheckedNode, index: LogIndex, term: Term): void {
    const isDurable = durable.hardState.term > term || lastIndexOf(durable) >= index;
    check(isDurable, `${id} acknowledges ${index}, which is not on its disk`);
  }

  /** Checks a commit by counting: a majority of the disks (of both halves) must have the entry. */
  counted(nodes: readonly CheckedNode[], index: LogIndex, membership: Membership): void {
    const entry = this.#committed[index - 1];
    const holders = new Set(
      nodes
        .filter(
          ({ durable }) => durable.baseIndex >= index || isSame(entryAt(durable, index), entry),
        )
        .map(({ id }) => id),
    );
    const { incoming, outgoing } = new Quorum(membership);
    check(
      isMajority(incoming, holders) && (outgoing.length === 0 || isMajority(outgoing, holders)),
      `${index} counts as committed, but only ${[...holders].join(' ')} hold it on disk`,
    );
  }

  /**
   * Checks the entries that a node considers committed: they must be the same as on all other
   * nodes, in the same order.
   */
  committed({ id, log }: CheckedNode, from: LogIndex, to: LogIndex): void {
    for (let index = from; index <= to; index++) {
      const entry = entryAt(log, index);
      check(entry !== undefined, `${id} commits ${index}, which its log does not hold`);
      const known = this.#committed[index - 1] ?? entry;
      check(isSame(entry, known), `${id} commits ${at(entry)} where ${at(known)} was committed`);
      check(index <= this.#committed.length + 1, `${id} commits ${index} out of order`);
      this.#committed[index - 1] = entry;
    }
  }

  /**
   * Checks state machine safety: an applied or installed state must result from the committed
   * entries up to its index.
   */
  applied(id: NodeId, index: LogIndex, state: readonly string[]): void {
    const commands = this.#committed.slice(0, index).filter(({ kind }) => kind === 'command');
    const expected = commands.map(({ data }) => textOf(data));
    check(
      state.join() === expected.join(),
      `${id} has applied ${state.join()} up to ${index}, where ${expected.join()} was committed`,
    );
  }

  /** Checks log matching: two logs with the same term at an index must be equal up to there. */
  match(nodes: readonly CheckedNode[]): void {
    for (const [i, a] of nodes.entries()) {
      for (const b of nodes.slice(i + 1)) matchLogs(a, b);
    }
  }
}

function matchLogs(a: CheckedNode, b: CheckedNode): void {
  let mustAgree = false;
  const first = Math.max(a.log.baseIndex, b.log.baseIndex) + 1;
  for (let i = Math.min(lastIndexOf(a.log), lastIndexOf(b.log)); i >= first; i--) {
    const x = entryAt(a.log, i);
    const y = entryAt(b.log, i);
    if (x?.term === y?.term) mustAgree = true;
    check(
      !mustAgree || isSame(x, y),
      `the logs of ${a.id} and ${b.id} differ below a common entry`,
    );
  }
}

function isMajority(voters: readonly NodeId[], holders: ReadonlySet<NodeId>): boolean {
  return voters.filter((id) => holders.has(id)).length * 2 > voters.length;
}

function isSame(a: Entry | undefined, b: Entry | undefined): boolean {
  if (a === undefined || b === undefined) return false;
  return (
    a.index === b.index &&
    a.term === b.term &&
    a.kind === b.kind &&
    a.data.length === b.data.length &&
    a.data.every((byte, i) => byte === b.data[i])
  );
}

function at({ index, term }: Entry): string {
  return `${index}@${term}`;
}

function check(condition: boolean, text: string): asserts condition {
  if (!condition) throw new InvariantViolation(text);
}
