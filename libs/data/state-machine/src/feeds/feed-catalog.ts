/**
 * From the sixth revision on, shard 0 decides which feeds exist, and the other shards log copies of
 * its definitions.
 *
 * Invariants:
 *
 * - A part keeps its records and groups as long as shard 0 has the same feed.
 * - A part that begins late has the present as its floor, so a lagging reader gets `-TRIMMED`.
 * - Only shard 0 ends a feed by its TTL, so a renewal needs no copy.
 */
import { revision } from '@kiwi/keyspace';
import type { Feed, FeedDefinition, Keyspace } from '@kiwi/keyspace';
import { hasSameFilter } from './shared-feeds.ts';

export interface StoredFeedCatalog {
  readonly version: number;
  /** The version that has created each feed. It tells the feed from an earlier one of its name. */
  readonly serials: readonly (readonly [name: string, serial: number])[];
}

export interface FeedsCopy {
  readonly version: number;
  readonly feeds: readonly { readonly definition: FeedDefinition; readonly serial: number }[];
}

/** In shard 0, it stands for the feeds that an earlier release or a restore has left. */
const firstVersion = 1;

export class FeedCatalog {
  readonly #keyspace: Keyspace;
  readonly #isCopy: boolean;
  #stored: StoredFeedCatalog | null = null;

  /** @param onCreated is called in shard 0 for each new feed */
  constructor(keyspace: Keyspace, isCopy: boolean, onCreated: () => void) {
    this.#keyspace = keyspace;
    this.#isCopy = isCopy;
    keyspace.feeds.onDefined((name, change) => {
      if (keyspace.revision < revision.sixth) return;
      const serials = new Map(this.#stored?.serials);
      // A process of release 1.1 sends its client's command to each shard, and so to a copy too.
      const version = isCopy ? this.version : this.version + 1;
      if (change === 'dropped') serials.delete(name);
      if (change === 'created' && !isCopy) {
        serials.set(name, version);
        onCreated();
      }
      if (version > 0) this.#stored = { version, serials: [...serials] };
    });
  }

  get version(): number {
    return this.#stored?.version ?? (this.#isCopy ? 0 : firstVersion);
  }

  /** Whether shard 0 has anything to tell the others. */
  get isUsed(): boolean {
    const { feeds, revision: rules } = this.#keyspace;
    return this.#stored !== null || (rules >= revision.sixth && feeds.list.length > 0);
  }

  /** The feeds of pinned databases stay whole, so they are left out. */
  copy(): FeedsCopy {
    const serials = new Map(this.#stored?.serials);
    const feeds = this.#keyspace.feeds.list
      .filter(({ part }) => part !== null)
      .map(({ definition }) => ({
        definition,
        serial: serials.get(definition.name) ?? firstVersion,
      }));
    return { version: this.version, feeds };
  }

  /**
   * Takes the feeds of shard 0, unless this shard has that version or a later one.
   * @returns the feeds whose records it has dropped although no earlier copy had named them
   */
  adopt({ version, feeds: wanted }: FeedsCopy): string[] {
    if (!this.#isCopy || version <= this.version) return [];
    const { feeds } = this.#keyspace;
    const known = new Map(this.#stored?.serials);
    const stays = ({ definition: own }: Feed) =>
      wanted.some(
        ({ definition, serial }) =>
          definition.name === own.name &&
          hasSameFilter(definition, own) &&
          serial === (known.get(own.name) ?? serial),
      );
    const stale = feeds.list.filter((feed) => !stays(feed));
    for (const feed of stale) feeds.drop(feed);
    for (const { definition } of wanted) {
      const feed = feeds.find(definition.name);
      if (feed === undefined) feeds.create(definition);
      else feed.definition = definition;
    }
    const serials = wanted.map(({ definition, serial }) => [definition.name, serial] as const);
    this.replaceWith({ version, serials });
    return stale
      .filter(({ definition, bytes }) => bytes > 0 && !known.has(definition.name))
      .map(({ definition }) => definition.name);
  }

  stored(): StoredFeedCatalog | null {
    return this.#stored;
  }

  replaceWith(stored: StoredFeedCatalog | null): void {
    this.#stored = stored;
    this.#keyspace.feeds.endsByTtl = !this.#isCopy || stored === null;
  }
}
