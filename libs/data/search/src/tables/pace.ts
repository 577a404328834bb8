/** The work of one step. A unit is about a nanosecond. */
const stepWork = 200_000;

/** Loops over documents or postings look at their pace after this many. */
export const pieceLength = 2048;

/** Counts work, so that steps end after about 0.2 ms, and at the same places in every run. */
export class Pace {
  private left = stepWork;

  /** Notes work that is done, where the caller cannot yield. */
  spend(work: number): void {
    this.left -= work;
  }

  /** Notes work that is done, and says whether the caller must yield. */
  isDue(work: number): boolean {
    this.left -= work;
    if (this.left > 0) return false;
    this.left = stepWork;
    return true;
  }
}
