/** Counts how often read keys existed. It belongs to the node and is not replicated. */
export class LookupCounter {
  hits = 0;
  misses = 0;
  /**
   * What a lookup counts: 1 for commands that only read, 0 for commands that write. The caller sets
   * it before each command.
   */
  weight: 0 | 1 = 0;

  /** Whether lookups count as accesses to the key. False for clients with CLIENT NO-TOUCH. */
  touches = true;

  reset(): void {
    this.hits = this.misses = 0;
  }
}
