import type { Entry, LogIndex } from '../core/types.ts';
import type { Clock } from '../ports/clock.ts';
import type { LogStorage } from '../ports/log-storage.ts';
import type { AsyncStateMachine } from '../ports/state-machine.ts';
import { ReadAhead } from './read-ahead.ts';
import type { StateGate } from './state-gate.ts';

/** Maximum size of the entries passed to the state machine in one call. */
const sliceBytesMax = 64 * 1024;
const sliceEntriesMax = 256;
/** A turn begins with one entry and then takes more and more, because each may take long. */
const firstSliceEntries = 1;
/**
 * Size of a read from storage when entries are no longer in memory. Up to twice this much is held.
 */
const loadBytesMax = 4 * 1024 * 1024;
/** Maximum time to apply entries without yielding to the event loop. */
const turnMsMax = 10;

export interface ApplierOptions {
  readonly stateMachine: AsyncStateMachine;
  /** It is closed during an asynchronous `apply`. */
  readonly gate?: StateGate;
  readonly storage: LogStorage;
  readonly clock: Clock;
  readonly appliedIndex: LogIndex;
  /**
   * The progress of the state machine, if it is ahead of the log. Entries up to here are delivered
   * again, but not applied again.
   */
  readonly stateIndex?: LogIndex;
  /** Entries in memory, or null (`RaftCore.entries`). */
  readonly entries: (from: LogIndex, to: LogIndex, bytesMax: number) => readonly Entry[] | null;
  /** Called after each applied slice. `results` are those of its commands, in order. */
  readonly applied: (entries: readonly Entry[], results: readonly unknown[] | undefined) => void;
  readonly failed: (error: unknown) => void;
}

/**
 * Passes committed entries to the state machine, in order and once each. Entries in memory are
 * applied within the call of `commit`. A long backlog (after a restart) yields to the event loop
 * between slices, and its next part is read in the meantime.
 */
export class Applier {
  readonly #options: ApplierOptions;
  #appliedIndex: LogIndex;
  readonly #heldIndex: LogIndex;
  #commitIndex: LogIndex = 0;
  /** Entries read from storage and not applied yet. */
  #loaded: readonly Entry[] = [];
  #loadedNext = 0;
  readonly #readAhead: ReadAhead;
  /** Whether entries are being applied, or a timer, read or wait will continue with them. */
  #busy = false;
  #stopped = false;
  #paused = false;
  #applying = false;
  #inFlight: Promise<void> | null = null;
  /** Whether a snapshot is reading the state. */
  #isFrozen = false;
  #firstSliceEntries = firstSliceEntries;
  /** Maximum number of entries in the next slice. */
  #sliceEntries = firstSliceEntries;
  #cancelResume: (() => void) | null = null;
  #spentMs = 0;

  constructor(options: ApplierOptions) {
    this.#options = options;
    this.#appliedIndex = options.appliedIndex;
    this.#heldIndex = options.stateIndex ?? 0;
    this.#readAhead = new ReadAhead(options.storage, loadBytesMax);
  }

