/**
 * Runs one task at the end of the current turn of the event loop, however often it is scheduled.
 */
export class Turn {
  /** Whether the task will run at the end of this turn. */
  isScheduled = false;
  readonly #atEndOfTurn: (task: () => void) => void;
  readonly #task: () => void;

  constructor(atEndOfTurn: (task: () => void) => void, work: () => void) {
    this.#atEndOfTurn = atEndOfTurn;
    this.#task = () => {
      this.isScheduled = false;
      work();
    };
  }

  schedule(): void {
    if (this.isScheduled) return;
    this.isScheduled = true;
    this.#atEndOfTurn(this.#task);
  }
}
