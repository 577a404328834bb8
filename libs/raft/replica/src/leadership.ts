type Task = (signal: AbortSignal) => unknown;

/** Runs a program's tasks while its member leads. */
export class Leadership {
  readonly #tasks = new Set<{ readonly task: Task; run: AbortController | null }>();
  #isLeading = false;

  add(task: Task): () => void {
    const entry = { task, run: this.#isLeading ? start(task) : null };
    this.#tasks.add(entry);
    return () => {
      this.#tasks.delete(entry);
      entry.run?.abort();
    };
  }

  set(isLeading: boolean): void {
    if (isLeading === this.#isLeading) return;
    this.#isLeading = isLeading;
    for (const entry of this.#tasks) {
      entry.run?.abort();
      entry.run = isLeading ? start(entry.task) : null;
    }
  }
}

/** An error of the task stays unhandled, unless it only reports the abort. */
function start(task: Task): AbortController {
  const run = new AbortController();
  const { signal } = run;
  void Promise.resolve()
    .then(() => signal.aborted || task(signal))
    .catch((error: unknown) => {
      if (!signal.aborted || (error as Error | null)?.name !== 'AbortError') throw error;
    });
  return run;
}
