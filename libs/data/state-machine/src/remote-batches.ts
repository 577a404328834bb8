import type { DataCommand } from '@kiwi/commands';
import { NullReply } from '@kiwi/resp-protocol';
import { EntryCommands } from './batches/entry-commands.ts';
import { selectFrame } from './batches/frame-check.ts';
import { batchHeaderBytes, EntryFormatError } from './entry/batch-header.ts';
import type { BatchHeader, BatchOrigin } from './entry/batch-header.ts';
import { whenDone } from './entry/entry-queue.ts';
import type { Continuation } from './entry/entry-queue.ts';
import { followedFrame, readFollowed } from './following/followed-redis.ts';
import type { KiwiStateMachine } from './kiwi-state-machine.ts';
import {
  abortFrame,
  afterFrame,
  blockFrame,
  clusterFrame,
  deliveredFrame,
  effectsFrame,
  evictFrame,
  execFrame,
  fullFrame,
  goneFrame,
  isSessionFrame,
  chunkFrame,
  presentFrame,
  publishFrame,
  putBackFrame,
  readBlock,
  readPresent,
  takeFrame,
  timeOutFrame,
  unblockFrame,
  unwatchFrame,
  uploadedFrame,
  watchFrame,
} from './sessions/session-frames.ts';
import type { Wait } from './sessions/session-frames.ts';
import { pinFrame } from './shards/pinned-databases.ts';

/** The frames of a batch or an upload, and how far they have run. */
interface FramesProgress {
  readonly header: BatchHeader;
  readonly commands: EntryCommands;
  /** The database of the last SELECT. */
  db: number;
  commandCount: number;
}

const noFrames = Buffer.alloc(0);

/**
 * Runs the batches of other nodes from their frames in the log. It makes the same changes as
 * `LocalBatches` makes on the node that the clients are connected to.
 */
export class RemoteBatches {
  readonly #machine: KiwiStateMachine;
  readonly #nullReply = new NullReply();

  constructor(machine: KiwiStateMachine) {
    this.#machine = machine;
  }

  /**
   * Returns what is left when the batch pauses.
   * @throws EntryFormatError when the entry cannot be decoded
   */
  execute(entry: Buffer, header: BatchHeader): Continuation {
    const commands = new EntryCommands(entry.subarray(batchHeaderBytes), this.#machine.executor);
    const run: FramesProgress = { header, commands, db: 0, commandCount: 0 };
    return whenDone(this.#runFrames(run), () => {
      if (run.commandCount === header.commandCount) return null;
      throw new EntryFormatError(
        `log entry holds ${run.commandCount} commands where its header says ${header.commandCount}`,
      );
    });
  }

