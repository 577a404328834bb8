import { AppendedBatches } from '@kiwi/raft-core';
import type { RaftNode } from '@kiwi/raft-core';
import { eraseStamp, isStamped, readBatchHeader, stampBatch } from '@kiwi/state-machine';
import type { AppliedSequences, BatchOrigin } from '@kiwi/state-machine';

/**
 * The result of passing a batch to the leader. `appended` does not mean committed. `gap`: an
 * earlier batch is missing.
 */
export type IntakeResult = 'appended' | 'duplicate' | 'gap' | 'notLeader' | 'overloaded';

/** The clock with which a leader stamps batches. */
export interface LeaderClock {
  /** An integer in Unix microseconds. It may go back. */
  nowUs(): number;
  /** Whether batches must wait because the time is unknown, or the log's is being set back. */
  isUnsettled(): boolean;
}

/** What the leader does around a batch that may run a script. */
interface ScriptHooks {
  /** Returns false if the batch must wait. */
  prepare(): boolean;
  appended(batch: BatchOrigin): void;
}

export interface IntakeHooks {
  /** Whether a batch may be appended now. */
  readonly admits: (batch: BatchOrigin) => boolean;
  /** It may append an entry ahead of the batch. */
  readonly beforeAppend: () => void;
  readonly aroundScripts: ScriptHooks;
}

/**
 * The leader's part in the life of a batch: stamps it with time and seed, and appends it. It never
 * appends a batch twice in the same term, or before its predecessor. Across terms, the sequence
 * check at apply decides.
 */
export class LeaderIntake {
  readonly #hooks: IntakeHooks;
  readonly #clock: LeaderClock;
  readonly #random: () => number;
  readonly #applied: Pick<AppliedSequences, 'lastSequence'>;
  readonly #appended = new AppendedBatches();

  constructor(
    clock: LeaderClock,
    random: () => number,
    applied: Pick<AppliedSequences, 'lastSequence'>,
    hooks: IntakeHooks,
  ) {
    this.#clock = clock;
    this.#random = random;
    this.#applied = applied;
    this.#hooks = hooks;
  }

  /** A new term has begun. Batches appended in the last term may be lost. */
  termChanged(): void {
    this.#appended.termChanged();
  }

  /** Stamps `entry` and appends it. From then on, the bytes belong to the log. */
  append(node: RaftNode, entry: Buffer, mayRunScript = false): IntakeResult {
    const batch = readBatchHeader(entry);
    // A batch that this term has refused may be committed as an entry of an earlier term. Its
    // origin then never sends it again.
    const applied = this.#applied.lastSequence(batch.node, batch.incarnation);
    const verdict = this.#appended.verdict(batch, applied);
    if (verdict === 'duplicate' || verdict === 'gap') return verdict;
    if (this.#clock.isUnsettled()) return 'overloaded';
    const { admits, beforeAppend, aroundScripts } = this.#hooks;
    if (!admits(batch)) return 'overloaded';
    if (mayRunScript && !aroundScripts.prepare()) return 'overloaded';
    beforeAppend();
    // An entry that was appended in an earlier term may still be in the log, so its bytes must not
    // change.
    const own = isStamped(entry) ? Buffer.from(entry) : entry;
    const nowUs = this.#clock.nowUs();
    stampBatch(own, Math.floor(nowUs / 1000), this.#random() * 0x100000000, nowUs % 1000);
    const result = node.offer([own]);
    // The entry will be submitted again. Without its stamp, it need not be copied then.
    if (result === 'overloaded') eraseStamp(own);
    if (result !== 'accepted') return result;
    this.#appended.add(batch);
    if (mayRunScript) aroundScripts.appended(batch);
    return 'appended';
  }
}
