import type { DataCommand } from '@kiwi/commands';
import type { BatchOrigin } from '../entry/batch-header.ts';
import type { Continuation } from '../entry/entry-queue.ts';
import type { Group, RunningBatch } from '../frames/frame-kind.ts';
import type { FrameSource } from '../frames/frame-source.ts';
import { kindOf } from '../frames/frame-table.ts';
import type { WritableState } from '../frames/writable-state.ts';
import type { GatedCall } from '../moves/slot-gate.ts';

/** Applies one batch. Every member does it here, and differs only in the source of the frames. */
export class BatchRun implements RunningBatch {
  readonly origin: BatchOrigin;
  readonly source: FrameSource;
  private readonly state: WritableState;
  private openGroup: Group | null = null;
  private leftInGroup = 0;
  /** When the last pause ended, until the command that it interrupted has ended too. Else 0. */
  private resumedMs = 0;

  constructor(state: WritableState, origin: BatchOrigin, source: FrameSource) {
    this.state = state;
    this.origin = origin;
    this.source = source;
  }

  /**
   * Returns what is left when the batch pauses: in a long script, or after scripts that have taken
   * long together. All members pause at the same commands.
   * @throws EntryFormatError when the entry cannot be decoded
   */
  run(): Continuation {
    const { source } = this;
    const { executor, scripts, waiters, waits, gate, revocations } = this.state;
    for (let frame = source.current(); frame !== null; frame = source.current()) {
      const { command, args, db } = frame;
      const isOpen = gate.isOpenAt((gate.routedAt = source.epoch));
      if (command === null) kindOf(args[0] as string).apply(this.state, frame, this);
      else if (revocations.refuses(source.stamp) && this.isRefusable(command)) source.refuse?.();
      else if (!isOpen && this.openGroup?.isAdmitted !== true && !gate.admits([frame], false)) {
        source.turnBack?.();
      } else {
        if (this.openGroup?.run === undefined) this.write(command, args, db);
        else this.openGroup.run(command, args, db);
        if (executor.isPaused) return this.pause();
      }
      source.advance();
      if (this.openGroup !== null) {
        if (this.leftInGroup-- > 0) continue;
        this.endGroup();
      }
      if (waiters.hasReady) waits.serveReady();
      if (this.resumedMs !== 0) this.advanceTime();
      if (scripts?.work.isOverBudget === true) return this.pause();
    }
    // A restore may have cut the batch within what a followed Redis has sent.
    this.endGroup();
    return null;
  }

  write(command: DataCommand, args: readonly string[], db: number): void {
    this.state.executor.runFor(command, args, db, this.source.reply, true);
  }

  admits(count: number, guards: readonly GatedCall[] = []): boolean {
    const { source } = this;
    const { gate, revocations } = this.state;
    if (revocations.refuses(source.stamp)) {
      source.skip(count);
      source.refuse?.();
      return false;
    }
    if (gate.isOpenAt(source.epoch)) return true;
    if (gate.admits([...guards, ...source.peek(count)], true)) return true;
    source.skip(count);
    source.turnBack?.();
    return false;
  }

  group(group: Group): void {
    this.endGroup();
    this.openGroup = group;
    this.leftInGroup = group.count;
  }

  /** A transaction may revoke its own user, and stays whole. A fence only stops other writes. */
  private isRefusable({ name }: DataCommand): boolean {
    return this.openGroup?.isAdmitted !== true && name !== 'fence';
  }

  private endGroup(): void {
    this.openGroup?.end?.();
    this.openGroup = null;
  }

  private pause(): Continuation {
    this.source.pause?.();
    return (timestampMs) => {
      this.resumedMs = timestampMs;
      if (!this.state.executor.isPaused) this.advanceTime();
      return this.run();
    };
  }

  /** As in Redis, a TTL that is set behind a long script counts from the end of that script. */
  private advanceTime(): void {
    this.state.executor.time.advanceEntry(this.resumedMs);
    this.resumedMs = 0;
  }
}
