import type { Keyspace } from '@kiwi/keyspace';
import type { PinnedList } from '@kiwi/sharding';
import type { ClusterIdentity } from '../cluster-identity.ts';
import type { EnabledFeatures } from '../enabled-features.ts';

/** The last change of the list; see `frames/pin-frames.ts`. */
export interface PinChange {
  /** Shard 0 numbers the lists that it wants the others to have. */
  readonly serial: number;
  /** That list, in shard 0, until all others have it. Otherwise null. */
  readonly wanted: PinnedList | null;
}

/** The databases whose keys are all in shard 0, part of the replicated state of every shard. */
export class PinnedDatabases {
  /** Null while the list is that of the founding, or of the setting in an earlier release. */
  change: PinChange | null = null;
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

  get serial(): number {
    return this.change?.serial ?? 0;
  }

  /** Whether other shards may have another list than this one, which is shard 0. */
  get isChanging(): boolean {
    return (this.change?.wanted ?? null) !== null;
  }

  /** Takes the list of a setting. */
  pin(list: PinnedList, isFounding: boolean): void {
    const isInUse =
      this.#cluster.id !== '' || this.#keyspace.databases.some(({ size }) => size > 0);
    if (this.change === null && (!isFounding || !isInUse)) this.replaceWith(list);
  }

  replaceWith(list: PinnedList): void {
    this.#list = list;
    // A release without the feature then refuses the checkpoints, and cannot become a member.
    if (list.length > 0) this.#features.enable(['pinnedDatabases']);
  }
}
