import { keyArguments } from '@kiwi/commands';
import { NameMap, NameSet } from '@kiwi/datatypes';
import { homeName } from './presence.ts';
import { Tally } from './tally.ts';
import type { Waiter } from './waiters.ts';

/**
 * The homes of the waiters that take something, by the names of their keys in any database. A node
 * asks for them before each batch, so the answer must not visit the waiters.
 */
export class WaitingHomes {
  readonly #all = new Tally();
  readonly #byKey = new NameMap<Tally>();
  /** The keys from which waiters move elements, such as BLMOVE, and those to which they do. */
  readonly #sources = new Tally();
  readonly #targets = new Tally();
  /** The targets that have waiters too. */
  readonly #chained = new NameSet();

  /**
   * The homes that an element in this key may serve, and perhaps others. Without a key, all homes.
   */
  servedBy(key?: string): Iterable<string> {
    const mayPassOn = key === undefined || (this.#chained.size > 0 && this.#sources.has(key));
    return (mayPassOn ? this.#all : this.#byKey.get(key))?.keys() ?? [];
  }

  /** Counts a waiter that has come, or one that has left. */
  count(waiter: Waiter, change: 1 | -1): void {
    const { command, args, keys } = waiter;
    if (command?.flags.includes('write') !== true) return;
    const home = homeName(waiter);
    this.#all.count(home, change);
    for (const key of keys) {
      const homes = this.#byKey.get(key) ?? new Tally();
      homes.count(home, change);
      if (homes.size === 0) this.#byKey.delete(key);
      else this.#byKey.set(key, homes);
      this.#checkChain(key);
    }
    if (!command.flags.includes('denyoom')) return;
    for (const { key } of keyArguments(command, args) ?? []) {
      (keys.includes(key) ? this.#sources : this.#targets).count(key, change);
      this.#checkChain(key);
    }
  }

  #checkChain(key: string): void {
    if (this.#targets.has(key) && this.#byKey.has(key)) this.#chained.add(key);
    else this.#chained.delete(key);
  }
}
