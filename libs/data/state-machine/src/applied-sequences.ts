import { sequenceVerdict } from '@kiwi/raft-core';
import type { SequenceVerdict } from '@kiwi/raft-core';
import type { BatchOrigin } from './entry/batch-header.ts';

/**
 * - `next`: the batch follows the last one of its origin and is applied.
 * - `duplicate`: it has been applied before. Its origin sent it again after a change of leader.
 * - `gap`: an earlier batch is missing. Its origin will send both again.
 * - `stale`: it comes from an earlier incarnation of the node's process, whose clients are gone.
 */
export type Verdict = SequenceVerdict | 'stale';

/** A fence advances the sequence of a node by this much, far more than it has batches in flight. */
export const fenceGap = 2 ** 16;

/**
 * Whether a batch would be applied although its origin was forgotten: it is the first one, or the
 * first after late fences. The leader must not append such a batch of a removed member.
 */
export function opensSequence({ sequence }: BatchOrigin): boolean {
  return sequence % fenceGap === 1;
}

/**
 * Applies batches exactly once. The last applied batch of every node is part of the replicated
 * state. A node may send a batch several times; only the next one in sequence is applied. This
 * corresponds to the client sessions of the Raft thesis (section 6.3), per node instead of per
 * client.
 */
export class AppliedSequences {
  readonly #last = new Map<number, { incarnation: number; sequence: number }>();

  /** Decides whether to apply a batch, and records it if so. */
  admit(origin: BatchOrigin): Verdict {
    const last = this.#last.get(origin.node);
    if (last === undefined || origin.incarnation > last.incarnation) {
      if (origin.sequence !== 1) return 'gap';
      this.#last.set(origin.node, { incarnation: origin.incarnation, sequence: 1 });
      return 'next';
    }
    if (origin.incarnation < last.incarnation) return 'stale';
    const verdict = sequenceVerdict(origin.sequence, last.sequence);
    if (verdict === 'next') last.sequence = origin.sequence;
    return verdict;
  }

  /**
   * Makes all batches that a run of a node has in flight duplicates. Returns `began` when this is
   * the first that the log hears of the run.
   */
  fence({ node, incarnation }: Omit<BatchOrigin, 'sequence'>): 'began' | 'fenced' | 'stale' {
    const last = this.#last.get(node);
    if (last !== undefined && last.incarnation > incarnation) return 'stale';
    const sequence = this.lastSequence(node, incarnation) + fenceGap;
    this.#last.set(node, { incarnation, sequence });
    return last?.incarnation === incarnation ? 'fenced' : 'began';
  }

  /** Drops the origin of a removed member; see {@link opensSequence}. */
  forget(node: number): void {
    this.#last.delete(node);
  }

  /** Infers a fence from the batch after it, for a copy that sees only the headers of batches. */
  inferFence({ node, incarnation, sequence }: BatchOrigin): void {
    if (sequence - this.lastSequence(node, incarnation) < fenceGap / 2) return;
    this.#last.set(node, { incarnation, sequence: sequence - 1 });
  }

  /** The last batch of each node, in the order of their first batches. Part of a checkpoint. */
  list(): readonly BatchOrigin[] {
    return Array.from(this.#last, ([node, { incarnation, sequence }]) => ({
      node,
      incarnation,
      sequence,
    }));
  }

  /** Restores the result of `list`, possibly from another node. */
  replaceWith(origins: readonly BatchOrigin[]): void {
    this.#last.clear();
    for (const { node, incarnation, sequence } of origins) {
      this.#last.set(node, { incarnation, sequence });
    }
  }

  /** The highest incarnation of a node that the log has heard of, or 0. */
  lastIncarnation(node: number): number {
    return this.#last.get(node)?.incarnation ?? 0;
  }

  /** The sequence of the last applied batch of a node's incarnation, or 0 when there is none. */
  lastSequence(node: number, incarnation: number): number {
    const last = this.#last.get(node);
    return last !== undefined && last.incarnation === incarnation ? last.sequence : 0;
  }
}
