import type { StoredUser } from '@kiwi/access-control';
import type { SnapshotMeta } from '@kiwi/raft-core';
import type { StoredState } from '@kiwi/state-machine';
import type { LargeList, Lists } from '../list-pages.ts';
import type { UploadHead } from '../upload-pages.ts';

/**
 * The metadata of a checkpoint: its position in the log, and replicated state that is not in keys.
 */
export interface CheckpointMeta extends Omit<StoredState, 'uploads'> {
  /** The release of Kiwi that wrote it, for messages of other releases. */
  readonly release: string;
  readonly snapshot: SnapshotMeta;
  readonly uploads: readonly UploadHead[];
}

/** What the meta record says without the pages. */
export interface MetaRecord extends Omit<CheckpointMeta, LargeList | 'feeds'> {
  /** The lists that are in pages. Here, `following.leftOut` and `slots.strays` are then empty. */
  readonly paged: readonly LargeList[];
  /** All users, or only `default` if they are in pages. It decides whether a client must log in. */
  readonly firstUsers: readonly StoredUser[];
  /** Returns the whole metadata. A paged list that is not given stays empty. */
  withLists(lists: Lists): CheckpointMeta;
}
