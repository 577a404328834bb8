import type { Configuration } from '@kiwi/cluster-config';
import type { ShardBootstrap } from '@kiwi/membership';
import { foundingCountOf, machinesOf } from '@kiwi/sharding';
import { describe } from '../describe.ts';
import type { StartMessage } from '../process-messages.ts';
import type { ShardPeers } from '../shard-peers.ts';

type Peers = Pick<ShardPeers, 'map' | 'call' | 'merge' | 'recordOf'>;

/**
 * A founder takes the number of shards and the pinned databases from its own settings. They may be
 * wrong, or have changed before it starts late or on an empty disk. It must then neither lead nor
 * apply the log. So a member whose group has no id yet hears only from machines with which it has
 * shaken hands, because the handshake compares both.
 */
export class FoundingAgreement implements ShardBootstrap {
  readonly cluster: Configuration['cluster'];
  readonly #start: StartMessage;
  readonly #peers: Peers;
  /** The machines that were asked, with whether they have answered. */
  readonly #asked = new Map<number, boolean>();

  constructor(start: StartMessage, peers: Peers) {
    this.#start = start;
    this.#peers = peers;
    this.cluster = start.configuration.cluster;
  }

  get isFirstGroup(): boolean {
    return this.#peers.recordOf(this.#start.shard).generation === undefined;
  }

  get hasHadLeader(): boolean {
    return this.#peers.recordOf(this.#start.shard).term > 0;
  }

  get hasOtherMachines(): boolean {
    return machinesOf(this.#peers.map).length > 1;
  }

  unheardMachines(): number[] {
    return machinesOf(this.#peers.map)
      .map(({ id }) => id)
      .filter((machine) => machine !== this.cluster.nodeId && !this.#hasAnswered(machine));
  }

  /** Whether such a member may hear from a machine. Raft asks again after a refusal. */
  includes(machine: number): boolean {
    const { map } = this.#peers;
    const pins = this.#start.configuration.cluster.pinnedDatabases.length > 0;
    if (foundingCountOf(map) === 1 || (map.clusterId !== '' && !pins)) return true;
    return this.#hasAnswered(machine);
  }

  #hasAnswered(machine: number): boolean {
    if (!this.#asked.has(machine)) void this.#ask(machine);
    return this.#asked.get(machine) === true;
  }

  async #ask(machine: number): Promise<void> {
    this.#asked.set(machine, false);
    try {
      const process = { machine, shard: this.#start.shard };
      this.#peers.merge((await this.#peers.call(process, describe, null)).map);
      this.#asked.set(machine, true);
    } catch {
      this.#asked.delete(machine);
    }
  }
}
