import { withTimeout } from '@kiwi/kernel';
import type { Clock } from '@kiwi/kernel';
import { reachReadPoint } from '@kiwi/redis-server';
import type { EncodedFrame } from '@kiwi/state-machine';
import type { CatalogCopies } from '../copies/catalog-copies.ts';
import type { ShardCopies } from '../copies/shard-copies.ts';
import type { FeedMoves } from '../feeds/feed-moves.ts';
import type { ShardGroups } from '../groups/shard-groups.ts';
import type { MemberComponents } from '../member-components.ts';
import type { KnownSlots } from '../moving/known-slots.ts';
import { moveSlots, slotState } from '../moving/move-calls.ts';
import type { ShardCapacity } from '../capacity/shard-capacity.ts';
import { callTimeoutMs } from '../shard-peers.ts';
import type { ShardPeers } from '../shard-peers.ts';
import type { AssessmentHost } from './assessment.ts';
import type { CoordinatedShards } from './coordinator-host.ts';
import type { ReshardingAdminHost } from './resharding-admin.ts';
import { countShards, listReplicas, setIntake, survey } from './resharding-calls.ts';
import { exactSurveyMs } from './slot-survey.ts';

/** The parts of a process that outlive its member. */
export interface ReshardingNode {
  readonly index: number;
  readonly peers: ShardPeers;
  readonly slots: KnownSlots;
  readonly groups: ShardGroups;
  readonly feedMoves: FeedMoves;
  readonly catalogCopies: CatalogCopies;
  readonly copies: ShardCopies;
  readonly capacity: ShardCapacity;
}

/** A source answers after a second or two. If the call ends first, it goes on by itself. */
const moveTimeoutMs = 10_000;
const heavyMoveTimeoutMs = 60_000;
const quickSurveyTimeoutMs = 1_000;

/** Logs a frame of a resharding. It rejects if that takes long. */
export async function commitFrame(
  { coordinator }: Pick<MemberComponents, 'coordinator'>,
  clock: Clock,
  frame: EncodedFrame,
): Promise<void> {
  await withTimeout(clock, callTimeoutMs, coordinator.commit(frame));
}

/**
 * Connects the coordinator and its admin API to a member of shard 0, and to the other processes.
 */
export function leaderHost(
  node: ReshardingNode,
  member: MemberComponents,
  clock: Clock,
  waiting: () => string | null,
): ReshardingAdminHost {
  const { raft, coordinator, audit } = member;
  return {
    clock,
    waiting,
    slots: node.slots,
    groups: node.groups,
    feeds: node.feedMoves,
    ...findingsOf(node, member),
    shards: shardsOf(node, member),
    log: {
      state: coordinator.stateMachine.resharding,
      isLeader: () => raft.role === 'leader',
      nowMs: () => coordinator.clocks.now(),
      commit: (frame) => commitFrame(member, clock, frame),
    },
    async catchUp() {
      const failure = await withTimeout(clock, callTimeoutMs, reachReadPoint(coordinator));
      if (failure !== null) throw new Error(failure);
    },
    onStarted: ({ from, to, allowsPause }, { force = false }, client) =>
      audit.record('resharding_started', { client, from, to, force, allowsPause }),
    onStopped: ({ from, to }, client) => audit.record('resharding_stopped', { client, from, to }),
  };
}

function shardsOf(node: ReshardingNode, member: MemberComponents): CoordinatedShards {
  const { peers, feedMoves, catalogCopies, copies } = node;
  return {
    stateOf: (shard) => peers.callLeader(shard, slotState, null),
    async seed(shard, count, after) {
      await member.pinning.seedPinned(shard);
      await feedMoves.seed(shard);
      await catalogCopies.give(shard);
      await peers.callLeader(shard, countShards, { count, after });
    },
    async setIntake(shard, serial, isOpen) {
      // A change that was confirmed before the shard came into use must arrive before its keys.
      if (isOpen && shard > 0) await copies.giveAll(shard);
      await peers.callLeader(shard, setIntake, { serial, isOpen });
    },
    move({ from, to, slots }, allowsPause) {
      const timeoutMs = allowsPause ? heavyMoveTimeoutMs : moveTimeoutMs;
      return peers.callLeader(from, moveSlots, { to, slots, allowsPause }, timeoutMs);
    },
  };
}

function findingsOf(node: ReshardingNode, member: MemberComponents): AssessmentHost {
  const { peers } = node;
  const { followed } = member.coordinator.stateMachine;
  return {
    survey(shard, request) {
      const timeoutMs = request.isExact ? exactSurveyMs + callTimeoutMs : quickSurveyTimeoutMs;
      return peers.callLeader(shard, survey, request, timeoutMs);
    },
    followed: () => followed.state && `${followed.state.host}:${followed.state.port}`,
    machineObstacles: (count) => node.groups.obstacles(count),
    forecast: (transfers) => node.capacity.forecast(transfers),
    async replicas() {
      // A process that does not answer is among the obstacles of the machines.
      return (await peers.gather(listReplicas, null)).answers.flatMap(({ response }) => response);
    },
    mixedCalls: () => member.pinning.mixedCalls(),
    feedsWithGroups: () => node.feedMoves.feedsWithGroups(),
  };
}
