export { clusterControl } from './cluster-control.ts';
export { ClusterView } from './cluster-view.ts';
export { adminDefinition, remoteNodes, remoteNodesBeforeStart } from './joining/remote-nodes.ts';
export { Bootstrap } from './joining/bootstrap.ts';
export type { ShardBootstrap } from './joining/bootstrap.ts';
export { redialMaxMs } from './joining/listening.ts';
export { findCluster } from './joining/find-cluster.ts';
export { ClusterJoiner } from './joining/cluster-joiner.ts';
export { MemberSizes } from './joining/member-sizes.ts';
export { ReturningMember } from './joining/returning-member.ts';
export { LeaderPreference } from './leadership/leader-preference.ts';
export { MemberLifecycle } from './lifecycle/member-lifecycle.ts';
export {
  hasDiverged,
  hasGivenUpData,
  initialState,
  refusesClients,
} from './lifecycle/member-state.ts';
export type { MemberEnd } from './lifecycle/member-state.ts';
export type { MemberEvent, ShardFacts } from './lifecycle/step.ts';
export { Announcements, machineSize } from './peers/announcements.ts';
export type { Announced } from './peers/announcements.ts';
export { CheckpointTurns } from './peers/checkpoint-turns.ts';
export { followMembership, silenceMs, watchPeers } from './peers/peer-health.ts';
export type { PeerWatch } from './peers/peer-health.ts';
export { CheckpointDonor } from './repair/checkpoint-donor.ts';
export { OwnRebuild } from './repair/own-rebuild.ts';
export { rejoinWithShards, startDespiteDamage } from './repair/damaged-start.ts';
export { fetchBeforeStart } from './repair/fetch-checkpoint.ts';
export { SelfRepair } from './repair/self-repair.ts';
export { SetAsideSpace } from './repair/set-aside-space.ts';
export { ClusterUpgrade } from './upgrades/cluster-upgrade.ts';
export { OlderPeers } from './upgrades/older-peers.ts';
export { SuccessorWatch } from './sites/successor-watch.ts';
