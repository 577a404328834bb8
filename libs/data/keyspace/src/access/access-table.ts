import { hash32 } from '@kiwi/datatypes';

/**
 * What is recorded about accesses to a key: the time of the last one or of the last write, or
 * roughly how many there were.
 */
export type AccessKind = 'recency' | 'modification' | 'frequency';

/** How frequency is counted. Both settings may change at any time. The names are those of Redis. */
export interface FrequencySettings {
  /** A higher factor needs more accesses for each step of the counter. */
  readonly lfuLogFactor: number;
  /** The counter drops by one after this many minutes without an access. 0 disables the decay. */
  readonly lfuDecayTimeMinutes: number;
}

/** The initial count of a new key, so that it is not the first to be evicted. */
const newKeyFrequency = 5;
const frequencyMax = 255;
const recencyUnitMs = 100;
/**
 * Keys may be idle for longer than the table exists, because RESTORE says so: up to 6 years. A cell
 * then has room for 7 more years.
 */
const earlierUnits = 2 ** 31;
const minuteMs = 60_000;
/** The initial number of cells. */
const cellsMin = 1 << 12;
/** The table doubles when it would hold more keys per cell than this. */
const keysPerCellMax = 0.5;

/**
 * When or how often each key of a database was accessed on this node. The table belongs to the node
 * and is not replicated.
 *
 * A key's hash selects its cell, and keys may share a cell. This takes 8 to 16 bytes per key, a
 * fifth of what a Map needs. The few resulting errors do not matter, because eviction chooses from
 * samples anyway. The frequency counter is Redis's: logarithmic, with decay.
 */
export class AccessTable {
  readonly kind: AccessKind;
  private readonly settings: FrequencySettings;
  private readonly random: () => number;
  /** Cells store their times relative to this Unix time. */
  private epochMs: number;
  /** The clock of a new node is 0 until its first entry. Cells cannot count from so long ago. */
  private hasTime: boolean;
  private cells: Uint32Array;

  /** @param random uniform in [0, 1) */
  constructor(
    kind: AccessKind,
    settings: FrequencySettings,
    random: () => number,
    nowMs: number,
    keyCount: number,
  ) {
    this.kind = kind;
    this.settings = settings;
    this.random = random;
    this.epochMs = kind !== 'frequency' ? nowMs - earlierUnits * recencyUnitMs : nowMs;
    this.hasTime = nowMs > 0;
    let cells = cellsMin;
    while (keyCount > cells * keysPerCellMax) cells *= 2;
    this.cells = new Uint32Array(cells);
    // Treats existing keys as just accessed, since nothing else is known.
    this.cells.fill(kind !== 'frequency' ? earlierUnits : newKeyFrequency);
  }

  /** An empty table with the same settings. */
  fresh(nowMs: number): AccessTable {
    return new AccessTable(this.kind, this.settings, this.random, nowMs, 0);
  }

  /** Bytes of memory. */
  get bytes(): number {
    return this.cells.byteLength;
  }

  /** Records a new key; `keyCount` includes it. */
  added(key: string, nowMs: number, keyCount: number): void {
    if (!this.hasTime) {
      this.epochMs = this.epochMs + nowMs;
      this.hasTime = nowMs > 0;
    }
    if (keyCount > this.cells.length * keysPerCellMax) this.grow();
    const { cells } = this;
    const cell = hash32(key) & (cells.length - 1);
    if (this.kind !== 'frequency') cells[cell] = this.since(nowMs, recencyUnitMs);
    else cells[cell] = (this.since(nowMs, minuteMs) << 8) | newKeyFrequency;
  }

  modified(key: string, nowMs: number): void {
    if (this.kind === 'modification') this.setIdleMs(key, 0, nowMs);
  }

  accessed(key: string, nowMs: number): void {
    if (this.kind === 'modification') return;
    const { cells } = this;
    const cell = hash32(key) & (cells.length - 1);
    if (this.kind !== 'frequency') cells[cell] = this.since(nowMs, recencyUnitMs);
    else {
      const frequency = this.raised(this.decayed(cells[cell] as number, nowMs));
      cells[cell] = (this.since(nowMs, minuteMs) << 8) | frequency;
    }
  }

  /** Replaces the time of the last access. The table must track times. */
  setIdleMs(key: string, idleMs: number, nowMs: number): void {
    this.cells[hash32(key) & (this.cells.length - 1)] = this.since(nowMs - idleMs, recencyUnitMs);
  }

  /** Replaces the counter. The table must track frequency. */
  setFrequency(key: string, frequency: number, nowMs: number): void {
    const cell = hash32(key) & (this.cells.length - 1);
    this.cells[cell] = (this.since(nowMs, minuteMs) << 8) | frequency;
  }

  /** The time of the last access, in steps of 100 ms. The table must track times. */
  accessedMs(key: string): number {
    const units = this.cells[hash32(key) & (this.cells.length - 1)] as number;
    return this.epochMs + units * recencyUnitMs;
  }

  /** The logarithmic counter, 0 to 255. The table must track frequency. */
  frequency(key: string, nowMs: number): number {
    return this.decayed(this.cells[hash32(key) & (this.cells.length - 1)] as number, nowMs);
  }

  private since(nowMs: number, unitMs: number): number {
    return Math.max(0, Math.floor((nowMs - this.epochMs) / unitMs));
  }

  private decayed(cell: number, nowMs: number): number {
    const { lfuDecayTimeMinutes } = this.settings;
    const frequency = cell & frequencyMax;
    if (lfuDecayTimeMinutes === 0) return frequency;
    const idleMinutes = Math.max(0, this.since(nowMs, minuteMs) - (cell >>> 8));
    return Math.max(0, frequency - Math.floor(idleMinutes / lfuDecayTimeMinutes));
  }

  private raised(frequency: number): number {
    if (frequency >= frequencyMax) return frequencyMax;
    const above = Math.max(0, frequency - newKeyFrequency);
    return this.random() * (above * this.settings.lfuLogFactor + 1) < 1 ? frequency + 1 : frequency;
  }

  /**
   * Doubles the table and copies each cell twice: the next bit of a key's hash selects one of the
   * two.
   */
  private grow(): void {
    const grown = new Uint32Array(2 * this.cells.length);
    grown.set(this.cells, 0);
    grown.set(this.cells, this.cells.length);
    this.cells = grown;
  }
}
