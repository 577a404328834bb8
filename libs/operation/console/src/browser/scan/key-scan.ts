import { run } from '../commands.ts';
import { commandsMax, requestBytesMax } from '../console-data.ts';
import { matchArgument } from './key-pattern.ts';

export interface KeyFilter {
  readonly database: number;
  /** A glob pattern, as a user types it. */
  readonly pattern: string;
  /** A type of Redis, or empty for all. */
  readonly type: string;
}

const countMin = 900;
const countMax = 8_000;

/** A scan in batches. One command for each key of a batch fits into one request. */
export class KeyScan {
  readonly #filter: KeyFilter;
  readonly #run: typeof run;
  #cursor: string | null = '0';
  #count = countMin;
  #found: readonly string[] = [];

  constructor(filter: KeyFilter, runCommand = run) {
    this.#filter = filter;
    this.#run = runCommand;
  }

  get isComplete(): boolean {
    return this.#cursor === null && this.#found.length === 0;
  }

  /** Passes on the next batch, which may be empty. If that fails, the next step repeats it. */
  async step(visit: (keys: readonly string[]) => void | Promise<void>): Promise<void> {
    if (this.#found.length === 0 && this.#cursor !== null) await this.#read(this.#cursor);
    const size = batchSize(this.#found);
    await visit(this.#found.slice(0, size));
    this.#found = this.#found.slice(size);
  }

  async #read(cursor: string): Promise<void> {
    const { database, pattern, type } = this.#filter;
    const options = ['MATCH', matchArgument(pattern), 'COUNT', String(this.#count)];
    if (type !== '') options.push('TYPE', type);
    const reply = await this.#run(database, 'SCAN', cursor, ...options);
    const [next, keys] = reply as [string, string[]];
    this.#cursor = next === '0' ? null : next;
    this.#found = keys;
    // A rare pattern would otherwise take a round trip for every few keys.
    const fitting = Math.round((this.#count * countMin) / (keys.length + 1));
    this.#count = Math.max(countMin, Math.min(countMax, fitting));
  }
}

function batchSize(keys: readonly string[]): number {
  let bytes = 0;
  // JSON takes up to six characters for a byte, and the rest of a command fewer than 64.
  const end = keys.findIndex((key) => (bytes += 6 * key.length + 64) > requestBytesMax);
  return Math.min(commandsMax, end < 0 ? keys.length : Math.max(1, end));
}
