import { EntryFormatError } from '../entry/batch-header.ts';
import type { BatchOrigin } from '../entry/batch-header.ts';
import { FrameScanner } from '../entry/frame-scanner.ts';
import type { FrameVisitor } from '../entry/frame-scanner.ts';
import type { LoggedCommands } from '../entry/logged-commands.ts';
import { AppliedSequences } from '../applied-sequences.ts';
import { chunkFrame, uploadedFrame } from '../frames/upload-frames.ts';
import type { Uploads } from '../sessions/uploads.ts';
import { checkLogFrame, isLogFrame } from '../frames/frame-table.ts';

/** An upload as far as it was checked. `fault`: it must not run. */
interface CheckedUpload {
  readonly scanner: FrameScanner;
  readonly receivedBytes: number;
  readonly fault: unknown;
}

/** Uploads by key. Null: the upload has ended. */
type Changes = ReadonlyMap<string, CheckedUpload | null>;

/** The part of the state machine that knows the uploads. */
export interface UploadState {
  readonly uploads: Pick<Uploads, 'list'>;
  readonly origins: Pick<AppliedSequences, 'list'>;
}

/**
 * Checks the frames of uploads while their parts are handed in. They run only when the last part
 * has arrived, and nothing could be refused by then.
 *
 * It follows the log as the state machine does, but without waiting for the entries to be applied.
 * At the start of a term it needs the state that the earlier terms have left.
 */
export class UploadCheck {
  readonly #visitor: FrameVisitor;
  readonly #uploads = new Map<string, CheckedUpload>();
  readonly #origins = new AppliedSequences();
  #isStateKnown = false;
  /** The batches appended in this term before the state was known. They contain no parts. */
  #unseen: BatchOrigin[] = [];
  /** What the batch under check changes. */
  #changes = new Map<string, CheckedUpload | null>();

  constructor(commands: LoggedCommands) {
    this.#visitor = {
      needsArguments: (name) => !commands.isNameEnough(name),
      command: (args, argumentCount) => {
        const [name = ''] = args;
        if (!isLogFrame(name)) commands.commandOf(args, argumentCount);
        else if (name === chunkFrame.name || name === uploadedFrame.name) {
          throw new EntryFormatError('an upload contains another one');
        } else checkLogFrame(args, argumentCount);
        return 0;
      },
    };
  }

  get isStateKnown(): boolean {
    return this.#isStateKnown;
  }

  termChanged(): void {
    this.#isStateKnown = false;
    this.#unseen = [];
  }

  /** Everything of earlier terms is applied, and `state` is the result. */
  continueFrom({ uploads, origins }: UploadState): void {
    this.#isStateKnown = true;
    this.#origins.replaceWith(origins.list());
    for (const origin of this.#unseen) this.#isNext(origin);
    this.#unseen = [];
    this.#uploads.clear();
    for (const { upload, bytes, receivedBytes, ...run } of uploads.list()) {
      const started = { scanner: new FrameScanner(this.#visitor), receivedBytes: 0, fault: null };
      const checked = scanned(started, bytes.subarray(0, receivedBytes));
      this.#uploads.set(keyOf(run, upload), checked);
    }
  }

  begin(): void {
    this.#changes = new Map();
  }

  /** @throws EntryFormatError when the part holds a command that this release does not know */
  part(run: Run, upload: number, offset: number, bytes: Buffer): void {
    const key = keyOf(run, upload);
    const known = this.#find(key);
    // A part that does not continue its upload ends it; see `Uploads`.
    if (offset !== (known?.receivedBytes ?? 0)) {
      this.#changes.set(key, null);
      return;
    }
    const scanner = known?.scanner.clone() ?? new FrameScanner(this.#visitor);
    const checked = scanned({ scanner, receivedBytes: offset, fault: known?.fault ?? null }, bytes);
    if (checked.fault !== null) throw checked.fault;
    this.#changes.set(key, checked);
  }

  /** @throws EntryFormatError when the upload must not run */
  run(run: Run, upload: number): void {
    const key = keyOf(run, upload);
    const fault = this.#find(key)?.fault ?? null;
    if (fault !== null) throw fault;
    this.#changes.set(key, null);
  }

  /** The batch that was checked last is in the log. */
  appended(origin: BatchOrigin): void {
    if (!this.#isStateKnown) this.#unseen.push(origin);
    else if (this.#isNext(origin)) this.#apply(this.#changes);
  }

  #isNext(origin: BatchOrigin): boolean {
    this.#origins.inferFence(origin);
    return this.#origins.admit(origin) === 'next';
  }

  #find(key: string): CheckedUpload | null {
    return (this.#changes.has(key) ? this.#changes : this.#uploads).get(key) ?? null;
  }

  #apply(changes: Changes): void {
    for (const [key, upload] of changes) {
      if (upload === null) this.#uploads.delete(key);
      else this.#uploads.set(key, upload);
    }
  }
}

type Run = Pick<BatchOrigin, 'node' | 'incarnation'>;

const keyOf = ({ node, incarnation }: Run, upload: number): string =>
  `${node} ${incarnation} ${upload}`;

function scanned({ scanner, receivedBytes, fault }: CheckedUpload, bytes: Buffer): CheckedUpload {
  const result = { scanner, receivedBytes: receivedBytes + bytes.length, fault };
  if (fault !== null) return result;
  try {
    scanner.feed(bytes);
    return result;
  } catch (error) {
    return { ...result, fault: error };
  }
}
