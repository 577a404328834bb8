import { CommandError } from '@kiwi/commands';
import { sumOf } from '@kiwi/kernel';
import type { Clock } from '@kiwi/kernel';
import { serverLimits } from '../limits.ts';
import { Call } from './call.ts';
import type { CallOptions } from './call.ts';
import type { Job, Slices } from './slices.ts';
import type { Task } from './task.ts';
import { withoutPause } from './without-pause.ts';

/** How often calls that wait are asked whether they must end. */
const lookMs = 10;

export const stopping = new CommandError('TRYAGAIN This node is stopping');
const stoppedMidway = new CommandError('INDETERMINATE This node has stopped during the command');
const insufficientMemory = new CommandError(
  'OOM The results of the running queries do not fit into the memory of this node. Ask for fewer rows or fields',
);
const tooLongInMulti = new CommandError(
  `ERR Queries in MULTI must end within ${serverLimits.unpausedMs} ms, because all other clients wait for them. Send this one outside MULTI`,
);

/** Runs the tasks of calls, in slices or at once, and ends those whose time is up. */
export class Calls {
  readonly #clock: Clock;
  readonly #slices: Slices;
  readonly #roomBytes: () => number;
  readonly #runs = new Set<Run>();
  #isLooking = false;
  /** The work that queries in MULTI have done within one log entry. */
  #entry = { index: -1, workMs: 0 };

  /** @param roomBytes tells how much memory all calls may hold */
  constructor(clock: Clock, slices: Slices, roomBytes: () => number) {
    this.#clock = clock;
    this.#slices = slices;
    this.#roomBytes = roomBytes;
  }

  /** Runs a task in slices. It begins after the code that is running, so never inside `apply`. */
  run<T>(taskOf: (call: Call) => Task<T>, options: CallOptions = {}): Promise<T> {
    const call = new Call(this.#clock, options, false);
    return new Promise<T>((resolve, reject) => {
      const run: Run = new Run(call, taskOf(call), this.#clock, this.#slices, (isDone, outcome) => {
        this.#runs.delete(run);
        (isDone ? resolve : reject)(outcome as T);
      });
      this.#runs.add(run);
      this.#lookLater();
      run.waitFor(Promise.resolve());
    });
  }

  /** Runs a task within EXEC. @param appliedIndex tells the entries of the log apart */
  runNow<T>(taskOf: (call: Call) => Task<T>, options: CallOptions, appliedIndex: number): T {
    const clock = this.#clock;
    if (this.#entry.index !== appliedIndex) this.#entry = { index: appliedIndex, workMs: 0 };
    const { unpausedMs, unpausedMsMin } = serverLimits;
    const limitMs = Math.max(unpausedMsMin, unpausedMs - this.#entry.workMs);
    const call = new Call(clock, options, true);
    const startedMs = clock.now();
    call.sliceBegins(startedMs);
    try {
      return withoutPause(call, taskOf(call), { clock, limitMs, tooLong: tooLongInMulti });
    } finally {
      this.#entry.workMs += clock.now() - startedMs;
    }
  }

  /**
   * Returns the function to which the next stage of a call reports its memory. That throws if all
   * calls together hold too much.
   */
  holder(call: Call): (bytes: number) => void {
    const earlierBytes = call.heldBytes;
    return (bytes) => {
      call.heldBytes = earlierBytes + bytes;
      const others = [...this.#runs].filter((run) => run.call !== call);
      if (call.heldBytes + sumOf(others, (run) => run.call.heldBytes) > this.#roomBytes())
        throw insufficientMemory;
    };
  }

  /** Ends all calls, or all but those of clients that are still connected. */
  stop(sparesClients: boolean): void {
    for (const run of this.#runs) {
      if (sparesClients && run.call.session?.closed === false) continue;
      run.interrupt(run.call.isCommitted ? stoppedMidway : stopping);
    }
  }

  #lookLater(): void {
    if (this.#isLooking) return;
    this.#isLooking = true;
    this.#clock.schedule(lookMs, () => {
      this.#isLooking = false;
      const nowMs = this.#clock.now();
      for (const run of this.#runs) {
        const error = run.call.interruption(nowMs);
        if (error !== null) run.interrupt(error);
      }
      if (this.#runs.size > 0) this.#lookLater();
    });
  }
}

/** Takes one task through its steps and waits. */
class Run implements Job {
  readonly call: Call;
  readonly #task: Task<unknown>;
  readonly #clock: Clock;
  readonly #slices: Slices;
  readonly #end: (isDone: boolean, outcome: unknown) => void;
  #awaited: Promise<unknown> | null = null;
  /** What the next step throws into the task. */
  #thrown: { readonly error: unknown } | null = null;
  #isEnded = false;

  constructor(
    call: Call,
    task: Task<unknown>,
    clock: Clock,
    slices: Slices,
    end: (isDone: boolean, outcome: unknown) => void,
  ) {
    this.call = call;
    this.#task = task;
    this.#clock = clock;
    this.#slices = slices;
    this.#end = end;
  }

  run(isOver: () => boolean): boolean {
    if (this.#isEnded) return false;
    const startedMs = this.#clock.now();
    const interruption = this.call.interruption(startedMs);
    if (interruption !== null) this.#thrown ??= { error: interruption };
    this.call.sliceBegins(startedMs);
    let goesOn = this.#step();
    while (goesOn && !isOver()) goesOn = this.#step();
    this.call.sliceEnds();
    return goesOn;
  }

  waitFor(promise: Promise<unknown>): void {
    this.#awaited = promise;
    const resume = (thrown: { error: unknown } | null): void => {
      if (this.#awaited !== promise) return;
      this.#awaited = null;
      this.#thrown = thrown;
      this.#slices.run(this);
    };
    promise.then(
      () => resume(null),
      (error: unknown) => resume({ error }),
    );
  }

  /** Ends the call without a slice, because a paused script can hold those up for long. */
  interrupt(error: CommandError): void {
    this.#finish(false, error);
    // This runs the `finally` blocks of the task, which release what it holds.
    this.#task.return(undefined);
  }

  /** Returns whether the next step can follow at once. */
  #step(): boolean {
    const thrown = this.#thrown;
    this.#thrown = null;
    try {
      const { done, value } = thrown === null ? this.#task.next() : this.#task.throw(thrown.error);
      if (done === true) this.#finish(true, value);
      else if (value === undefined) return true;
      else this.waitFor(value);
    } catch (error) {
      this.#finish(false, error);
    }
    return false;
  }

  #finish(isDone: boolean, outcome: unknown): void {
    this.#isEnded = true;
    this.#awaited = null;
    this.#end(isDone, outcome);
  }
}
