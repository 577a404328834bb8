import type { Keyspace } from '@kiwi/keyspace';
import type { PinnedList } from '@kiwi/sharding';
import type { ClusterIdentity } from '../cluster-identity.ts';
import type { EnabledFeatures } from '../enabled-features.ts';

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
