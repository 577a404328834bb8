import type { ClaimLine } from './claim-line.ts';
import { inOrderOfArrival } from './line.ts';
import { isLower, NeedTree } from './need-tree.ts';
import type { Waiter } from './waiters.ts';

/**
 * The waiting commands that time alone can serve. Whether one is due follows from the data and the
 * log's clock. The times kept here only spare that question, so a member that starts without them
 * serves the same commands in the same entries.
 */
export class TimedWaiters {
  /** No waiter of a line is due before its time. */
  readonly #lines = new NeedTree<ClaimLine, number>(isLower);

  /** No command is due before this time. */
  get nextMs(): number {
    return this.#lines.least ?? Infinity;
  }

  reset(line: ClaimLine): void {
    this.#lines.set(line, 0);
  }

  /** Call it when the log's clock was set back. */
  resetAll(): void {
    for (const line of this.#lines.all()) this.reset(line);
  }

  remove(line: ClaimLine): void {
    this.#lines.delete(line);
  }

  /** The commands that are due, in order of arrival. The caller serves each before it goes on. */
  *due(nowMs: number): Generator<Waiter, void, undefined> {
    const taken = new Set<ClaimLine>();
    const takeDueLines = () =>
      this.#lines
        .all((dueMs) => dueMs <= nowMs)
        .filter((line) => {
          const { dueMs } = line;
          const isDue = dueMs <= nowMs;
          if (isDue) taken.add(line);
          this.#lines.set(line, isDue ? Infinity : dueMs);
          return isDue;
        });
    yield* inOrderOfArrival(takeDueLines(), takeDueLines);
    for (const line of taken) if (!line.isEmpty) this.#lines.set(line, line.dueMs);
  }
}
