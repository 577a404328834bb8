import { memberOn } from '@kiwi/cluster-config';
import { pause } from '@kiwi/kernel';
import type { Clock, Logger } from '@kiwi/kernel';
import { staysLearner } from '@kiwi/raft-core';
import type { Member } from '@kiwi/raft-core';
import {
  generationOf,
  machineOf,
  nextHandOver,
  obstacleOf,
  siteObstacleOf,
  switchStep,
  withShard,
} from '@kiwi/sharding';
import type { ClusterMap, Machine, Ownership, RebalancingStep, ShardMember } from '@kiwi/sharding';
import { describe } from './describe.ts';
import { removedOf } from './groups/removed-members.ts';
import type { MemberComponents } from './member-components.ts';
import type { ShardPeers } from './shard-peers.ts';
import { takeStep } from './take-step.ts';

/** How long a voter must be healthy to be steady, and how far a member may lag. */
export const steadyMs = 2_000;
const lagMs = 1_000;
/** How long the leaders must stay as they are before one hands over. The map spreads meanwhile. */
const stableMs = 1_000;
/** Slots move many times a second, and the map shows that at most this often. */
const ownershipMs = 500;
/** Writes pause during a hand-over, so one that failed is not repeated soon. */
export const handOverRetryMs = 30_000;

export type LeaderComponents = Pick<
  MemberComponents,
  'raft' | 'peerWatch' | 'coordinator' | 'preference'
>;

/** What a member does for the cluster while it leads its shard. */
export class ShardLeader {
  readonly #shard: number;
  readonly #components: LeaderComponents;
  readonly #peers: ShardPeers;
  readonly #logger: Logger;
  readonly #clock: Clock;
  /** The term and members at the last tick, and an index at which they are committed. */
  #seen = { state: '', index: 0 };
  /** The commit index at two recent moments, the earlier one first. */
  #commits = { earlier: Infinity, later: Infinity, laterMs: 0 };
  #leaders = '';
  #stableFromMs = 0;
  #ownershipDueMs = 0;
  #isSwitching = false;

  constructor(
    shard: number,
    components: LeaderComponents,
    peers: ShardPeers,
    logger: Logger,
    clock: Clock,
  ) {
    this.#shard = shard;
    this.#components = components;
    this.#peers = peers;
    this.#logger = logger;
    this.#clock = clock;
    peers.serve(takeStep, (step) => this.take(step).then(() => peers.map));
  }

