import type { Coordinator } from '@kiwi/coordinator';
import { messageOf, pause, withTimeout } from '@kiwi/kernel';
import type { Clock, Logger } from '@kiwi/kernel';
import { reachReadPoint } from '@kiwi/redis-server';
import {
  allShards,
  foundersFor,
  generationMax,
  nextStandbyStep,
  tableOf,
  withGroups,
} from '@kiwi/sharding';
import { foundFrame, logFeatures, retireFrame } from '@kiwi/state-machine';
import type { EncodedFrame, LogFeature } from '@kiwi/state-machine';
import { takeStep } from '../take-step.ts';
import type { ShardPeers } from '../shard-peers.ts';
import { enabledFeaturesOf, obstaclesOf } from './obstacles.ts';

/**
 * Changes the number of Raft groups. Use it in the leader of shard 0. `found` and `retire` reject
 * with a reason after a few seconds without success, and can be repeated, also by a later leader.
 */
export interface ShardGroups {
  /** Resolves when all groups below `count` have leaders, and have enabled all log features. */
  found(count: number): Promise<void>;
  /** Resolves when no group from `count` on exists. Those must have no slots. */
  retire(count: number): Promise<void>;
  /** What keeps the cluster from having `count` groups. Each text says what to do. */
  obstacles(count: number): Promise<string[]>;
}

const patienceMs = 5_000;
const lookMs = 25;
/**
 * A group can take slots without the later features, as it must during a rolling upgrade. It
 * decides for itself whether it needs the limits of size.
 */
const neededFeatures = logFeatures
  .slice(0, logFeatures.indexOf('movingSlots') + 1)
  .filter((one) => one !== 'sizeLimits');

/**
 * Logs the groups in shard 0, whose members enter them into the map. Each process then starts or
 * ends its member when the map reaches it, however late that is.
 */
export class LoggedGroups implements ShardGroups {
  readonly #peers: ShardPeers;
  readonly #coordinator: () => Coordinator;
  readonly #logger: Logger;
  readonly #clock: Clock;

  constructor(peers: ShardPeers, coordinator: () => Coordinator, logger: Logger, clock: Clock) {
    this.#peers = peers;
    this.#coordinator = coordinator;
    this.#logger = logger;
    this.#clock = clock;
  }

  /** Enters what the own member has applied into the map. Only shard 0 has such state. */
  publish(): void {
    const groups = this.#coordinator().stateMachine.groups.stored();
    if (groups === null) return;
    const map = withGroups(this.#peers.map, groups);
    if (map !== this.#peers.map) this.#peers.merge(map);
  }

  obstacles(count: number): Promise<string[]> {
    return obstaclesOf(this.#peers, count);
  }

  async found(count: number): Promise<void> {
    await this.#catchUp();
    const { map } = this.#peers;
    const { generation: after = 0, shards } = map;
    if (shards.length < count) {
      const founders = foundersFor(map, count);
      const lacking = founders.findIndex((machines) => machines.length === 0);
      if (lacking >= 0)
        throw new Error(`no machine has a process for shard ${shards.length + lacking}`);
      // The last generation stays free, so that these groups can retire.
      if (after + 1 >= generationMax)
        throw new Error(`shards have changed ${after} times; restore a backup into a new cluster`);
      await this.#commit(foundFrame.of({ after, count: shards.length, founders }));
      if (this.#peers.map.shards.length < count) throw new Error('the groups have just changed');
    }
    await Promise.all(allShards(count).map((shard) => this.#untilUsable(shard)));
    await this.#giveStandbys(allShards(count));
  }

  async retire(count: number): Promise<void> {
    await this.#catchUp();
    const { generation: after = 0, shards } = this.#peers.map;
    if (shards.length <= count) return;
    await this.#commit(retireFrame.of({ after, count }));
    if (this.#peers.map.shards.length > count) throw new Error(`shard ${count} is still needed`);
  }

  /** A new leader may not have applied the last change yet. */
  async #catchUp(): Promise<void> {
    const failure = await reachReadPoint(this.#coordinator());
    if (failure !== null) throw new Error(`shard 0 does not answer: ${failure}`);
    this.publish();
  }

  async #commit(frame: EncodedFrame): Promise<void> {
    const before = this.#peers.map.generation;
    await withTimeout(this.#clock, patienceMs, this.#coordinator().commit(frame));
    this.publish();
    const { generation, shards } = this.#peers.map;
    if (generation !== before)
      this.#logger.info('shard_groups_changed', { count: shards.length, generation });
  }

  /** No slot may move to a shard that the loss of the main site would take along. */
  async #giveStandbys(shards: readonly number[]): Promise<void> {
    const peers = this.#peers;
    const added = shards.slice(tableOf(peers.map).count);
    for (let step; (step = nextStandbyStep(peers.map, added)) !== null;)
      peers.merge(await peers.callLeader(step.shard, takeStep, step));
    const isEmpty = (shard: number) => {
      const standbys = peers.recordOf(shard).members.filter(({ id }) => peers.isAtStandby(id));
      return standbys.length > 0 && standbys.every(({ health }) => health !== 'steady');
    };
    const empty = added.find(isEmpty);
    if (empty !== undefined) throw new Error(`the standbys of shard ${empty} are catching up`);
  }

  async #untilUsable(shard: number): Promise<void> {
    const endMs = this.#clock.now() + patienceMs;
    const faultOf = (enabled: readonly string[]) => {
      const isMissing = (feature: LogFeature) => !enabled.includes(feature);
      return neededFeatures.some(isMissing) ? 'it waits for a member to enable its features' : null;
    };
    for (;;) {
      const fault = await enabledFeaturesOf(this.#peers, shard).then(faultOf, messageOf);
      if (fault === null) return;
      if (this.#clock.now() >= endMs) throw new Error(`shard ${shard} is not ready: ${fault}`);
      await pause(this.#clock, lookMs);
    }
  }
}
