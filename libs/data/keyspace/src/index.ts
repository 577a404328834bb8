export { avoidUntouchedMemory, requestCollection } from './arena/slab-memory.ts';
export { Database } from './database.ts';
export type { KeyFacts } from './database-reader.ts';
export { ArenaKey } from './table/arena-keys.ts';
export { StringBytes } from './entries/string-bytes.ts';
export { cutPressure } from './disk/runs-cut.ts';
export { inMemory } from './disk/disk-settings.ts';
export type { DiskSettings } from './disk/disk-settings.ts';
export type { DiskStore } from './disk/disk-store.ts';
export { isRunsHeader } from './disk/format/runs-header.ts';
export { wholeValueBytesMax } from './disk/large/huge-keys.ts';
export type { HugeValue } from './disk/large/huge-keys.ts';
export { openRuns, isUnreadable, unreadableLine } from './disk/open-runs.ts';
export {
  hasDueOnDisk,
  loadIfQuick,
  prefetchDue,
  prefetchPage,
  prefetchWithValue,
} from './prefetch.ts';
export { allOf } from './disk/prefetch-scan.ts';
export type { Prefetch } from './disk/prefetch-scan.ts';
export type { RunsCut } from './disk/runs-cut.ts';
export { EvictionCandidates, accessKindOf, isVolatile } from './eviction.ts';
export type { EvictionCandidate, EvictionPolicy } from './eviction.ts';
export type { KeyChange, KeyEventClass, KeyEventListener, KeyObserver } from './key-observer.ts';
export { keySlot, slotCount, tagOfSlot } from './key-slot.ts';
export type { SlotRange } from './key-slot.ts';
export { droppedKeysMax, dropSlots } from './moving/drop-slots.ts';
export { measureSlots, prefetchSlots } from './moving/measure-slots.ts';
export { shownExpiring, slotBytes } from './moving/slot-figures.ts';
export { slotPieces } from './moving/slot-pieces.ts';
export { stagePiece } from './moving/stage-piece.ts';
export { allDatabasesMax, clientDatabaseOf, databaseCount } from './database-numbers.ts';
export { Keyspace } from './keyspace.ts';
export { newestRevision, revision } from './revision.ts';
export type { Revision } from './revision.ts';
export { slotOfScanCursor } from './table/key-order.ts';
export { expectedKeysMax } from './entries/key-warmer.ts';
export { isIndexedCollection, typeOf } from './value.ts';
export type { IndexedCollection, ReadonlyValue, Value, ValueOfType, ValueType } from './value.ts';
export { convertToRuns, needsConversion } from './conversion/convert-to-runs.ts';
export { LargeValue } from './reading/large-value.ts';
export { describeCheckpoint, readKeys } from './reading/read-keys.ts';
export type { NamedPages, StoredKey } from './reading/large-value.ts';
export { walkValue } from './reading/walked-values.ts';
export type { WalkedValue } from './reading/walked-values.ts';
export { KeyspaceLoader } from './checkpoint/keyspace-loader.ts';
export type { LoadedKeyspace } from './disk/open-runs.ts';
export type { KeyspaceCut } from './checkpoint/keyspace-cut.ts';
export { fitsTables, isPartPage } from './checkpoint/page-key.ts';
/** @public The example of the README imports this. */
export { finish } from './pages/steps.ts';
export type { Steps } from './pages/steps.ts';
export type { ContentCursor, ContentText, ContentVisitor } from './types/content-visitor.ts';
export { heldKeys, nextFilledSlot } from './held-keys.ts';
export type { HeldKey } from './held-keys.ts';
export { heldPage, heldValue } from './held-value.ts';
export { visitContent } from './types/value-types.ts';
export { isForeignId, isRecordId, markAfter } from './feeds/feed-clock.ts';
export type { FeedId } from './feeds/feed-clock.ts';
export { feedAddress, feedKey, isFeedKey } from './feeds/feed-key.ts';
export { joinFeedSummaries, summarizeFeed } from './feeds/feed-summary.ts';
export type { FeedSummary } from './feeds/feed-summary.ts';
export { feedEvents, recordBytes } from './feeds/feed.ts';
export type { Feed, FeedDefinition, FeedEvent } from './feeds/feed.ts';
export type { StoredFeeds } from './feeds/feeds.ts';
export type { WaitingConsumers } from './waiting-consumers.ts';
