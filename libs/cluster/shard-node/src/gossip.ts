import { memberOn } from '@kiwi/cluster-config';
import { discover } from '@kiwi/discovery';
import type { DiscoveryWorld } from '@kiwi/discovery';
import { messageOf, onSharedTimer } from '@kiwi/kernel';
import type { Clock, Logger } from '@kiwi/kernel';
import { hasSameLayout, machinesOf } from '@kiwi/sharding';
import type { ClusterMap } from '@kiwi/sharding';
import { addMachine, firstProcessAt } from './machine-admin.ts';
import type { ShardPeers } from './shard-peers.ts';
import { exchangeMaps } from './shard-peers.ts';

const intervalMs = 1_000;
/** An agreement saves the exchanges of this time, which are two of three. */
const agreedMs = 2_500;
/** The changes within this time are sent together. */
const gatherMs = 10;

/**
 * Exchanges the cluster map with the other machines, at once after a change and every second. It
 * runs in the process of shard 0. A machine that has the same map is asked less often, because it
 * sends its own changes. News that only say how far slots have moved wait for the next second.
 */
export class Gossip {
  readonly #peers: ShardPeers;
  readonly #seeds: readonly string[];
  readonly #discover: () => Promise<string[]>;
  readonly #logger: Logger;
  readonly #clock: Clock;
  /** The machines with an exchange in flight. */
  readonly #asked = new Set<number>();
  /** The result of the last exchange with each machine. */
  readonly #agreed = new Map<number, { readonly map: ClusterMap; readonly atMs: number }>();
  #isAskingSeeds = false;
  #isDue = false;
  #lastRefusal = '';

  /**
   * @param seeds the other machines according to the configuration. A new machine asks them to add
   *   it. Later they are asked for the map if a machine does not answer, because it may have moved.
   */
  constructor(
    peers: ShardPeers,
    seeds: readonly string[],
    logger: Logger,
    world: DiscoveryWorld & { readonly clock: Clock },
  ) {
    this.#peers = peers;
    this.#seeds = seeds;
    this.#logger = logger;
    this.#clock = world.clock;
    this.#discover = () => discover(seeds, world);
  }

  /**
   * Gossips for as long as the timers of the clock run.
   * @param mayJoin whether a machine that is not in the map asks to be added
   */
  start(mayJoin = true): void {
    let known = this.#peers.map;
    this.#peers.onMapChanged(() => {
      const isUrgent = !hasSameLayout(known, this.#peers.map);
      known = this.#peers.map;
      if (!isUrgent) return;
      if (!this.#isDue) this.#clock.schedule(gatherMs, () => this.#round());
      this.#isDue = true;
    });
    // On the shared timer, the map leaves together with a link's ping.
    onSharedTimer(this.#clock, intervalMs, () => this.#round());
    this.#round();
    if (mayJoin) void this.#join();
  }

  #round(): void {
    this.#isDue = false;
    const { map, own } = this.#peers;
    for (const { id } of machinesOf(map)) {
      if (id === own.id || this.#asked.has(id) || this.#agreesWith(id)) continue;
      this.#asked.add(id);
      // The transport logs why a machine does not answer.
      void this.#exchange(id)
        .catch(() => void this.#askSeeds())
        .then(() => this.#asked.delete(id));
    }
  }

  async #exchange(machine: number): Promise<void> {
    const peers = this.#peers;
    for (let sent = null; sent === null || !hasSameLayout(sent, peers.map);) {
      sent = peers.map;
      peers.merge(await peers.call({ machine, shard: 0 }, exchangeMaps, sent));
    }
    this.#agreed.set(machine, { map: peers.map, atMs: this.#clock.now() });
  }

  /** A machine whose link has failed may have started again with an older map. */
  #agreesWith(machine: number): boolean {
    const peers = this.#peers;
    const agreed = this.#agreed.get(machine);
    if (agreed?.map !== peers.map || this.#clock.now() - agreed.atMs >= agreedMs) return false;
    return !peers.hasFailed(machine, 0);
  }

  async #askSeeds(): Promise<void> {
    const peers = this.#peers;
    // Without the id of its cluster, this machine could take over the map of another one.
    if (this.#isAskingSeeds || peers.map.clusterId === '') return;
    this.#isAskingSeeds = true;
    const known = machinesOf(peers.map).map((machine) => memberOn(machine, 0).address);
    const ask = async (seed: string) =>
      peers.merge(await peers.call(firstProcessAt(seed), exchangeMaps, peers.map));
    const seeds = await this.#discover();
    await Promise.allSettled(seeds.filter((seed) => !known.includes(seed)).map(ask));
    this.#isAskingSeeds = false;
  }

  async #join(): Promise<void> {
    const peers = this.#peers;
    // A machine at the address of a lost one gets the map before it is in it.
    const isAdded = peers.map.machines.some(({ id }) => id === peers.own.id);
    if (isAdded || this.#seeds.length === 0) return;
    const { address } = memberOn(peers.own, 0);
    const refusals: string[] = [];
    for (const seed of await this.#discover()) {
      try {
        await peers.call(firstProcessAt(seed), addMachine, address);
        return this.#logger.info('joined', { address });
      } catch (error) {
        refusals.push(messageOf(error));
      }
    }
    const reason = refusals.join('; ') || `no address was found for ${this.#seeds.join(', ')}`;
    if (reason !== this.#lastRefusal) this.#logger.warn('join_failed', { reason });
    this.#lastRefusal = reason;
    this.#clock.schedule(intervalMs, () => void this.#join());
  }
}
