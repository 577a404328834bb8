import { memberOn, otherAddresses } from '@kiwi/cluster-config';
import type { Configuration } from '@kiwi/cluster-config';
import { dueMemberOf, generationOf, machineOf, machinesOf, processCountOf } from '@kiwi/sharding';
import type { StartMessage } from '../process-messages.ts';
import type { ShardPeers } from '../shard-peers.ts';
import { isAdoptedMember, memberConfiguration, waitingMember } from './member-configuration.ts';

/**
 * Which member this process runs. It is replaced by one with a higher id when its group removes it,
 * and when shard 0 founds or retires the group.
 */
export class OwnMember {
  /** The ids that had a directory when the process started. */
  stored: readonly number[] = [];
  readonly #start: StartMessage;
  readonly #peers: Pick<ShardPeers, 'map' | 'recordOf'>;
  #id = waitingMember;
  #nextId = waitingMember;

  constructor(start: StartMessage, peers: Pick<ShardPeers, 'map' | 'recordOf'>) {
    this.#start = start;
    this.#peers = peers;
  }

  /** The id of the running member, which names its directory. */
  get id(): number {
    return this.#id;
  }

  get isWaiting(): boolean {
    return this.#id === waitingMember;
  }

  /** Whether the running member must make room for another. */
  get isOutdated(): boolean {
    return this.#id < this.#dueId;
  }

  /** Whether the newest member, which may not run yet, has been a node without shards. */
  get isAdopted(): boolean {
    return isAdoptedMember(this.#start, this.#nextId);
  }

  /**
   * Whether the newest member must check that the others know its address. The founders of a later
   * group take each other's from settings and maps, which may be from before a machine has moved.
   */
  get mustTellAddress(): boolean {
    return generationOf(this.#nextId) > 0;
  }

  /** That of the running member, by the present map. */
  get configuration(): Configuration {
    return memberConfiguration(this.#start, this.#peers.map, this.#id);
  }

  /** Where a member without a leader looks for its group. One that only forwards has none. */
  get seeds(): string[] {
    const { shard, file } = this.#start;
    const { members } = this.#peers.recordOf(shard);
    if (!members.some(({ id }) => machineOf(id) === file.machine)) return [];
    const { map } = this.#peers;
    const others = machinesOf(map).filter(
      (one) => one.id !== file.machine && shard < processCountOf(map, one),
    );
    const mapped = others.map((machine) => memberOn(machine, shard).address);
    return [...otherAddresses(this.configuration), ...mapped];
  }

  /** Chooses the member that is due, and returns its configuration. */
  next(): Configuration {
    this.#nextId = this.#dueId;
    return memberConfiguration(this.#start, this.#peers.map, this.#nextId);
  }

  /** The chosen member runs from now on. */
  began(): void {
    this.#id = this.#nextId;
  }

  /**
   * A member needs the founding of its cluster and of its group before it applies an entry. A new
   * machine knows neither, and a crash may have kept the second out of the stored map.
   */
  get #dueId(): number {
    const { map } = this.#peers;
    const { shard, file } = this.#start;
    const id = Math.max(dueMemberOf(map, shard, file.machine), ...this.stored);
    const isKnown = map.machines.length > 0 && generationOf(id) <= (map.generation ?? 0);
    return isKnown ? id : waitingMember;
  }
}
