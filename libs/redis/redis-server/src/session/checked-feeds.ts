import { feedAddress } from '@kiwi/keyspace';
import type { Services } from './server-context.ts';

interface FeedReader {
  readonly context: Services<'keyspace'>;
  readonly pending: number;
  destroy(): void;
}

/**
 * The feeds by whose prefixes a user's calls were allowed. A call runs later than its check, and
 * much later on a node that lags. If another feed has taken the name by then, and shows other keys,
 * the connection ends before it gets their records.
 */
export class CheckedFeeds {
  readonly #session: FeedReader;
  readonly #cancels = new Map<string, () => void>();

  constructor(session: FeedReader) {
    this.#session = session;
  }

  /** Works like `Feeds.prefixOf`, for a check whose result must last until the call has run. */
  prefixOf(key: string): string | null {
    const prefix = this.#session.context.keyspace.feeds.prefixOf(key);
    const { name } = feedAddress(key);
    if (prefix !== null && !this.#cancels.has(name)) this.#watch(name, prefix);
    return prefix;
  }

  clear(): void {
    for (const cancel of this.#cancels.values()) cancel();
    this.#cancels.clear();
  }

  #watch(name: string, checked: string): void {
    const session = this.#session;
    const { feeds } = session.context.keyspace;
    const changed = (): void => {
      this.#cancels.delete(name);
      if (session.pending === 0) return;
      const prefix = feeds.find(name)?.definition.prefix ?? checked;
      if (prefix.startsWith(checked)) this.#watch(name, checked);
      else session.destroy();
    };
    this.#cancels.set(name, feeds.listen(name, changed));
  }
}
