import type { StoredUser } from '@kiwi/access-control';
import type { LogFeature } from '@kiwi/commands';
import type { StoredFeeds } from '@kiwi/keyspace';
import type { Groups, PinnedList } from '@kiwi/sharding';
import type { StoredEffectStream } from './effects/effect-stream.ts';
import type { BatchOrigin } from './entry/batch-header.ts';
import type { StoredFeedCatalog } from './feeds/feed-catalog.ts';
import type { StoredFollowing } from './following/followed-redis.ts';
import type { StoredCatalog } from './indexes/stored-catalog.ts';
import type { CommandTerm } from './lineage.ts';
import type { ParameterChange } from './logged-parameters.ts';
import type { StoredCapacity } from './memory/logged-capacity.ts';
import type { StoredSlots } from './moves/stored-slots.ts';
import type { StoredResharding } from './resharding/plan.ts';
import type { StoredLibraryChanges } from './scripts/library-changes.ts';
import type { StoredScript } from './scripts/script-store.ts';
import type { StoredSubscribers } from './sessions/logged-subscribers.ts';
import type { StoredTaken } from './blocking/taken-elements.ts';
import type { StoredUpload } from './sessions/uploads.ts';
import type { StoredWaiter } from './blocking/waiters.ts';
import type { StoredWatch } from './sessions/watches.ts';
import type { PinChange } from './shards/pinned-databases.ts';
import type { StoredReceipts } from './shards/receipts.ts';
import type { StoredRevocations } from './users/revocations.ts';

/**
 * The replicated state that is not in keys. Every field is required, so the compiler names each
 * place that must save, load, encode or decode a new one.
 */
export interface StoredState {
  readonly features: readonly LogFeature[];
  /** The part of the log's clock that the keyspace does not store; see `CommandTime`. */
  readonly microsecond: number;
  /** It is empty before the eighth revision. */
  readonly lineage: readonly CommandTerm[];
  /** The ids of the commands that the log has skipped. */
  readonly skipped: readonly string[];
  readonly users: readonly StoredUser[];
  /** Null until a user loses something under the ninth revision. */
  readonly revocations: StoredRevocations | null;
  readonly parameters: readonly ParameterChange[];
  readonly uploads: readonly StoredUpload[];
  readonly scripts: readonly StoredScript[];
  /** The waiting commands, with their reservations. */
  readonly waiters: readonly StoredWaiter[];
  readonly origins: readonly BatchOrigin[];
  readonly watches: readonly StoredWatch[];
  readonly subscribers: StoredSubscribers;
  /** Empty until the cluster has an id. */
  readonly clusterId: string;
  readonly pinnedDatabases: PinnedList;
  readonly pinChange: PinChange | null;
  /** Null while the shard is as it was founded. */
  readonly slots: StoredSlots | null;
  /** Null until shard 0 founds or retires a group. */
  readonly groups: Groups | null;
  /** Null when the cluster follows no Redis. */
  readonly following: StoredFollowing | null;
  /** Null when no Redis replica follows the cluster. */
  readonly effects: StoredEffectStream | null;
  /** Null until the number of shards changes. */
  readonly resharding: StoredResharding | null;
  /** Only shards have receipts. */
  readonly receipts: StoredReceipts | null;
  readonly taken: StoredTaken | null;
  /** Null until a leader has logged how much memory is free. */
  readonly room: StoredCapacity | null;
  /** Null until a library changes under the sixth revision. */
  readonly libraryChanges: StoredLibraryChanges | null;
  /** The same for the definitions of feeds. */
  readonly feedCatalog: StoredFeedCatalog | null;
  /** Null until the first feed. */
  readonly feeds: StoredFeeds | null;
  /** Null until the first search index. */
  readonly catalog: StoredCatalog | null;
}

/** The state before the first entry. */
export const emptyState = {
  features: [],
  microsecond: 0,
  lineage: [],
  skipped: [],
  users: [],
  revocations: null,
  parameters: [],
  uploads: [],
  scripts: [],
  waiters: [],
  origins: [],
  watches: [],
  subscribers: [],
  clusterId: '',
  pinnedDatabases: [],
  pinChange: null,
  slots: null,
  groups: null,
  following: null,
  effects: null,
  resharding: null,
  receipts: null,
  taken: null,
  room: null,
  libraryChanges: null,
  feedCatalog: null,
  feeds: null,
  catalog: null,
} as const satisfies StoredState;
