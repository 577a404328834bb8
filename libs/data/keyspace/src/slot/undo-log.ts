import type { Arena } from '../arena/arena.ts';
import type { Latin1Buffer } from '../arena/latin1-buffer.ts';
import type { PageMark } from './entry-pages.ts';
import { tombstoneFlag } from './entry.ts';
import type { PartContent } from './part-content.ts';

/** A run of entries in memory, and its position in the copy. */
interface CopiedRun {
  readonly memory: Latin1Buffer;
  readonly from: number;
  readonly to: number;
  readonly shift: number;
}

/**
 * Records what was overwritten in a part since a cut, so that the part can be drawn as it was. This
 * is much smaller than a copy of the part while most changes affect single values.
 */
export class UndoLog {
  /** The bytes and the end of the entries at the cut. */
  readonly entryBytes: number;
  readonly end: PageMark;
  /** Returns a buffer for a copy, if the part is rebuilt before it is drawn. */
  readonly allocate: (length: number) => Latin1Buffer;
  /** Slab, offset and old content of each overwritten value. */
  private readonly buckets: number[] = [];
  private readonly texts: string[] = [];
  /** Slab and offset of each removed entry. */
  private readonly removed: number[] = [];
  private bytes = 0;

  constructor(entryBytes: number, end: PageMark, allocate: (length: number) => Latin1Buffer) {
    this.entryBytes = entryBytes;
    this.end = end;
    this.allocate = allocate;
  }

  /** Whether a copy would not be larger than this log. */
  get isLong(): boolean {
    return this.bytes * 2 > this.entryBytes;
  }

  /** Must be called before the bytes of a value are overwritten. */
  keep(memory: Latin1Buffer, slab: number, at: number, length: number): void {
    this.buckets.push(slab, at);
    this.texts.push(memory.latin1Slice(at, at + length));
    this.bytes += length;
  }

  /** Must be called before an entry becomes a tombstone. */
  entryRemoved(slab: number, at: number): void {
    this.removed.push(slab, at);
    this.bytes++;
  }

  /**
   * Makes a copy as of the cut.
   *
   * @param forEachRun calls back for the runs of live entries, up to `end`
   */
  copy(
    arena: Arena,
    content: PartContent,
    forEachRun: (visit: (memory: Latin1Buffer, from: number, to: number) => void) => void,
  ): void {
    const runs: CopiedRun[] = [];
    this.toggleRemoved(arena);
    forEachRun((memory, from, to) => {
      runs.push({ memory, from, to, shift: content.end - from });
      content.append(memory, from, to);
    });
    this.toggleRemoved(arena);
    // The loop runs backwards: if a value was overwritten twice, the first record is the oldest.
    for (let i = this.texts.length - 1; i >= 0; i--) {
      const memory = arena.bytes[this.buckets[2 * i] as number] as Latin1Buffer;
      const at = this.buckets[2 * i + 1] as number;
      for (const run of runs) {
        if (run.memory !== memory || at < run.from || at >= run.to) continue;
        content.bytes.latin1Write(this.texts[i] as string, at + run.shift);
        break;
      }
    }
  }

  /** Restores the entries removed since the cut, or removes them again. */
  private toggleRemoved(arena: Arena): void {
    const { removed } = this;
    for (let i = 0; i < removed.length; i += 2) {
      const memory = arena.bytes[removed[i] as number] as Latin1Buffer;
      const at = removed[i + 1] as number;
      memory[at] = (memory[at] as number) ^ tombstoneFlag;
    }
  }
}
