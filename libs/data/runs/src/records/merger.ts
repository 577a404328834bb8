import { compare } from './record-view.ts';
import type { RecordView } from './record-view.ts';

/** What a step found. After `stalled`, the caller loads the missing data and repeats the step. */
export type Step = 'record' | 'stalled' | 'end';

/** Walks over records and tombstones in order. It starts before the first one. */
export interface Cursor {
  readonly record: RecordView;
  next(): Step;
}

interface Input {
  readonly cursor: Cursor;
  readonly record: RecordView;
  readonly age: number;
}

/** Walks over several cursors at once, and shows only the newest version of each record. */
export class Merger {
  /** Ordered by their records, the newer first. Only those up to `#moving` are out of order. */
  readonly #inputs: Input[];
  /** The input that must move next. */
  #moving: number;
  /** Whether the inputs before `#moving` have yet to move to their first record. */
  #isStarting = true;

  /** @param cursors from the newest to the oldest */
  constructor(cursors: readonly Cursor[]) {
    this.#inputs = cursors.map((cursor, age) => ({ cursor, record: cursor.record, age }));
    this.#moving = cursors.length - 1;
  }

  /** The record or tombstone that the last step found. */
  get record(): RecordView {
    return (this.#inputs[0] as Input).record;
  }

  next(): Step {
    const inputs = this.#inputs;
    while (inputs.length > 0) {
      const step = (inputs[this.#moving] as Input).cursor.next();
      if (step === 'stalled') return step;
      if (step === 'end') inputs.splice(this.#moving, 1);
      else this.#sink(this.#moving);
      if (this.#isStarting && this.#moving-- > 0) continue;
      this.#isStarting = false;
      const isShadowing =
        inputs.length > 1 && compare(this.record, (inputs[1] as Input).record) === 0;
      this.#moving = isShadowing ? 1 : 0;
      if (!isShadowing && inputs.length > 0) return 'record';
    }
    return 'end';
  }

  #sink(from: number): void {
    const inputs = this.#inputs;
    const input = inputs[from] as Input;
    let at = from;
    for (; at + 1 < inputs.length; at++) {
      const next = inputs[at + 1] as Input;
      if ((compare(input.record, next.record) || input.age - next.age) < 0) break;
      inputs[at] = next;
    }
    if (at !== from) inputs[at] = input;
  }
}
