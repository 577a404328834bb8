import { memberOn } from '@kiwi/cluster-config';
import type { Logger } from '@kiwi/kernel';
import { machinesOf } from '@kiwi/sharding';
import { firstProcessAt } from './machine-admin.ts';
import type { ShardPeers } from './shard-peers.ts';

const intervalMs = 1_000;
/** News that arrive within this time leave together. */
const gatherMs = 10;

/**
 * Exchanges the cluster map with the other machines, at once after a change and every second. It
 * runs in the process of shard 0.
 */
export class Gossip {
  readonly #peers: ShardPeers;
  readonly #seeds: readonly string[];
  readonly #logger: Logger;
  /** The machines with an exchange in flight. */
  readonly #asked = new Set<number>();
  #isAskingSeeds = false;
  #isDue = false;
  #lastRefusal = '';

  /**
   * @param seeds the other machines according to the configuration. A new machine asks them to add
   *   it. Later they are asked for the map if a machine does not answer, because it may have moved.
   */
  constructor(peers: ShardPeers, seeds: readonly string[], logger: Logger) {
    this.#peers = peers;
    this.#seeds = seeds;
    this.#logger = logger;
  }

  start(): void {
    this.#peers.onNews(() => {
      if (!this.#isDue) setTimeout(() => this.#round(), gatherMs);
      this.#isDue = true;
    });
    setInterval(() => this.#round(), intervalMs);
    this.#round();
    void this.#join();
  }

  #round(): void {
    this.#isDue = false;
    const { map, own } = this.#peers;
    for (const { id } of machinesOf(map)) {
      if (id === own.id || this.#asked.has(id)) continue;
      this.#asked.add(id);
      // The transport logs why a machine does not answer.
      void this.#exchange(id)
        .catch(() => void this.#askSeeds())
        .then(() => this.#asked.delete(id));
    }
  }

  async #exchange(machine: number): Promise<void> {
    const peers = this.#peers;
    for (let sent = null; sent !== peers.map;) {
      sent = peers.map;
      peers.learn(await peers.call(peers.addressOf(machine, 0), 'gossip', sent));
    }
  }

  async #askSeeds(): Promise<void> {
    const peers = this.#peers;
    // Without the id of its cluster, this machine could take over the map of another one.
    if (this.#isAskingSeeds || peers.map.clusterId === '') return;
    this.#isAskingSeeds = true;
    const known = machinesOf(peers.map).map((machine) => memberOn(machine, 0).address);
    const ask = async (seed: string) =>
      peers.learn(await peers.call(firstProcessAt(seed), 'gossip', peers.map));
    await Promise.allSettled(this.#seeds.filter((seed) => !known.includes(seed)).map(ask));
    this.#isAskingSeeds = false;
  }

  async #join(): Promise<void> {
    const peers = this.#peers;
    if (peers.map.machines.length > 0 || this.#seeds.length === 0) return;
    const { address } = memberOn(peers.own, 0);
    const refusals: string[] = [];
    for (const seed of this.#seeds) {
      try {
        await peers.call(firstProcessAt(seed), 'addMachine', address);
        return this.#logger.info('joined', { address });
      } catch (error) {
        refusals.push((error as Error).message);
      }
    }
    const reason = refusals.join('; ');
    if (reason !== this.#lastRefusal) this.#logger.warn('join_failed', { reason });
    this.#lastRefusal = reason;
    setTimeout(() => void this.#join(), intervalMs);
  }
}
