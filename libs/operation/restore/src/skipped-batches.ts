import type { StoredCheckpoint, StoredLogPiece } from '@kiwi/backup';
import type { LogIndex } from '@kiwi/raft-core';
import {
  batchContent,
  fenceFrame,
  isBatchEntry,
  AppliedSequences,
  readBatchHeader,
  readFence,
} from '@kiwi/state-machine';
import { bufferOf } from './buffer-of.ts';
import { planTo, stateBefore } from './restore-source.ts';
import type { RestoreSource } from './restore-source.ts';

/**
 * Tells which batches apply has skipped, because they were repeated, fenced or out of turn. It
 * decides as apply does, from the origins in a checkpoint and the log after it, but needs no data.
 */
export class SkippedBatches {
  readonly #source: RestoreSource;
  /** Searches go backwards, so one reading of the log answers most questions. */
  #known = { from: 0, to: 0, skipped: new Set<LogIndex>() };

  constructor(source: RestoreSource) {
    this.#source = source;
  }

  /** It is false for an entry that no checkpoint leads to. A restore refuses that entry. */
  async has(index: LogIndex): Promise<boolean> {
    if (index < this.#known.from || index > this.#known.to) {
      const plan = await planTo(this.#source, (checkpoint) => checkpoint.index < index, index);
      if (plan === null || (plan.log.at(-1)?.lastIndex ?? 0) < index) return false;
      const log = plan.log.filter(({ firstIndex }) => firstIndex <= index);
      const skipped = await this.#skippedIn(plan.checkpoint, log);
      this.#known = { from: plan.checkpoint.index + 1, to: index, skipped };
    }
    return this.#known.skipped.has(index);
  }

  async #skippedIn(
    checkpoint: StoredCheckpoint,
    log: readonly StoredLogPiece[],
  ): Promise<Set<LogIndex>> {
    const origins = new AppliedSequences();
    origins.replaceWith((await stateBefore(this.#source, checkpoint)).origins);
    const skipped = new Set<LogIndex>();
    for await (const entries of this.#source.entries(log, checkpoint.index)) {
      for (const { index, kind, data } of entries) {
        if (kind !== 'command' || !isBatchEntry(data)) continue;
        const batch = bufferOf(data);
        if (origins.admit(readBatchHeader(batch)) !== 'next') skipped.add(index);
        else if (batch.includes(fenceFrame)) applyFences(batch, origins);
      }
    }
    return skipped;
  }
}

function applyFences(batch: Buffer, origins: AppliedSequences): void {
  for (const { args } of batchContent(batch).commands) {
    if (args[0] === fenceFrame) origins.fence(readFence(args));
  }
}
