import type { Clock } from '@kiwi/kernel';
import type { ReshardChange } from '@kiwi/sharding';
import type { Output } from '../output.ts';
import { progressText } from '../shards/change-text.ts';

/** A file or a pipe gets a line this often. */
const lineEveryMs = 5_000;
const eraseLine = '\r\x1b[K';

/** Shows how a change advances. A terminal gets one line that is rewritten. */
export class ProgressDisplay {
  readonly #output: Output;
  readonly #clock: Clock;
  #shown = { phase: '', text: '', atMs: 0 };
  #waiting: string | null = null;
  #isLineOpen = false;
  #isClosed = false;

  constructor(output: Output, clock: Clock) {
    this.#output = output;
    this.#clock = clock;
  }

  show(change: ReshardChange): void {
    const { phase, waiting } = change;
    if (this.#isClosed) return;
    if (waiting !== null && waiting !== this.#waiting) this.tell(`The change waits: ${waiting}`);
    this.#waiting = waiting;
    const text = progressText(change);
    const atMs = this.#clock.now();
    const shown = this.#shown;
    // The time that is left to retire shards is exact, so one line is enough.
    const isDue = phase === 'moving' && text !== shown.text && atMs - shown.atMs >= lineEveryMs;
    if (this.#output.isTTY === true) {
      // A line that wraps could not be erased.
      this.#output.write(eraseLine + text.slice(0, (this.#output.columns || 80) - 1));
      this.#isLineOpen = true;
    } else if (phase !== shown.phase || isDue) {
      this.#shown = { phase, text, atMs };
      this.tell(text);
    }
  }

  /** Writes lines that stay. */
  tell(text: string): void {
    if (this.#isClosed) return;
    this.#erase();
    this.#output.write(`${text}\n`);
  }

  /** Leaves the terminal clean, and shows nothing from now on. */
  close(): void {
    this.#erase();
    this.#isClosed = true;
  }

  #erase(): void {
    if (this.#isLineOpen) this.#output.write(eraseLine);
    this.#isLineOpen = false;
  }
}
