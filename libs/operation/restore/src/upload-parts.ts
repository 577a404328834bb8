import type { UploadPart } from '@kiwi/state-machine';

interface AwaitedUpload {
  /** The parts are stored by offset, because the log may have an entry twice. */
  readonly parts: Map<number, Buffer>;
  readonly listeners: ((frames: Buffer) => void)[];
}

/** Joins the parts of large commands while a log is read backwards. */
export class UploadParts {
  readonly #awaited = new Map<string, AwaitedUpload>();

  get isWaiting(): boolean {
    return this.#awaited.size > 0;
  }

  /** Calls the listener once all parts have been added. An incomplete upload never ran. */
  whenJoined(upload: string, listener: (frames: Buffer) => void): void {
    const awaited = this.#awaited.get(upload);
    if (awaited) awaited.listeners.push(listener);
    else this.#awaited.set(upload, { parts: new Map(), listeners: [listener] });
  }

  add({ upload, offset, totalBytes, bytes }: UploadPart): void {
    const awaited = this.#awaited.get(upload);
    if (awaited === undefined) return;
    awaited.parts.set(offset, bytes);
    if (offset > 0) return;
    this.#awaited.delete(upload);
    const parts = [...awaited.parts].sort(([a], [b]) => a - b);
    const frames = Buffer.concat(parts.map(([, part]) => part));
    if (frames.length === totalBytes) for (const listener of awaited.listeners) listener(frames);
  }
}
