import { basename, dirname } from 'node:path';
import { FileTree, MemoryFileSystem, ScriptedCalls } from '@kiwi/kernel/files';
import type { CallKind, DiskFault, Survival } from '@kiwi/kernel/files';
import { SeededRandom } from '@kiwi/kernel/testing';
import { parseFileName } from '../files/file-names.ts';
import type { FileSystem } from '../files/file-system.ts';

export type { DiskFault };

export interface DiskOperation {
  /** Counted from 1 since the start of the process. */
  readonly step: number;
  readonly kind: Exclude<CallKind, 'create-directory'>;
  readonly path: string;
}

/**
 * Which unsynced changes reach the disk at a power failure: none, all, or a random choice, some of
 * them torn and in any order.
 */
export type PowerLoss = 'nothing' | 'everything' | { readonly seed: number };

/** The place of a bit that `flipBit` has changed. */
export interface FlippedBit {
  readonly path: string;
  readonly offset: number;
}

/** The files of specs are smaller than a real sector, and they must tear too. */
const geometry = { blockBytes: 1, sectorBytes: 8 };

/** A disk in memory that can lose unsynced contents and, separately, names. */
export class SimulatedDisk {
  #tree: FileTree;
  readonly #readFaults = new Set<{ readonly affects: (path: string) => boolean }>();

  constructor(files: ReadonlyMap<string, Uint8Array> = new Map()) {
    this.#tree = new FileTree(files, geometry);
  }

  /** The files as processes see them. */
  files(): ReadonlyMap<string, Uint8Array> {
    return this.#tree.contentsIn('/');
  }

  has(path: string): boolean {
    return this.#tree.find(path) !== undefined;
  }

  /**
   * The disk as a process sees it. `fault` is called before each operation. After a `kill` the
   * process can do nothing more.
   */
  process(fault: (operation: DiskOperation) => DiskFault | null = () => null): FileSystem {
    let step = 0;
    const calls = new ScriptedCalls(this.#tree, (kind, path) => {
      if (kind === 'create-directory') return null;
      const wanted = fault({ step: ++step, kind, path });
      const isRefused = kind === 'read' && this.refusesRead(path);
      return wanted ?? (isRefused ? { kind: 'fail', code: 'EIO' } : null);
    });
    return new MemoryFileSystem(calls);
  }

  /** The disk after a power failure. This object does not change. */
  afterPowerLoss(loss: PowerLoss): SimulatedDisk {
    const disk = new SimulatedDisk();
    disk.#tree = this.#tree.afterPowerLoss(survivalOf(loss));
    return disk;
  }

  /** Changes a file under running processes, or removes it if `content` is null. */
  damage(path: string, content: Uint8Array | null): void {
    const file = this.#tree.file(path);
    if (content !== null) return file.reset(content);
    const { entries, durableEntries } = this.#tree.folder(dirname(path));
    for (const names of [entries, durableEntries]) names.delete(basename(path));
  }

  /** Makes reads of these files fail with `EIO` in all processes, until the result is called. */
  failReads(affects: (path: string) => boolean = () => true): () => void {
    const fault = { affects };
    this.#readFaults.add(fault);
    return () => void this.#readFaults.delete(fault);
  }

  refusesRead(path: string): boolean {
    return [...this.#readFaults].some(({ affects }) => affects(path));
  }

  /** Changes one stored bit, chosen by the seed, in a file of this kind. Null if there is none. */
  flipBit(kind: 'segment' | 'manifest', seed: number): FlippedBit | null {
    const isOfKind = (path: string): boolean => parseFileName(basename(path))?.kind === kind;
    return this.#tree.flipBit(isOfKind, new SeededRandom(seed));
  }
}

function survivalOf(loss: PowerLoss): Survival {
  if (typeof loss === 'string') {
    const keeps = (): boolean => loss === 'everything';
    const keptSize = (synced: number, size: number): number => (keeps() ? size : synced);
    return { keepsChangeOfNames: keeps, keptSize, keepsSector: keeps };
  }
  const random = new SeededRandom(loss.seed);
  const sectorShare = random.pick([0.5, 0.9, 1]);
  return {
    keepsChangeOfNames: () => random.chance(0.5),
    reordersNames: true,
    keptSize: (synced, size) => random.pick([synced, random.integer(synced, size), size]),
    keepsSector: () => random.chance(sectorShare),
  };
}
