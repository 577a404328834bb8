import { EntryFormatError } from '../entry/batch-header.ts';
import type { LoggedCommands } from '../entry/logged-commands.ts';
import { isPrefixFrame, noStamp, selectFrame, stampFrame } from '../entry/prefix-frames.ts';
import type { Executor } from '../executor.ts';
import type { Frame, FrameSource } from '../frames/frame-source.ts';
import { isLogFrame } from '../frames/frame-table.ts';
import { EntryCommands } from './entry-commands.ts';

interface EntryFramesHost {
  readonly executor: Executor;
  readonly commands: LoggedCommands;
}

/** The frames of a batch or an upload, read from their bytes. */
export class EntryFrames implements FrameSource {
  readonly reply = null;
  epoch = 0;
  stamp = noStamp;
  readonly #host: EntryFramesHost;
  readonly #commands: EntryCommands;
  readonly #expectedCount: number | null;
  #count = 0;
  #db = 0;
  #current: Frame | null = null;
  /** The frames that `peek` has read, the last one first. */
  #ahead: Frame[] = [];
  #upload: EntryFrames | null = null;

  /** @param expectedCount null for an upload, which has no header */
  constructor(host: EntryFramesHost, frames: Buffer, expectedCount: number | null) {
    this.#host = host;
    this.#commands = new EntryCommands(frames, host.executor);
    this.#expectedCount = expectedCount;
  }

  /** How many frames it has read, without those of an upload. */
  get count(): number {
    return this.#count;
  }

  current(): Frame | null {
    return (this.#current ??= this.#ahead.pop() ?? this.#read());
  }

  advance(): void {
    this.#current = null;
  }

  peek(count: number): readonly Frame[] {
    const frames = Array.from({ length: count }, () => this.#read()).filter((one) => one !== null);
    this.#ahead = frames.toReversed();
    return frames;
  }

  skip(count: number): void {
    if (this.#ahead.length > 0) return void (this.#ahead = []);
    if (this.#upload !== null) return this.#upload.skip(count);
    for (let left = count; left > 0; left--) if (this.#nextArguments() === null) return;
  }

  insert(upload: Buffer | null): void {
    if (upload === null) return;
    this.#upload = new EntryFrames(this.#host, upload, null);
    this.#upload.#db = this.#db;
  }

  #read(): Frame | null {
    if (this.#upload !== null) {
      const frame = this.#upload.#read();
      if (frame !== null) return frame;
      this.#upload = null;
    }
    const args = this.#nextArguments();
    if (args !== null) {
      const command = isLogFrame(args[0] as string) ? null : this.#host.commands.commandOf(args);
      return { command, args, db: this.#db, part: this.#commands.part };
    }
    if (this.#expectedCount === null || this.#count === this.#expectedCount) return null;
    throw new EntryFormatError(
      `log entry holds ${this.#count} commands where its header says ${this.#expectedCount}`,
    );
  }

  #nextArguments(): string[] | null {
    let args = this.#commands.next(this.#db);
    while (args !== null && isPrefixFrame(args[0])) {
      if (args[0] === selectFrame) this.#db = Number(args[1]);
      else if (args[0] === stampFrame) this.stamp = args[1] as string;
      else this.epoch = Number(args[1]);
      args = this.#commands.next(this.#db);
    }
    if (args !== null) this.#count++;
    return args;
  }
}
