import type { Keyspace } from '@kiwi/keyspace';
import { encodeCommand } from '@kiwi/resp-protocol';
import { parsePinned } from '@kiwi/sharding';
import type { PinnedList } from '@kiwi/sharding';
import type { ClusterIdentity } from '../cluster-identity.ts';
import type { EnabledFeatures } from '../enabled-features.ts';
import { EntryFormatError } from '../entry/batch-header.ts';

/**
 *     KIWI.PIN <founding or always> <database>...
 *
 * Each of several shards logs the list with `founding`, before the id of its group. It counts only
 * in a group without an id and without keys, which could be in the wrong shard afterwards. The only
 * shard of a cluster has all keys anyway, and logs it with `always`.
 */
export const pinFrame = 'KIWI.PIN';

export function encodePin(list: PinnedList, isFounding: boolean): Buffer {
  return encodeCommand([pinFrame, isFounding ? 'founding' : 'always', ...list.map(String)]);
}

/** The databases whose keys are all in shard 0, part of the replicated state of every shard. */
export class PinnedDatabases {
  readonly #keyspace: Keyspace;
  readonly #cluster: ClusterIdentity;
  readonly #features: EnabledFeatures;
  #list: PinnedList = [];

  constructor(keyspace: Keyspace, cluster: ClusterIdentity, features: EnabledFeatures) {
    this.#keyspace = keyspace;
    this.#cluster = cluster;
    this.#features = features;
  }

  get list(): PinnedList {
    return this.#list;
  }

  /** Applies a `pinFrame`. */
  apply([, when, ...databases]: readonly string[]): void {
    const list = parsePinned(databases);
    if (list === null) throw new EntryFormatError('log entry pins a database that does not exist');
    this.pin(list, when === 'founding');
  }

  pin(list: PinnedList, isFounding: boolean): void {
    const isInUse =
      this.#cluster.id !== '' || this.#keyspace.databases.some(({ size }) => size > 0);
    if (!isFounding || !isInUse) this.replaceWith(list);
  }

  /** Restores the list of a checkpoint. */
  replaceWith(list: PinnedList): void {
    this.#list = list;
    // A release without the feature then refuses the checkpoints, and cannot become a member.
    if (list.length > 0) this.#features.enable(['pinnedDatabases']);
  }
}
