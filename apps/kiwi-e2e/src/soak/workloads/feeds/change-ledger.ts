import type { Outcome } from '../../../harness/outcome.ts';

/** A record as a reader has got it. Its value is the number of the write. */
export interface SeenRecord {
  readonly id: string;
  readonly key: string;
  readonly value: string;
}

export interface Faults {
  /** Acknowledged writes without a record. */
  missed: number;
  /** Further records of one write. */
  repeated: number;
  /** Records of a write that was refused or never sent. */
  invented: number;
  /** Records with an id that does not grow, or behind that of a write that began after theirs. */
  disordered: number;
  /** Readers whose records differ from those of the first, or whose last ones are not the data. */
  divergent: number;
}

/** What the writers have sent, to check what the readers have got. */
export class ChangeLedger {
  readonly #writes: { readonly key: string; outcome: Outcome }[] = [];

  /** Returns the value to write. A key has one write in progress at most. */
  begin(key: string): string {
    return String(this.#writes.push({ key, outcome: 'unknown' }) - 1);
  }

  settle(value: string, outcome: Outcome): void {
    (this.#writes[Number(value)] as { outcome: Outcome }).outcome = outcome;
  }

  count(outcome: Outcome): number {
    return this.#writes.filter((write) => write.outcome === outcome).length;
  }

  /** @param data the value of each key at the end */
  faultsOf(
    readers: readonly (readonly SeenRecord[])[],
    data: ReadonlyMap<string, unknown>,
  ): Faults {
    const faults = { missed: 0, repeated: 0, invented: 0, disordered: 0, divergent: 0 };
    const textOf = (records: readonly SeenRecord[] = []) =>
      records.map(({ id, key, value }) => `${id} ${key} ${value}`).join();
    for (const records of readers) {
      this.#check(records, faults);
      const copy = new Map(records.map(({ key, value }) => [key, value]));
      const isData = [...data].every(([key, value]) => (copy.get(key) ?? null) === value);
      if (!isData || textOf(records) !== textOf(readers[0])) faults.divergent++;
    }
    return faults;
  }

  #check(records: readonly SeenRecord[], faults: Faults): void {
    const seen = new Set<number>();
    const newest = new Map<string, number>();
    for (const [i, { id, key, value }] of records.entries()) {
      const number = Number(value);
      const write = this.#writes[number];
      // A write in doubt may take effect after later ones.
      const isLate = write?.outcome === 'acknowledged' && number < (newest.get(key) ?? -1);
      if (write?.key !== key || write.outcome === 'refused') faults.invented++;
      else if (seen.has(number)) faults.repeated++;
      else if (isLate || !isAbove(id, records[i - 1]?.id ?? '0-0')) faults.disordered++;
      seen.add(number);
      newest.set(key, Math.max(number, newest.get(key) ?? -1));
    }
    faults.missed += this.#writes.filter(
      ({ outcome }, number) => outcome === 'acknowledged' && !seen.has(number),
    ).length;
  }
}

function isAbove(id: string, other: string): boolean {
  const [ms = 0, seq = 0, otherMs = 0, otherSeq = 0] = `${id}-${other}`.split('-').map(Number);
  return (ms - otherMs || seq - otherSeq) > 0;
}
