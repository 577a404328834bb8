/** `gap` means that an earlier batch is missing. Its origin will send both again. */
export type SequenceVerdict = 'next' | 'duplicate' | 'gap';

/**
 * Lets numbered batches run once and in order, however often their origin sends them (Raft thesis,
 * section 6.3). `last` is the sequence of the origin's last batch that counts, or 0.
 */
export function sequenceVerdict(sequence: number, last: number): SequenceVerdict {
  if (sequence <= last) return 'duplicate';
  return sequence === last + 1 ? 'next' : 'gap';
}

/** Names a batch: its node, one life of that node's process, and its number in that life. */
export interface BatchName {
  readonly node: string | number;
  readonly incarnation: string | number;
  readonly sequence: number;
}

/** Consecutive batches of one node. */
interface Run {
  readonly incarnation: BatchName['incarnation'];
  readonly first: number;
  last: number;
}

/**
 * The batches that a leader has appended in its term. It keeps retries out of the log. Across
 * terms, the state machine must decide with {@link sequenceVerdict}.
 */
export class AppendedBatches {
  readonly #runs = new Map<BatchName['node'], Run>();

  /** Batches of an earlier term may be lost. */
  termChanged(): void {
    this.#runs.clear();
  }

  /**
   * Says where a batch stands. `first` means that this term knows no batch before it.
   *
   * @param settled the origin will not send its batches up to this sequence again
   */
  verdict(batch: BatchName, settled: number): SequenceVerdict | 'first' {
    const run = this.#runOf(batch);
    if (run === null) return 'first';
    run.last = Math.max(run.last, settled);
    return sequenceVerdict(batch.sequence, run.last);
  }

  /** Notes that the log has taken a batch. */
  add(batch: BatchName): void {
    const { node, incarnation, sequence } = batch;
    const run = this.#runOf(batch);
    if (run !== null) run.last = sequence;
    else this.#runs.set(node, { incarnation, first: sequence, last: sequence });
  }

  /**
   * An earlier batch may turn out to be missing before the first batch of a term. Its origin then
   * sends from there again, and the run starts over.
   */
  #runOf({ node, incarnation, sequence }: BatchName): Run | null {
    const run = this.#runs.get(node);
    return run?.incarnation === incarnation && sequence >= run.first ? run : null;
  }
}
