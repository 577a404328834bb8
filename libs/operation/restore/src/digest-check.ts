import type { RecordedDigest } from '@kiwi/backup';
import type { LogIndex } from '@kiwi/raft-core';
import { matchesSample } from '@kiwi/state-machine';
import type { DigestedState } from '@kiwi/state-machine';

/** Compares a replay with the digests that the cluster took of its own data at the same entries. */
export class DigestCheck {
  matches = 0;
  /** The first entry after which the data differ, or null. */
  #differingIndex: LogIndex | null = null;
  readonly #samples = new Map<LogIndex, string>();

  expect({ index, sample }: RecordedDigest): void {
    this.#samples.set(index, sample);
  }

  /** Call it when the state has all commands up to this one, and nothing else. */
  reached(index: LogIndex, state: DigestedState): void {
    const sample = this.#samples.get(index);
    if (sample === undefined) return;
    this.#samples.delete(index);
    const isEqual = matchesSample(state, sample);
    if (isEqual === true) this.matches++;
    else if (isEqual === false) this.#differingIndex ??= index;
  }

  /** Has a sentence if the data have differed. */
  differences(shard: string | null): string[] {
    const index = this.#differingIndex;
    if (index === null) return [];
    const data = shard === null ? 'The restored data' : `The restored data of shard ${shard}`;
    return [`${data} differ from the digest that the cluster recorded at log entry ${index}.`];
  }
}
