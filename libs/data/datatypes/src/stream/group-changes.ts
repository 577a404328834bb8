/** Hears of the changes that may give a waiting consumer something, other than a new entry. */
export interface GroupListener {
  /** A group has moved, is gone, or has a pending entry with a new time. */
  groupChanged(group: string): void;
  /** The ids that hold for all groups have changed. */
  allGroupsChanged(): void;
  /** With null, the whole group is gone. */
  consumerDeleted(group: string, consumer: string | null): void;
}

/**
 * Connects the groups of one stream with a listener. The listener may keep this object without
 * keeping the stream in memory. A copy or a reloaded stream has its own, without a listener.
 */
export interface GroupChanges {
  listener: GroupListener | null;
}
