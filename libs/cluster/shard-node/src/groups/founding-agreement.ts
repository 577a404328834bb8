import type { Configuration } from '@kiwi/cluster-config';
import type { Clock } from '@kiwi/kernel';
import type { ShardBootstrap } from '@kiwi/membership';
import { foundingCountOf, machinesOf } from '@kiwi/sharding';
import { describe } from '../describe.ts';
import type { StartMessage } from '../process-messages.ts';
import type { ShardPeers } from '../shard-peers.ts';

type Peers = Pick<ShardPeers, 'map' | 'call' | 'merge' | 'recordOf'>;

/** Raft asks at every tick, and each failed call has cost a new connection. */
const retryMs = 100;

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
  readonly #clock: Pick<Clock, 'now'>;
  readonly #answered = new Set<number>();
  /** When each machine may be asked again. It is infinite during a call and after its answer. */
  readonly #dueMs = new Map<number, number>();

  constructor(start: StartMessage, peers: Peers, clock: Pick<Clock, 'now'>) {
    this.#clock = clock;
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
    if (this.#clock.now() >= (this.#dueMs.get(machine) ?? -Infinity)) void this.#ask(machine);
    return this.#answered.has(machine);
  }

  async #ask(machine: number): Promise<void> {
    this.#dueMs.set(machine, Infinity);
    try {
      const process = { machine, shard: this.#start.shard };
      this.#peers.merge((await this.#peers.call(process, describe, null)).map);
      this.#answered.add(machine);
    } catch {
      this.#dueMs.set(machine, this.#clock.now() + retryMs);
    }
  }
}
