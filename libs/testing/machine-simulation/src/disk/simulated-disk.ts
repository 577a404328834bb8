import type { FileSystem } from '@kiwi/checkpoint-storage';
import type { Cancel } from '@kiwi/kernel';
import { MemoryFileSystem, ScriptedCalls, systemError } from '@kiwi/kernel/files';
import type { SeededRandom } from '@kiwi/kernel/testing';
import type { EventLoop } from '../time/event-loop.ts';
import type { Scheduler } from '../time/scheduler.ts';
import { Device } from './device.ts';
import type { DiskOperation } from './device.ts';
import { ProcessDisk } from './process-disk.ts';
import { ProcessCalls } from './system-calls.ts';

const fileNames = {
  'checkpoint-segment': /\/checkpoint\/segment-\d+\.seg$/,
  'checkpoint-manifest': /\/checkpoint\/manifest-\d+$/,
  log: /\/log\/segments\/[^/]+$/,
};

export type FileKind = keyof typeof fileNames;

/** The place of a bit that `flipBit` has changed. */
export interface FlippedBit {
  readonly path: string;
  readonly offset: number;
}

/** The disk of one machine. What a process has written survives its end, but not a power loss. */
export class SimulatedDisk {
  /** Whether `flipBit` has ever damaged a file. */
  hasFlippedBits = false;
  readonly #scheduler: Scheduler;
  readonly #random: SeededRandom;
  readonly #device: Device;

  constructor(scheduler: Scheduler, random: SeededRandom) {
    this.#scheduler = scheduler;
    this.#random = random;
    this.#device = new Device(scheduler, random);
  }

  /** The disk as the process with this event loop sees it. */
  attach(loop: EventLoop): ProcessDisk {
    return new ProcessDisk(new ProcessCalls(this.#device, loop));
  }

  /** The files as a check sees them. A read takes no time and meets no fault. Nothing changes. */
  get view(): FileSystem {
    const ignore = () => Promise.resolve();
    const refuse = (path: string) => Promise.reject(systemError('EROFS', path));
    return Object.assign(new MemoryFileSystem(new ScriptedCalls(this.#device.tree, () => null)), {
      create: refuse,
      rename: refuse,
      createDirectory: ignore,
      remove: ignore,
      syncDirectory: ignore,
    });
  }

  /** Drops or tears what was not synced. End the processes first. */
  losePower(keptShare?: number): void {
    this.#device.losePower(keptShare);
  }

  /** Puts an empty disk in its place. End the processes first. */
  wipe(): void {
    this.#device.wipe();
  }

  /** Takes a snapshot of the volume. The result puts it back, once the processes have ended. */
  snapshot(): () => void {
    const copy = this.#copyOfFiles();
    return () => {
      this.#device.wipe();
      this.#device.tree = copy;
    };
  }

  /** Makes this unused disk a snapshot of another. */
  copyFrom(other: SimulatedDisk): void {
    this.#device.tree = other.#copyOfFiles();
  }

  #copyOfFiles(): Device['tree'] {
    const keeps = () => true;
    return this.#device.tree.afterPowerLoss({
      keepsChangeOfNames: keeps,
      keptSize: (_synced, size) => size,
      keepsSector: keeps,
    });
  }

  /** Makes each operation take this many times as long. */
  slowDown(factor: number): Cancel {
    this.#device.slowness = factor;
    return () => void (this.#device.slowness = 1);
  }

  /** Adds this time to each sync. */
  delaySyncs(delayMs: number): Cancel {
    this.#device.syncDelayMs = delayMs;
    return () => void (this.#device.syncDelayMs = 0);
  }

  /** Completes no operation for this time. */
  stall(durationMs: number): void {
    const until = this.#scheduler.now + durationMs;
    this.#device.stalledUntil = Math.max(this.#device.stalledUntil, until);
  }

  /** Completes no write to such files for this time. */
  stallWrites(fileKind: FileKind, durationMs: number): void {
    const until = this.#scheduler.now + durationMs;
    this.#device.stalledWrites = { paths: fileNames[fileKind], until };
  }

  /** Makes the volume so small that a node keeps a reserve on it. Call it before the start. */
  shrinkTo(bytes: number): void {
    this.#device.volumeBytes = this.#device.bytesMax = bytes;
    this.#device.allowsReserve = true;
  }

  /** Lets another program take all space but this. Files that are removed make room again. */
  fill(freeBytes: number): Cancel {
    this.#device.bytesMax = this.#device.tree.bytesIn('/') + freeBytes;
    return () => void (this.#device.bytesMax = Infinity);
  }

  /** Makes this share of the attempts to open, measure or read such files fail with `EIO`. */
  failReads(fileKind: FileKind, share = 1): Cancel {
    return this.intercept(
      ({ kind, path }) =>
        kind === 'read' && fileNames[fileKind].test(path) && this.#random.chance(share),
    );
  }

  /**
   * Changes one bit of such a file for good, also for a process that has it open. The bit may lie
   * in data that nobody needs any more. It returns null if there is no such file with content.
   */
  flipBit(fileKind: FileKind): FlippedBit | null {
    const bit = this.#device.tree.flipBit((path) => fileNames[fileKind].test(path), this.#random);
    this.hasFlippedBits ||= bit !== null;
    return bit;
  }

  /** Calls the observer when an operation begins. If it returns true, that fails with `EIO`. */
  intercept(observer: (operation: DiskOperation) => boolean): Cancel {
    this.#device.observers.add(observer);
    return () => void this.#device.observers.delete(observer);
  }
}

/** Whether a full or failing disk has caused the error. */
export function isDiskError(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  return /(ENOSPC|EIO): .*on the disk in memory/.test(error.message) || isDiskError(error.cause);
}