  /** Call it ten times a second. */
  tick(): void {
    if (!this.#publish()) return;
    const step = switchStep(this.#peers.map, this.#shard);
    if (step === null) this.#spreadLeaders();
    // The operator sees why it waits, and the next tick tries again.
    else if (!this.#isSwitching) this.take(step).catch(() => undefined);
  }

  /** @throws Error that says why the step has to wait */
  async take(step: RebalancingStep): Promise<void> {
    if (step.type === 'switch') {
      if (this.#isSwitching) throw new Error('it is switching over');
      this.#isSwitching = true;
      return this.#switchOver(step).finally(() => (this.#isSwitching = false));
    }
    const { raft } = this.#components;
    const id = String(step.member);
    await this.#checkProcess(step);
    const members = this.#checkMembers(step);
    // A machine that was removed while it was down asks for copies until it learns that.
    const isGain = step.type === 'add' || step.type === 'promote';
    if (isGain && this.#peers.machine(machineOf(step.member)).isLeaving)
      throw new Error(`machine ${machineOf(step.member)} is being removed`);
    if (step.type === 'add') await this.#freeAddress(machineOf(step.member));
    const demote = step.replaced === null ? [] : [String(step.replaced)];
    if (demote.includes(raft.status.id) && members.filter(({ isVoter }) => isVoter).length > 1) {
      await raft.transferLeadership();
      throw new Error('its leader hands over');
    }
    const { address } = memberOn(this.#peers.machine(machineOf(step.member)), this.#shard);
    if (step.type === 'add') await raft.addLearner({ id, address });
    else if (step.type === 'promote') await raft.changeMembership({ promote: [id], demote });
    else if (step.type === 'demote') await raft.changeMembership({ demote });
    else await raft.remove(id);
    this.#logger.info('shard_rebalanced', { step: step.type, member: step.member });
    while (raft.role === 'leader' && !this.#publish()) await pause(this.#clock, 10);
  }

  /** Returns the present members. @throws Error if they do not allow the step */
  #checkMembers(step: RebalancingStep): readonly ShardMember[] {
    if (!this.#publish()) throw new Error('its leader or its members are changing');
    const { members: basis } = this.#peers.recordOf(this.#shard);
    const obstacle = obstacleOf(step, basis) ?? siteObstacleOf(this.#peers.map, { ...step, basis });
    if (obstacle !== null) throw new Error(obstacle);
    return basis;
  }

  /**
   * The new voters must know the switchover before one of them leads. A leader whose own map is old
   * learns so from them, and does not switch back.
   */
  async #switchOver(step: RebalancingStep): Promise<void> {
    const { raft } = this.#components;
    const peers = this.#peers;
    const { switchover } = peers.map;
    const staying = this.#checkMembers(step).filter(({ id }) => !peers.isAtStandby(id));
    const machines = staying.map(({ id }) => machineOf(id));
    const told = await peers.announce(peers.map, machines);
    if (2 * told <= machines.length) throw new Error('too few of its new voters answer');
    if (peers.map.switchover !== switchover || switchStep(peers.map, this.#shard) === null) return;
    this.#checkMembers(step);
    const idsOf = (isWanted: (member: Member) => boolean) =>
      raft.membership.members.filter(isWanted).map(({ id }) => id);
    await raft.changeMembership({
      promote: idsOf((one) => !peers.isAtStandby(Number(one.id)) && staysLearner(one)),
      demote: idsOf((one) => peers.isAtStandby(Number(one.id)) && !staysLearner(one)),
    });
    this.#logger.info('shard_rebalanced', { step: step.type, member: step.member });
  }

  /**
   * Raft gives an address to one member only, so a lost one leaves before its successor joins. That
   * costs no majority, because it does not vote any more.
   */
  async #freeAddress(machine: number): Promise<void> {
    const peers = this.#peers;
    const lost = predecessorOf(peers.map, this.#shard, peers.machine(machine));
    if (lost === undefined) return;
    if (lost.health !== 'down' || !peers.machine(machineOf(lost.id)).isLeaving) {
      throw new Error(`machine ${machine} ${predecessorAdvice(lost)}`);
    }
    await this.#components.raft.remove(String(lost.id));
    this.#logger.info('shard_rebalanced', { step: 'remove', member: lost.id });
    throw new Error('its members have just changed');
  }

  /** A new member must be there, and the clients of a leaving one must have moved on. */
  async #checkProcess({ type, member }: RebalancingStep): Promise<void> {
    if (type === 'promote' || type === 'demote') return;
    const machine = machineOf(member);
    const process = { machine, shard: this.#shard };
    const answer = await this.#peers.call(process, describe, null).catch(() => null);
    if (type === 'add' && answer?.memberId !== member) {
      throw new Error(`machine ${machine} ${answer === null ? 'does not answer' : 'is not ready'}`);
    }
    const enabled = this.#components.coordinator.stateMachine.features.list();
    if (type === 'add' && !enabled.every((feature) => answer?.logFeatures.includes(feature))) {
      throw new Error(`machine ${machine} runs an earlier release`);
    }
    // A standby serves until it is removed. Its clients then move on like those of a lost member.
    const mustBeIdle = type === 'remove' && !this.#peers.isAtStandby(member);
    // Another machine may have taken over the address of a lost one.
    if (mustBeIdle && answer?.memberId === member && !answer.isIdle) {
      throw new Error(`machine ${machine} finishes the commands of its clients`);
    }
  }

  /**
   * Enters the shard into the map. Returns false on a follower, and while the members are not
   * committed: a machine deletes its data when the map says that it was removed.
   */
  #publish(): boolean {
    const { raft, coordinator } = this.#components;
    if (raft.role !== 'leader') return false;
    const { status } = raft;
    const { id, term, membership, lastIndex, commitIndex } = status;
    const state = JSON.stringify([term, membership]);
    if (state !== this.#seen.state) this.#seen = { state, index: lastIndex };
    if (commitIndex < this.#seen.index || membership.outgoing.length > 0) return false;
    const peers = this.#peers;
    const known = peers.map.shards[this.#shard];
    // The group has been retired.
    if (known === undefined || (known.generation ?? 0) !== generationOf(Number(id))) return false;
    const record = {
      ...known,
      term,
      leader: Number(id),
      members: this.#members(status),
      removed: removedOf(membership),
      ownership: this.#ownership(known.ownership),
    };
    if (JSON.stringify(record) !== JSON.stringify(known)) {
      peers.merge(withShard(peers.map, this.#shard, { ...record, version: known.version + 1 }));
    }
    if (this.#shard === 0 && peers.map.clusterId === '') {
      peers.merge({ ...peers.map, clusterId: coordinator.stateMachine.cluster.id });
    }
    return known.term <= term;
  }

  #ownership(known: Ownership | undefined): Ownership | undefined {
    const { ownership } = this.#components.coordinator.stateMachine.slots;
    const nowMs = this.#clock.now();
    if (ownership.epoch <= (known?.epoch ?? 0) || nowMs < this.#ownershipDueMs) return known;
    this.#ownershipDueMs = nowMs + ownershipMs;
    return ownership;
  }

  #members(status: LeaderComponents['raft']['status']): ShardMember[] {
    const nowMs = this.#clock.now();
    if (nowMs - this.#commits.laterMs >= lagMs) {
      const isRecent = nowMs - this.#commits.laterMs < 2 * lagMs;
      const earlier = isRecent ? this.#commits.later : status.commitIndex;
      this.#commits = { earlier, later: status.commitIndex, laterMs: nowMs };
    }
    const healthOf = (id: string, isVoter: boolean): ShardMember['health'] => {
      if (id === status.id) return 'steady';
      const health = this.#components.peerWatch.monitor.health(id);
      if (health?.state === 'failed') return 'down';
      const { matchIndex = 0, isDiskSlow } = status.peers.find((peer) => peer.id === id) ?? {};
      if (isVoter && isDiskSlow === true) return 'up';
      // A steady voter gets leaderships and forwarded clients, so it must answer without pauses. A
      // learner only has to answer now: on a busy machine, it might otherwise never be promoted.
      const isSettled =
        health?.state === 'healthy' && (!isVoter || nowMs - health.sinceMs >= steadyMs);
      return isSettled && matchIndex >= this.#commits.earlier ? 'steady' : 'up';
    };
    return status.membership.members
      .map(({ id, role }) => ({
        id: Number(id),
        isVoter: role === 'voter',
        health: healthOf(id, role === 'voter'),
      }))
      .sort((a, b) => a.id - b.id);
  }

  /** Every leader computes the same hand-over from the map. The one that it names makes it. */
  #spreadLeaders(): void {
    const { map } = this.#peers;
    const nowMs = this.#clock.now();
    const leaders = map.shards.map(({ term }) => term).join();
    if (leaders !== this.#leaders) {
      this.#leaders = leaders;
      this.#stableFromMs = nowMs + stableMs;
    }
    if (nowMs < this.#stableFromMs) return;
    const handOver = nextHandOver(map, this.#components.preference.preferred);
    const isOwn = handOver?.shard === this.#shard;
    this.#stableFromMs = nowMs + (isOwn ? handOverRetryMs : stableMs);
    if (!isOwn) return;
    this.#components.raft
      .transferLeadership(String(handOver.to))
      .catch((error: unknown) => this.#logger.info('hand_over_failed', { error }));
  }
}

/**
 * The member of a shard whose address a machine has taken over. A pod that has lost its volume
 * returns under its old name, but as a new machine.
 */
export function predecessorOf(
  map: ClusterMap,
  shard: number,
  { id, host, port }: Machine,
): ShardMember | undefined {
  const others = map.machines.filter(
    (one) => one.id !== id && one.host === host && one.port === port,
  );
  const isThere = (member: ShardMember) => others.some((one) => one.id === machineOf(member.id));
  return map.shards[shard]?.members.find(isThere);
}

/** Tells the operator how to get rid of a predecessor. */
export function predecessorAdvice({ id }: ShardMember): string {
  const machine = machineOf(id);
  return `has the address of machine ${machine}; run "kiwi remove ${machine}" and "kiwi rebalance"`;
}
