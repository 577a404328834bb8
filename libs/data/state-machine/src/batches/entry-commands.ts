import { expectedKeysMax } from '@kiwi/keyspace';
import { replayRequestLimits, RequestParser } from '@kiwi/resp-protocol';
import { isPrefixFrame, selectFrame } from '../entry/prefix-frames.ts';
import type { Executor } from '../executor.ts';
import { chunkFrame } from '../frames/upload-frames.ts';

/**
 * Reads the commands of an entry from its frames. It reads some of them ahead, so that the executor
 * can prefetch their keys together.
 */
export class EntryCommands {
  readonly #executor: Executor;
  #parser = new RequestParser(replayRequestLimits);
  /** Commands read ahead, and how many of them `next` has returned. */
  #group: string[][] = [];
  #given = 0;
  /** The raw bytes after the last command that was read ahead. */
  #part: Buffer = noBytes;

  constructor(frames: Buffer, executor: Executor) {
    this.#executor = executor;
    this.#parser.feed(frames);
  }

  /**
   * The arguments of the next command, or null after the last one. `db` is the database that it
   * probably runs on.
   */
  next(db: number): string[] | null {
    if (this.#given === this.#group.length) this.#readGroup(db);
    return this.#group[this.#given++] ?? null;
  }

  /**
   * The raw bytes after the last returned command if that is a `KIWI.PART`, otherwise none. They
   * are never converted to a string, which would take ten times as long as copying them.
   */
  get part(): Buffer {
    return this.#given === this.#group.length ? this.#part : noBytes;
  }

  #readGroup(db: number): void {
    const group: string[][] = [];
    this.#part = noBytes;
    while (group.length < expectedKeysMax) {
      const args = this.#parser.next();
      if (args === null) break;
      group.push(args);
      if (args[0] === chunkFrame.name) {
        this.#readPart(chunkFrame.read(args).bytes);
        break;
      }
      // An expected key that no command uses would make the keyspace hash all later ones twice.
      if (!isPrefixFrame(args[0])) this.#executor.expect(db, args);
      else if (args[0] === selectFrame) db = Number(args[1]);
    }
    this.#executor.warm();
    this.#group = group;
    this.#given = 0;
  }

  #readPart(bytes: number): void {
    const { frame, frameEnd } = this.#parser;
    this.#part = frame.subarray(frameEnd, frameEnd + bytes);
    this.#parser = new RequestParser(replayRequestLimits);
    this.#parser.feed(frame.subarray(frameEnd + bytes));
  }
}

const noBytes = Buffer.alloc(0);
