import type { SegmentFile } from '@kiwi/log-storage';
import type { EventLoop } from '../time/event-loop.ts';
import type { CachedFile } from './cached-file.ts';
import type { Device, DiskOperation } from './device.ts';
import { systemError } from './system-error.ts';

/** Runs the disk operations of one process, in virtual time and with the faults of the device. */
export class SystemCalls {
  readonly device: Device;
  readonly loop: EventLoop;
  readonly #inFlight = new Set<() => void>();

  constructor(device: Device, loop: EventLoop) {
    this.device = device;
    this.loop = loop;
    // The operating system may or may not complete an operation of a process that dies.
    loop.onEnd(() => {
      for (const complete of this.#inFlight) if (device.random.chance(0.5)) complete();
    });
  }

  /** @param failing what happens in place of `work` when the device refuses the operation */
  run<T>(
    kind: DiskOperation['kind'],
    path: string,
    work: () => T,
    failing?: () => void,
  ): Promise<T> {
    const operation = { kind, path };
    const { device, loop } = this;
    return new Promise((resolve, reject) => {
      if (loop.state === 'ended') return;
      const isRefused = device.refuses(operation);
      const complete = (): void => {
        this.#inFlight.delete(complete);
        try {
          const result = isRefused ? fail(path, failing) : work();
          if (loop.state !== 'ended') resolve(result);
        } catch (error) {
          if (loop.state !== 'ended') reject(error as Error);
        }
      };
      this.#inFlight.add(complete);
      loop.after(device.drawLatencyMs(operation), complete);
    });
  }

  /** As `run`, for a synchronous call. It takes no time. */
  runNow<T>(kind: DiskOperation['kind'], path: string, work: () => T, failing?: () => void): T {
    if (this.loop.state === 'ended') throw systemError('EBADF', path);
    return this.device.refuses({ kind, path }) ? fail(path, failing) : work();
  }

  handleOf(file: CachedFile, path: string): SegmentFile {
    const writing = (bytes: Uint8Array, position: number): [() => void, () => void] => [
      () => this.#write(file, path, bytes, position),
      () =>
        this.#write(
          file,
          path,
          bytes.subarray(0, this.device.random.below(bytes.length)),
          position,
        ),
    ];
    const write = (bytes: Uint8Array, position: number): Promise<void> =>
      this.run('write', path, ...writing(bytes, position));
    return {
      size: () => Promise.resolve(file.size),
      read: (target, position) => this.run('read', path, () => file.read(target, position)),
      write,
      writeParts: (parts, position) => write(Buffer.concat(parts), position),
      writeNow: (bytes, position) => this.runNow('write', path, ...writing(bytes, position)),
      sync: () => this.run('sync', path, file.beginSync(), () => file.failSync()),
      close: () => Promise.resolve(),
    };
  }

  /** Writes as much as fits. */
  #write(file: CachedFile, path: string, bytes: Uint8Array, position: number): void {
    const room = Math.max(0, file.size + this.device.freeBytes - position);
    file.write(room < bytes.length ? bytes.subarray(0, room) : bytes, position);
    if (room < bytes.length) throw systemError('ENOSPC', path);
  }
}

function fail(path: string, failing?: () => void): never {
  failing?.();
  throw systemError('EIO', path);
}
