import { NameMap } from '@kiwi/datatypes';

/** Counts names, and holds only those whose count is above zero. */
export class Tally extends NameMap<number> {
  /** Returns the new count. */
  count(name: string, change: 1 | -1): number {
    const count = (this.get(name) ?? 0) + change;
    if (count === 0) this.delete(name);
    else this.set(name, count);
    return count;
  }
}
