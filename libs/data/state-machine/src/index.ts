export { BatchCheck } from './batches/batch-check.ts';
export { timeReply } from './command-time.ts';
export { BatchBuilder } from './entry/batch-builder.ts';
export {
  batchHeaderBytes,
  clockLeadMaxMs,
  eraseStamp,
  isStamped,
  isBatchEntry,
  readBatchHeader,
  stampBatch,
  entryTimeMs,
} from './entry/batch-header.ts';
export type { BatchOrigin } from './entry/batch-header.ts';
export {
  encodeClockEntry,
  encodeCapacityEntry,
  encodeScriptEntry,
  encodeFeaturesEntry,
  isFeaturesEntry,
  encodeSkipEntry,
} from './entry/control-entries.ts';
export { batchBefore, batchContent, uploadedCommands } from './batches/batch-commands.ts';
export type { BatchCommand, UploadChunk } from './batches/batch-commands.ts';
export { mayChangeSlots } from './batches/slot-entries.ts';
export type { ScriptOrder } from './entry/control-entries.ts';
export type { ApplyPosition } from './faults/apply-position.ts';
export { featureOfRevision, revisionOf } from './enabled-features.ts';
export { isLogFeature, logFeatures, newLogFeatures } from '@kiwi/commands';
export type { LogFeature } from '@kiwi/commands';
export { ClusterIdentity } from './cluster-identity.ts';
export { EffectStream } from './effects/effect-stream.ts';
export { readOnlyReplica } from './scripts/callable-commands.ts';
export type { FollowedPiece, StoredFollowing, StreamPosition } from './following/followed-redis.ts';
export type { ExecutionObserver } from './execution-observer.ts';
export type { RewindableReply } from './rewindable-reply.ts';
export { KiwiStateMachine } from './kiwi-state-machine.ts';
export type { LocalBatches } from './state-machine-options.ts';
export { LoggedParameters, parameterBytesMax } from './logged-parameters.ts';
export type { ParameterChange } from './logged-parameters.ts';
export {
  loadedDefault,
  offerChange,
  passwordChange,
  passwordHistoryIn,
  rulesOfOffer,
} from './users/default-passwords.ts';
export type { PasswordHistory, PasswordOffer } from './users/default-passwords.ts';
export { emptyState } from './stored-state.ts';
export type { StoredState } from './stored-state.ts';
export { fenceGap, opensSequence, AppliedSequences } from './applied-sequences.ts';
export { incompleteSync, lacksData } from './following/replicaof.ts';
export * from './frames/all-frames.ts';
export type { EncodedFrame, Frame, FrameSource } from './frames/frame-source.ts';
export type { Publication } from './sessions/publication.ts';
export type {
  Applier,
  Reader,
  StateView,
  RevocationsView,
  UsersView,
  KeyspaceView,
} from './state-view.ts';
export { uploadBytesMax } from './sessions/uploads.ts';
export { planPhases } from './resharding/plan.ts';
export type { Plan, PlanPhase } from './resharding/plan.ts';
export type { StoredUpload } from './sessions/uploads.ts';
export { killErrorOf } from './scripts/script-control.ts';
export type { KillOutcome, RunningScript } from './scripts/script-control.ts';
export { ScriptEngine } from './scripts/script-engine.ts';
export type { LocalScripting } from './scripts/script-surroundings.ts';
export type { ScriptCallObserver } from './scripts/script-commands-host.ts';
export { scriptKinds } from './scripts/script-store.ts';
export { accessRevoked, revocationBytesMax, Revocations, stampOf } from './users/revocations.ts';
export type { Revocation, StoredRevocations } from './users/revocations.ts';
export { noStamp } from './entry/prefix-frames.ts';
export { calledAsUser } from './users/user-commands.ts';
export type { FeedsCopy } from './feeds/feed-catalog.ts';
export { outlineFeeds } from './feeds/feed-outline.ts';
export type { FeedOutline, FeedOutlines } from './feeds/feed-outline.ts';
export { fedKeys } from './batches/fed-keys.ts';
export { homeName, readHomeName } from './blocking/presence.ts';
export type { Answers } from './blocking/presence.ts';
export type { Taken } from './blocking/taken-elements.ts';
export type { BlockOutcome, LocalWaiters, Pop } from './blocking/wake-blocked-clients.ts';
export { observedKeyBytes } from './sessions/watches.ts';
export { waitingBytes } from './blocking/waiters.ts';
export type { StoredWaiter } from './blocking/waiters.ts';
export type { Incarnation, StoredWatchedKey } from './sessions/watches.ts';
export {
  commonSlot,
  databasesOf,
  noSlot,
  pinnedSlot,
  severalSlots,
  slotOfCall,
  slotsOfCall,
  feedPartOf,
  isPinnedCall,
  refusalOfCrossing,
} from './shards/call-slot.ts';
export { onceArguments } from './shards/once-frame.ts';
export { fenceArguments, fenceFrame, readFence } from './shards/fence-command.ts';
export type { Fence } from './shards/fence-command.ts';
export { retryWindowMs, keptMs as receiptsKeptMs } from './shards/receipts.ts';
export type { Ticket } from './shards/receipts.ts';
export { describedUser, userDescribedBy } from './scripts/described-user.ts';
export { waitAofArguments, waitArguments } from './scripts/script-info.ts';
export {
  areaCount,
  areaName,
  digestVersionAt,
  isSameCursor,
  startOf,
  digestStep,
} from './digest/digest-step.ts';
export { digestOfSlots } from './digest/digest-of-slots.ts';
export { encodeSample, matchesSample } from './digest/sample-digest.ts';
export { lineageTermsMax } from './lineage.ts';
export type { CommandTerm } from './lineage.ts';
export type { DigestCursor, DigestedState, DigestStep } from './digest/digest-step.ts';
export { prefetchCommand } from './disk/entry-prefetcher.ts';
export type { CapacityMeasurement } from './entry/control-entries.ts';
export { unlimitedBytes } from './memory/logged-capacity.ts';
export { narrowedRead } from './moves/narrowed-read.ts';
export type { OutgoingMove, StoredSlots } from './moves/stored-slots.ts';
export { errorOfOutcome } from './indexes/catalog-outcome.ts';
export type { CatalogOutcome } from './indexes/catalog-outcome.ts';
export { catalogLimits, isStoredCatalog } from './indexes/stored-catalog.ts';
export type { StoredCatalog, StoredIndex } from './indexes/stored-catalog.ts';
export type { NodeMemory } from './memory/own-capacity.ts';
export { areStoredSubscribers, byKind, subscriptionKinds } from './sessions/logged-subscribers.ts';
export type {
  ByKind,
  StoredSubscribers,
  SubscriberCount,
  SubscriberCounts,
  SubscriptionKind,
} from './sessions/logged-subscribers.ts';
export { encodeSubscribersEntry } from './sessions/subscribers-entry.ts';
export { loggedNameBytes, subscriberLimits } from './sessions/subscriber-limits.ts';
export { mayRunScript } from './batches/logged-calls.ts';
export { sha1 } from '@kiwi/scripting';
export { tokenArguments, tokenCallsAt, tokenFrame, tokenIn } from './entry/token-frame.ts';
export type { TokenDetails } from './entry/token-frame.ts';
