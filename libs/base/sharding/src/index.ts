export {
  foundingCountOf,
  hasClusterPorts,
  hasSameLayout,
  hasStandbys,
  isAsFounded,
  isGone,
  isStandby,
  machinesOf,
  machinesWithoutShards,
  mergeMaps,
  processCountOf,
  standbysOf,
  votersOf,
  withMachine,
  withShard,
  withSwitchover,
} from './cluster-map.ts';
export type { ClusterMap, Machine, ShardMember, ShardRecord, Switchover } from './cluster-map.ts';
export { dueMemberOf, foundingRecord, withGroups } from './groups.ts';
export type { Groups } from './groups.ts';
export { hotShards, outliers } from './hot-shards.ts';
export {
  nextHandOver,
  nextStandbyStep,
  nextStep,
  obstacleOf,
  siteObstacleOf,
  switchStep,
} from './rebalancing.ts';
export {
  generationMax,
  generationOf,
  machineIdMax,
  machineOf,
  memberIdOn,
  newestPerMachine,
} from './member-id.ts';
export { foundingOwnership } from './ownership.ts';
export type { Ownership } from './ownership.ts';
export { isSamePinned, parsePinned, pinnedText } from './pinned-databases.ts';
export type { PinnedList } from './pinned-databases.ts';
export { foundersFor, foundingMap, plannedMoves, strandedShards } from './placement.ts';
export type { RebalancingStep } from './rebalancing.ts';
export type {
  HeavySlot,
  ReshardAmount,
  ReshardAnswer,
  ReshardChange,
  ReshardMixedCall,
  ReshardPhase,
  ReshardProgress,
  ReshardRefusal,
  ReshardRequest,
  ReshardSummary,
  ReshardTransfer,
  ShardShare,
} from './resharding-json.ts';
export { parallelTransfers, plannedTransfers } from './resharding-plan.ts';
export type { Transfer } from './resharding-plan.ts';
export { checkShardFiles, pinnedAux, slotsAux } from './shard-files.ts';
export type { ShardStream, StreamListener } from './shard-stream.ts';
export {
  allSlots,
  areSlotRanges,
  differenceOf,
  hasSlot,
  intersectionOf,
  isInRange,
  parseSlots,
  slotCountOf,
  slotsText,
  unionOf,
} from './slot-ranges.ts';
export type { SlotRanges } from './slot-ranges.ts';
export { isPinnedBySetting, SlotTable, tableOf } from './slot-table.ts';
export { allShards, shardOfSlot, shardsMax, slotsOf } from './slots.ts';
export type { Shard, SlotRange } from './slots.ts';
export { missingCopy } from './missing-copies.ts';
export type { MissingCopy } from './missing-copies.ts';
