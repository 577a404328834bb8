import { unshared } from '@kiwi/datatypes';
import { withoutSecrets } from '../monitors.ts';

/** Like Redis, SLOWLOG shows at most this many arguments of a call. */
const argumentsMax = 32;
const argumentCharactersMax = 128;

/** The client that sent a command. */
export interface SlowLogClient {
  readonly address: string;
  readonly name: string;
}

/** A slow call. */
export interface SlowCall {
  readonly id: number;
  /** Time of its end in Unix ms. */
  readonly atMs: number;
  readonly microseconds: number;
  /** Long arguments are truncated. */
  readonly args: readonly string[];
  readonly address: string;
  readonly clientName: string;
}

/** The latest calls that took longer than `slowlog-log-slower-than`. */
export class SlowLog {
  readonly #wallClock: () => number;
  /** The newest first. */
  #calls: SlowCall[] = [];
  #lastId = -1;
  readonly #lengthMax: () => number;

  /**
   * @param wallClock Unix ms
   * @param lengthMax the current maximum number of calls
   */
  constructor(wallClock: () => number, lengthMax: () => number) {
    this.#wallClock = wallClock;
    this.#lengthMax = lengthMax;
  }

  get length(): number {
    return this.#calls.length;
  }

  /** The newest first. */
  newest(count: number): readonly SlowCall[] {
    return this.#calls.slice(0, count);
  }

  add(args: readonly string[], microseconds: number, { address, name }: SlowLogClient): void {
    this.#calls.unshift({
      id: ++this.#lastId,
      atMs: this.#wallClock(),
      microseconds,
      args: shortened(withoutSecrets(args)),
      address,
      clientName: name,
    });
    this.#calls.length = Math.min(this.#calls.length, this.#lengthMax());
  }

  clear(): void {
    this.#calls = [];
  }
}

function shortened(args: readonly string[]): readonly string[] {
  const isLong = args.length > argumentsMax;
  const shown = (isLong ? args.slice(0, argumentsMax - 1) : args).map(shortenedArgument);
  return isLong ? [...shown, `... (${args.length - argumentsMax + 1} more arguments)`] : shown;
}

function shortenedArgument(arg: string): string {
  const more = arg.length - argumentCharactersMax;
  if (more <= 0) return arg;
  return `${unshared(arg.slice(0, argumentCharactersMax))}... (${more} more bytes)`;
}
