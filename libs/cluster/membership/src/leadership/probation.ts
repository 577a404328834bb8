const firstMs = 10_000;
const longestMs = 600_000;
/** Setbacks are forgotten when none has followed for this long. */
const memoryMs = 3_600_000;

/** Says how long a preferred member must be fit before it leads. Repeated setbacks double that. */
export class Probation {
  readonly #setbacks = new Map<string, { readonly count: number; readonly atMs: number }>();

  /** The member has lost the leadership, or has failed to take it. */
  setBack(member: string, atMs: number): void {
    for (const [id, last] of this.#setbacks) {
      if (atMs - last.atMs >= memoryMs) this.#setbacks.delete(id);
    }
    this.#setbacks.set(member, { count: (this.#setbacks.get(member)?.count ?? 0) + 1, atMs });
  }

  /** How much longer a member must wait that has been fit for this time. */
  remainingMs(member: string, fitForMs: number, nowMs: number): number {
    const last = this.#setbacks.get(member);
    if (last === undefined || nowMs - last.atMs >= memoryMs) return firstMs - fitForMs;
    const neededMs = Math.min(firstMs * 2 ** (last.count - 1), longestMs);
    return neededMs - Math.min(fitForMs, nowMs - last.atMs);
  }
}
