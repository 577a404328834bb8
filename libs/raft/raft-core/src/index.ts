export { decodeMembership } from './core/membership/membership-codec.ts';
export type {
  Directories,
  DirectoryId,
  DirectoryRecord,
  Entry,
  EntryKind,
  HardState,
  History,
  Leadership,
  LogIndex,
  Member,
  Membership,
  MembershipChange,
  MonotonicMs,
  NewMember,
  NodeId,
  PeerMode,
  Random,
  RequestId,
  Role,
  SnapshotMeta,
  StoredMembership,
  Term,
  WriteTicket,
} from './core/types.ts';
export type {
  AppendRequest,
  AppendResponse,
  Expectation,
  HeartbeatRequest,
  HeartbeatResponse,
  PreVoteRequest,
  PreVoteResponse,
  RaftMessage,
  ReadIndexRequest,
  ReadIndexResponse,
  SnapshotChunk,
  SnapshotRequest,
  SnapshotResponse,
  TimeoutNow,
  VoteRequest,
  VoteResponse,
} from './core/messages.ts';
export { isControlMessage } from './core/messages.ts';
export type { RaftEffect, RaftEvent, RaftNotification, RaftResponse } from './core/events.ts';
export { defaultLimits, raftConfig } from './core/config.ts';
export type { DirectoryConfig, LeaseReads, RaftConfig, RaftLimits } from './core/config.ts';
export type { Fork } from './core/histories/forks.ts';
export type { PeerStatus, RaftStatus } from './core/status.ts';
export type { ProcessCounters, StoredLog, StoredState } from './core/stored-state.ts';
export { TermSpans } from './core/term-spans.ts';
export type { TermSpan } from './core/term-spans.ts';
export { foundingSnapshot } from './core/founding-snapshot.ts';
export { RaftCore } from './core/raft-core.ts';
export { HeldMessages } from './node/held-messages.ts';
export type { LogStorage, LogWrite } from './ports/log-storage.ts';
export type { SnapshotReader, SnapshotReceiver, SnapshotStore } from './ports/snapshot-store.ts';
export type { Transport, TransportHandler } from './ports/transport.ts';
export { readsLiveState, snapshotPieces } from './ports/snapshot-pieces.ts';
export type {
  AsyncSnapshottingStateMachine,
  AsyncStateMachine,
  SnapshottingStateMachine,
  StateMachine,
} from './ports/state-machine.ts';
export type { Clock } from './ports/clock.ts';
export { InvariantViolation, RaftError } from './errors.ts';
export type { RaftErrorCode } from './errors.ts';
export type { Abortable } from './node/abortable.ts';
export { RaftNode } from './node/raft-node.ts';
export type { NodeStatus } from './node/raft-node.ts';
export type { NodeNotification, NotificationOf, NotificationType } from './node/listeners.ts';
export type { SnapshotOptions } from './node/snapshots/snapshot-options.ts';
export { AppendedBatches, sequenceVerdict } from './node/batch-sequences.ts';
export type { BatchName, SequenceVerdict } from './node/batch-sequences.ts';
export { planForcedRestart } from './node/forced-restart.ts';
export type { ForcedRestart } from './node/forced-restart.ts';
export { foundCluster, foundFromSnapshot } from './node/founding.ts';
export { prepareRebuild } from './node/prepare-rebuild.ts';
export { rebuiltHardState } from './core/rebuild-point.ts';
export type { RebuildPoint } from './core/rebuild-point.ts';
export type { NodeOptions, RaftNodeOptions } from './node/raft-node-options.ts';
export type { Outcome, ReadPoint } from './node/requests.ts';
export { MemoryLogStorage } from './memory/memory-log-storage.ts';
export { MemorySnapshotStore } from './memory/memory-snapshot-store.ts';
export { MemoryNetwork } from './memory/memory-network.ts';
export { systemClock, unrefClock } from './system/system-clock.ts';
export { systemRandom } from './system/system-random.ts';
export { staysLearner } from './core/membership/planned-change.ts';