  /** Index up to which the state machine has applied the log. */
  get stateIndex(): LogIndex {
    return Math.max(this.#appliedIndex, this.#heldIndex);
  }
  /** The time that the state machine has spent in `apply`, without waits for its promises. */
  get spentMs(): number {
    return this.#spentMs;
  }
  /** False while entries that the state machine has already applied are delivered again. */
  get isCaughtUp(): boolean {
    return this.#appliedIndex >= this.#heldIndex;
  }

  /**
   * True within `StateMachine.apply`, and until its promise resolves. The state is then between two
   * entries or in the middle of one.
   */
  get isApplying(): boolean {
    return this.#applying || this.#inFlight !== null;
  }

  /** The end of the current asynchronous `apply`, or null. Neither `pause` nor `stop` ends it. */
  get inFlight(): Promise<void> | null {
    return this.#inFlight;
  }

  /** Applies nothing until `reading` has settled. */
  freezeDuring(reading: Promise<unknown>): void {
    this.#isFrozen = true;
    const thaw = () => {
      this.#isFrozen = false;
      this.commit(this.#commitIndex);
    };
    reading.then(thaw, thaw);
  }

  commit(index: LogIndex): void {
    if (index > this.#commitIndex) this.#commitIndex = index;
    if (!this.#busy && !this.#paused) this.#pump();
  }

  /**
   * Applies nothing until `resume`, because the state machine is about to receive another state.
   */
  pause(): void {
    this.#paused = true;
    this.#cancelResume?.();
    this.#cancelResume = null;
    this.#busy = false;
    this.#loaded = [];
    this.#loadedNext = 0;
    this.#readAhead.drop();
  }

  /** Continues after `appliedIndex`, which is the current state of the state machine. */
  resume(appliedIndex: LogIndex = this.#appliedIndex): void {
    this.#paused = false;
    this.#appliedIndex = appliedIndex;
    this.#pump();
  }

  stop(): void {
    this.#stopped = true;
    this.#cancelResume?.();
  }

  /** @param startedAt the beginning of the turn, if this call continues one */
  #pump(startedAt: number | null = null): void {
    if (this.#inFlight !== null) return;
    const { clock } = this.#options;
    this.#busy = true;
    this.#cancelResume = null;
    this.#sliceEntries = this.#firstSliceEntries;
    while (this.#appliedIndex < this.#commitIndex && !this.#stopped && !this.#paused) {
      if (this.#isFrozen) break;
      if (startedAt !== null && clock.now() - startedAt > turnMsMax) {
        this.#cancelResume = clock.schedule(0, () => this.#pump());
        return;
      }
      const next = this.#nextEntries(this.#sliceEntries);
      if (next === null) {
        this.#load();
        return;
      }
      const slice = this.#readyOf(next);
      if (slice === null) return;
      this.#take(slice.length);
      // Read the clock only when there is more than one slice.
      if (startedAt === null && this.#commitIndex > this.#appliedIndex + slice.length) {
        startedAt = clock.now();
      }
      if (!this.#apply(slice, startedAt)) return;
    }
    this.#busy = false;
  }

  /** The entries that the state machine takes now. Null if it makes them wait, or has failed. */
  #readyOf(entries: readonly Entry[]): readonly Entry[] | null {
    const { stateMachine } = this.#options;
    if (stateMachine.readyFor === undefined || !this.isCaughtUp) return entries;
    try {
      const ready = stateMachine.readyFor(entries);
      if (typeof ready === 'number') {
        return ready < entries.length ? entries.slice(0, Math.max(1, ready)) : entries;
      }
      this.#await(ready);
      stateMachine.expect?.(this.#nextEntries(sliceEntriesMax) ?? []);
    } catch (error) {
      this.#fail(error);
    }
    return null;
  }

  #await(ready: Promise<unknown>): void {
    let isAwaited = true;
    this.#cancelResume = () => (isAwaited = false);
    ready.then(
      () => isAwaited && this.#pump(),
      (error: unknown) => isAwaited && this.#fail(error),
    );
  }

  #nextEntries(countMax: number): readonly Entry[] | null {
    const from = this.#appliedIndex + 1;
    // A slice contains either only entries that are already applied, or only new ones.
    const end = this.isCaughtUp ? this.#commitIndex : Math.min(this.#commitIndex, this.#heldIndex);
    const to = Math.min(end, this.#appliedIndex + countMax);
    if (this.#loadedNext >= this.#loaded.length) {
      return this.#options.entries(from, to, sliceBytesMax);
    }
    let bytes = 0;
    let next = this.#loadedNext;
    const nextMax = Math.min(this.#loaded.length, next + to - from + 1);
    while (next < nextMax && (next === this.#loadedNext || bytes < sliceBytesMax)) {
      bytes += this.#loaded[next]?.data.byteLength ?? 0;
      next++;
    }
    return this.#loaded.slice(this.#loadedNext, next);
  }

  /** So many of the next entries are about to be applied. */
  #take(count: number): void {
    this.#sliceEntries = Math.min(2 * this.#sliceEntries, sliceEntriesMax);
    if (this.#loaded.length === 0) return;
    this.#loadedNext += count;
    if (this.#loadedNext < this.#loaded.length) return;
    this.#loaded = [];
    this.#loadedNext = 0;
  }

  #load(): void {
    const from = this.#appliedIndex + 1;
    this.#readAhead.read(from, this.#commitIndex).then(
      (entries) => {
        // The applier was paused in the meantime, and may have been resumed at another index.
        if (!this.#busy || this.#paused || this.#appliedIndex + 1 !== from) return;
        if (this.#inFlight !== null) return;
        if (entries[0]?.index !== from) {
          this.#fail(new Error(`the storage did not return entry ${from}`));
          return;
        }
        this.#loaded = entries;
        this.#loadedNext = 0;
        this.#beginNextLoad(from + entries.length);
        this.#pump();
      },
      (error: unknown) => {
        if (!this.#paused && this.#appliedIndex + 1 === from) this.#fail(error);
      },
    );
  }

  /** Reads from disk while the state machine is busy. */
  #beginNextLoad(from: LogIndex): void {
    if (from > this.#commitIndex || this.#options.entries(from, from, 1) !== null) return;
    this.#readAhead.begin(from, this.#commitIndex);
  }

  /** Returns whether the entries are applied now. */
  #apply(entries: readonly Entry[], startedAt: number | null): boolean {
    const last = entries[entries.length - 1];
    if (last === undefined || entries[0]?.index !== this.#appliedIndex + 1) {
      this.#fail(new Error(`entry ${this.#appliedIndex + 1} is missing where it is to be applied`));
      return false;
    }
    const isHeld = last.index <= this.#heldIndex;
    const commands = isHeld ? [] : entries.every(isCommand) ? entries : entries.filter(isCommand);
    let results: ReturnType<AsyncStateMachine['apply']> = undefined;
    const { clock } = this.#options;
    const begunAt = clock.now();
    this.#applying = true;
    try {
      if (commands.length > 0) results = this.#options.stateMachine.apply(commands);
    } catch (error) {
      this.#fail(error);
      return false;
    } finally {
      this.#applying = false;
    }
    this.#spentMs += clock.now() - begunAt;
    if (isPromise(results)) {
      this.#awaitApply(entries, results, startedAt ?? clock.now());
      return false;
    }
    this.#appliedIndex = last.index;
    this.#options.applied(entries, results ?? undefined);
    return true;
  }

  #awaitApply(
    entries: readonly Entry[],
    applying: PromiseLike<readonly unknown[] | void>,
    startedAt: number,
  ): void {
    const { gate, applied, failed } = this.#options;
    // Each call probably waits for a disk, so it gets as many entries as possible.
    this.#firstSliceEntries = sliceEntriesMax;
    gate?.close();
    this.#inFlight = Promise.resolve(applying)
      .then((results) => {
        this.#inFlight = null;
        this.#appliedIndex += entries.length;
        if (!this.#stopped) applied(entries, results ?? undefined);
        gate?.open();
        this.#pump(startedAt);
      })
      .catch((error: unknown) => {
        this.#inFlight = null;
        this.#stopped = true;
        // This counts even after a stop, because a suspended node would resume with this state.
        failed(error);
        gate?.fail(error);
      });
  }

  /** Stops for good, because applying must never continue after a gap. */
  #fail(error: unknown): void {
    if (this.#stopped) return;
    this.#stopped = true;
    this.#options.failed(error);
  }
}

function isCommand(entry: Entry): boolean {
  return entry.kind === 'command';
}

function isPromise(value: unknown): value is PromiseLike<unknown> {
  return typeof (value as PromiseLike<unknown> | undefined)?.then === 'function';
}