  /** Runs frames from their beginning, or from where they paused. */
  #runFrames(run: FramesProgress): Continuation {
    const { header, commands } = run;
    const { executor, followed, uploads, waiters, waits } = this.#machine;
    let { db, commandCount } = run;
    /** Remaining commands of a transaction that does not run. */
    let skipped = 0;
    /** Remaining commands of a transaction that runs. */
    let running = 0;
    /** Null unless the next command may wait. */
    let wait: Wait | null = null;
    let isMemoryFull = false;
    let isFollowed = false;
    for (;;) {
      const args = commands.next(db);
      if (args === null) break;
      const name = args[0] as string;
      if (name === selectFrame) {
        db = Number(args[1]);
        continue;
      }
      commandCount++;
      if (skipped > 0) skipped--;
      else if (name === execFrame) {
        const count = Number(args[2]);
        if (this.#isRun(args, header)) running = this.#begin(count);
        else skipped = count;
        continue;
      } else if (name === followedFrame) {
        const piece = readFollowed(args);
        if (followed.admits(piece)) running = this.#begin(piece.commandCount);
        else skipped = piece.commandCount;
        isFollowed = running > 0;
        if (isFollowed) followed.beginCommands();
        continue;
      } else if (name === blockFrame) wait = readBlock(args);
      else if (name === chunkFrame) {
        const [upload = 0, totalBytes = 0, offset = 0] = args.slice(1).map(Number);
        uploads.add(header, upload, totalBytes, offset, commands.part);
      } else if (name === afterFrame) {
        executor.messagesAfter = args[1] as string;
        continue;
      } else if (name === fullFrame) {
        isMemoryFull = true;
        continue;
      } else if (name === uploadedFrame) {
        const inner = new EntryCommands(
          uploads.take(header, Number(args[1])) ?? noFrames,
          executor,
        );
        const rest = this.#runFrames({ header, commands: inner, db, commandCount: 0 });
        if (rest !== null) return this.#restOf(run, db, commandCount, rest);
      } else if (isSessionFrame(name)) {
        this.#applySessionFrame(args, db, header);
        if (name === publishFrame) running = this.#stepDone(running);
      } else if (wait !== null) {
        const command = this.#machine.commands.commandOf(args);
        waits.block(header, wait, command, args, db, null);
        wait = null;
      } else {
        const command = this.#machine.commands.commandOf(args);
        if (isFollowed) followed.run(command, args, db);
        else this.#write(command, args, db, isMemoryFull);
        if (executor.isPaused) {
          const again = this.#againLater(command, args, db, isMemoryFull);
          return this.#restOf(run, db, commandCount, again);
        }
        isMemoryFull = false;
        running = this.#stepDone(running);
      }
      if (isFollowed && running === 0) {
        followed.endCommands();
        isFollowed = false;
      }
      if (running > 0) continue;
      if (waiters.hasReady) waits.serveReady();
      if (this.#machine.mustPause) return this.#restOf(run, db, commandCount, () => null);
    }
    if (isFollowed) followed.endCommands();
    run.commandCount = commandCount;
    return null;
  }

  /** What is left of frames that have paused: `first`, then those that have not run. */
  #restOf(
    run: FramesProgress,
    db: number,
    commandCount: number,
    first: Continuation,
  ): Continuation {
    run.db = db;
    run.commandCount = commandCount;
    return whenDone(first, () => this.#runFrames(run));
  }

  /** Continues a command that has paused. */
  #againLater(
    command: DataCommand,
    args: readonly string[],
    db: number,
    isMemoryFull: boolean,
  ): Continuation {
    return () => {
      const machine = this.#machine;
      this.#write(command, args, db, isMemoryFull);
      if (machine.executor.isPaused) return this.#againLater(command, args, db, isMemoryFull);
      if (machine.waiters.hasReady) machine.waits.serveReady();
      return machine.mustPause ? () => null : null;
    };
  }

  /** Begins a transaction with this number of commands, and returns the number. */
  #begin(count: number): number {
    if (count > 0) this.#machine.executor.beginTransaction();
    return count;
  }

  /** Returns how many commands are left of the running transaction. */
  #stepDone(running: number): number {
    if (running === 1) this.#machine.executor.endTransaction();
    return Math.max(0, running - 1);
  }

  #write(command: DataCommand, args: readonly string[], db: number, isMemoryFull: boolean): void {
    const { executor } = this.#machine;
    if (!isMemoryFull) executor.write(command, args, db, this.#nullReply);
    else this.#machine.whileFull(() => executor.write(command, args, db, this.#nullReply));
  }

  /** Whether a transaction runs, because its watched keys have not changed. */
  #isRun([, watcher = '']: readonly string[], origin: BatchOrigin): boolean {
    return watcher === '-' || this.#machine.watches.release(origin, Number(watcher));
  }

  #applySessionFrame(args: readonly string[], db: number, origin: BatchOrigin): void {
    const machine = this.#machine;
    const [name = '', first = '', second = '', third = ''] = args;
    const run = { node: Number(first), incarnation: Number(second) };
    switch (name) {
      case watchFrame:
        machine.watches.watch(origin, Number(first), db, args.slice(2));
        return;
      case unwatchFrame:
        machine.watches.release(origin, Number(first));
        return;
      case unblockFrame:
        machine.waits.unblock(origin, Number(first));
        return;
      case timeOutFrame:
        machine.waits.timeOut(origin, Number(first));
        return;
      case presentFrame:
        machine.waits.presence.answered(readPresent(args));
        return;
      case takeFrame:
        machine.waits.take(origin, Number(first));
        return;
      case deliveredFrame:
        for (const pop of args.slice(1)) machine.taken.remove(pop);
        return;
      case putBackFrame:
        machine.waits.putBack(first);
        return;
      case abortFrame:
        machine.uploads.abort(run, Number(third));
        return;
      case evictFrame:
        machine.evict(db, first === 'volatile', args.slice(2));
        return;
      case publishFrame:
        machine.onPublished({ isSharded: first === '1', channel: second, message: third });
        return;
      case clusterFrame:
        machine.cluster.name(first);
        return;
      case pinFrame:
        machine.pinned.apply(args);
        return;
      case effectsFrame:
        machine.prolongEffects(first, Number(second));
        return;
      case goneFrame:
        machine.waits.giveUp(run);
        return;
      default:
        if (machine.followed.apply(args)) return;
        throw new EntryFormatError(
          `log entry holds the frame '${name}', which this release does not know`,
        );
    }
  }
}
