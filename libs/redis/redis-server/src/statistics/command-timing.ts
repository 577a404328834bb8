import type { CommandInfo, DataCommand } from '@kiwi/commands';
import { LatencyHistogram } from './latency-histogram.ts';

/** The first calls are all timed. After that, one in `sampleEvery` represents the others. */
const exactCalls = 128;
const sampleEvery = 16;

/** The calls of a command that have entered the slow log. */
export interface SlowCalls {
  readonly count: number;
  readonly sumMs: number;
  readonly maxMs: number;
}

const noSlowCalls: SlowCalls = { count: 0, sumMs: 0, maxMs: 0 };

/**
 * The execution times of one command. Not all quick calls are timed, because reading the clock
 * twice would take a considerable part of their time.
 */
export class CommandTiming {
  failedCalls = 0;
  slow = noSlowCalls;
  #calls = 0;
  /** The number of calls included in `#microseconds` and the histogram. */
  #counted = 0;
  #microseconds = 0;
  #lastMicroseconds = 0;
  #histogram: LatencyHistogram | null = null;

  /** The number of calls. */
  get calls(): number {
    return this.#calls;
  }

  /** Total time of all calls. */
  get microseconds(): number {
    this.#settle();
    return this.#microseconds;
  }

  /** It is null while histograms are off. */
  get histogram(): LatencyHistogram | null {
    this.#settle();
    return this.#histogram;
  }

  /** Counts a call. @returns whether to time it even if the command is quick */
  begin(): boolean {
    const call = this.#calls++;
    return call < exactCalls || call % sampleEvery === 0;
  }

  /** Does not count the last call yet, because it continues later. */
  withdraw(): void {
    this.#calls--;
  }

  /** Records the time of the last call, and returns the number of calls that it stands for. */
  record(microseconds: number, withHistogram: boolean): number {
    // CONFIG RESETSTAT has reset the counters during its own call.
    if (this.#calls === this.#counted) this.#calls++;
    const weight = this.#calls - this.#counted;
    this.#counted = this.#calls;
    this.#microseconds += microseconds * weight;
    this.#lastMicroseconds = microseconds;
    if (withHistogram) (this.#histogram ??= new LatencyHistogram()).record(microseconds, weight);
    return weight;
  }

  recordSlow(ms: number): void {
    const { count, sumMs, maxMs } = this.slow;
    this.slow = { count: count + 1, sumMs: sumMs + ms, maxMs: Math.max(maxMs, ms) };
  }

  reset(): void {
    this.slow = noSlowCalls;
    this.failedCalls = this.#calls = this.#counted = this.#microseconds = 0;
    this.#histogram = null;
  }

  /** Includes the calls since the last timed one. */
  #settle(): void {
    if (this.#counted === this.#calls || this.#counted === 0) return;
    this.record(this.#lastMicroseconds, this.#histogram !== null);
  }
}

/** A command with its statistics. */
export class CountedCommand {
  readonly info: CommandInfo;
  /** It is null for session commands. */
  readonly data: DataCommand | null;
  /** Whether most of its calls are short, so that only some of them are timed. */
  readonly isQuick: boolean;
  /** A call with more arguments than this can take long, even if the arguments are few. */
  readonly quickArgumentsMax: number;
  readonly timing = new CommandTiming();
  calls = 0;
  /** Calls rejected before they ran: wrong arity, no authentication, or still loading. */
  rejectedCalls = 0;

  constructor(info: CommandInfo | DataCommand) {
    this.info = info;
    this.data = 'handler' in info && !('run' in info) ? info : null;
    this.isQuick = info.complexity.startsWith('O(1)');
    // A command that Redis calls fast works only on its arguments, unless it pops a count.
    const ofFast = info.name.includes('pop') ? 2 : Infinity;
    this.quickArgumentsMax = this.isQuick ? Infinity : info.flags.includes('fast') ? ofFast : 0;
  }
}

export interface CountedCommands {
  /** The statistics of a command or subcommand. Null if it is not registered. */
  of(info: CommandInfo): CountedCommand | null;
  /** The client's command behind a call that was logged in another form. */
  ofLogged(args: readonly string[]): CountedCommand | null;
}
