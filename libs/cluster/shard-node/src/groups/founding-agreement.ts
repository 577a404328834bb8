import { foundingCountOf } from '@kiwi/sharding';
import type { StartMessage } from '../process-messages.ts';
import type { ShardPeers } from '../shard-peers.ts';

type Peers = Pick<ShardPeers, 'map' | 'call' | 'addressOf'>;

/**
 * A founder takes the number of shards and the pinned databases from its own settings. They may be
 * wrong, or have changed before it starts late or on an empty disk. It must then neither lead nor
 * apply the log. So a member whose group has no id yet hears only from machines with which it has
 * shaken hands, because the handshake compares both.
 */
export class FoundingAgreement {
  readonly #start: StartMessage;
  readonly #peers: Peers;
  /** The machines that were asked, with whether they have answered. */
  readonly #asked = new Map<number, boolean>();

  constructor(start: StartMessage, peers: Peers) {
    this.#start = start;
    this.#peers = peers;
  }

  /** Whether such a member may hear from a machine. Raft asks again after a refusal. */
  includes(machine: number): boolean {
    const { map } = this.#peers;
    const pins = this.#start.configuration.cluster.pinnedDatabases.length > 0;
    if (foundingCountOf(map) === 1 || (map.clusterId !== '' && !pins)) return true;
    if (!this.#asked.has(machine)) void this.#ask(machine);
    return this.#asked.get(machine) === true;
  }

  async #ask(machine: number): Promise<void> {
    this.#asked.set(machine, false);
    try {
      await this.#peers.call(this.#peers.addressOf(machine, this.#start.shard), 'describe', null);
      this.#asked.set(machine, true);
    } catch {
      this.#asked.delete(machine);
    }
  }
}
