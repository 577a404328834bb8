import type { Logger } from '@kiwi/kernel';
import { databaseCount } from '@kiwi/keyspace';
import type { CallWatch, CallWatches, RegisteredCommand, ScriptWatch } from '@kiwi/redis-server';
import { addCount, areMixedCounts } from './mixed-counts.ts';
import type { MixedCount, MixedCounts } from './mixed-counts.ts';
import { findInCall, findInScript, findInTransaction, mayMix, undeclaredKeys } from './mixing.ts';
import type { Found, Mixing } from './mixing.ts';

/** How many arguments of one kind of call are looked at in a second. */
const argumentsPerSecond = 400;
/** Calls up to this length are each a kind, so that many calls with one key hide none with two. */
const lengthsApart = 8;
const runsPerSecond = 20;
const scriptsPerSecond = 200;
const saveEveryMs = 60_000;
/** A monthly job stays known, and a program that has been mended is forgotten in the end. */
const keptMs = 35 * 24 * 3_600_000;

export interface MixedCallsOptions {
  /** Whether one shard has all keys. Otherwise only scripts with undeclared keys count. */
  readonly hasOneShard: () => boolean;
  readonly wallClock: () => number;
  /** The text that was saved last, or null. */
  readonly saved: string | null;
  readonly save: (text: string) => Promise<void>;
  readonly logger: Logger;
}

/**
 * Counts the calls that work only because their slots share a shard. Each kind of call has a budget
 * for every second. So a rare call is always seen, and a frequent one costs next to nothing.
 */
export class MixedCalls implements CallWatches {
  readonly #options: MixedCallsOptions;
  readonly #counts = new Map<string, MixedCount>();
  /** The runs of this second, by database and script. */
  readonly #runs = Array.from({ length: databaseCount }, () => new Map<string, number>());
  #sinceMs: number;
  #second = 0;
  #hasOneShard: boolean;
  /** When the counts must be saved. It is Infinity while the file has them. */
  #dueMs = Infinity;
  #isSaving = false;

  constructor(options: MixedCallsOptions) {
    this.#options = options;
    this.#hasOneShard = options.hasOneShard();
    const { sinceMs = options.wallClock(), counts = [] } = this.#parse(options.saved) ?? {};
    // Release 1.1 has left an empty file while it counted nothing with several shards.
    this.#sinceMs = this.#hasOneShard || counts.length > 0 ? sinceMs : options.wallClock();
    for (const count of counts) addCount(this.#counts, count);
  }

  get counted(): MixedCounts {
    const oldestMs = this.#options.wallClock() - keptMs;
    const counts = [...this.#counts.values()].filter(({ lastMs }) => lastMs >= oldestMs);
    return { sinceMs: Math.max(this.#sinceMs, oldestMs), counts };
  }

  watchOf({ info }: RegisteredCommand): CallWatch | null {
    if (!mayMix(info)) return null;
    const isExec = info.name === 'exec';
    let second = -1;
    let spent = new Uint32Array(0);
    return (session, args) => {
      if (!this.#hasOneShard) return;
      const { transactions } = session;
      if (second !== this.#second) {
        second = this.#second;
        spent = new Uint32Array(databaseCount * lengthsApart);
      }
      const length = isExec ? transactions.length + 1 : args.length;
      const kind = session.db * lengthsApart + Math.min(length, lengthsApart - 1);
      if ((spent[kind] as number) >= argumentsPerSecond || transactions.isOpen !== isExec) return;
      (spent[kind] as number) += length + transactions.watchedKeys;
      if (isExec) findInTransaction(session, this.#found);
      else findInCall(session, info, args, this.#found);
    };
  }

  watchOfScript(name: string, keys: readonly string[], db: number): ScriptWatch | null {
    const runsOf = this.#runs[db] as Map<string, number>;
    const runs = runsOf.get(name) ?? 0;
    if (runs >= runsPerSecond || runsOf.size >= scriptsPerSecond) return null;
    runsOf.set(name, runs + 1);
    return findInScript(keys, db, this.#found);
  }

  tick(): void {
    const { hasOneShard, wallClock } = this.#options;
    this.#second++;
    for (const runs of this.#runs) if (runs.size > 0) runs.clear();
    if (hasOneShard() && !this.#hasOneShard) {
      this.#sinceMs = wallClock();
      this.#dueMs = 0;
    }
    this.#hasOneShard = hasOneShard();
    for (const [name, count] of this.#counts) {
      if (this.#matters(count)) continue;
      this.#counts.delete(name);
      this.#dueMs = 0;
    }
    void this.#saveIfDue();
  }

  /** Several shards refuse or divide the other kinds already. */
  #matters({ command }: Mixing): boolean {
    return this.#hasOneShard || command === undeclaredKeys;
  }

  readonly #found: Found = (mixing, outcome = 'refused') => {
    if (!this.#matters(mixing)) return;
    const lastMs = this.#options.wallClock();
    const kinds = this.#counts.size;
    addCount(this.#counts, { ...mixing, refused: 0, divided: 0, [outcome]: 1, lastMs });
    // A restart may lose some calls of a kind, but must not lose the kind.
    const isNew = this.#counts.size > kinds;
    this.#dueMs = Math.min(this.#dueMs, isNew ? 0 : lastMs + saveEveryMs);
    if (isNew) queueMicrotask(() => void this.#saveIfDue());
  };

  async #saveIfDue(): Promise<void> {
    const { wallClock, save, logger } = this.#options;
    if (this.#isSaving) return;
    this.#isSaving = true;
    try {
      while (this.#dueMs <= wallClock()) {
        this.#dueMs = Infinity;
        await save(JSON.stringify(this.counted));
      }
    } catch (error) {
      this.#dueMs = wallClock() + saveEveryMs;
      logger.warn('mixed_calls_not_kept', { error });
    } finally {
      this.#isSaving = false;
    }
  }

  /** After a damaged file, the counting begins anew, and says so by its time. */
  #parse(text: string | null): MixedCounts | null {
    if (text === null) return null;
    try {
      const value: unknown = JSON.parse(text);
      if (areMixedCounts(value)) return value;
      throw new Error('the file has no counts');
    } catch (error) {
      this.#options.logger.warn('mixed_calls_not_kept', { error });
      return null;
    }
  }
}
