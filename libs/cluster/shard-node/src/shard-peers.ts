import { localAddress, ownMachine } from '@kiwi/cluster-config';
import type { Configuration } from '@kiwi/cluster-config';
import { Processes, rpc } from '@kiwi/rpc';
import type { ProcessName, Rpc } from '@kiwi/rpc';
import type { LinkAddress, ShardTransport } from '@kiwi/shard-transport';
import {
  allShards,
  foundingRecord,
  isStandby,
  machineOf,
  machinesOf,
  machinesWithoutShards,
  mergeMaps,
  processCountOf,
} from '@kiwi/sharding';
import type { ClusterMap, Machine, ShardMember, ShardRecord } from '@kiwi/sharding';
import { checkMachinesHaveLeft, movedMachines } from './cloned-machines.ts';
import { describe } from './describe.ts';
import { clusterMap } from './map-messages.ts';

export const callTimeoutMs = 3_000;

const noGroup = foundingRecord([]);

/** Each side takes over what is newer in the map of the other. */
export const exchangeMaps = rpc('gossip', clusterMap, clusterMap);

type Links = Pick<ShardTransport, 'call' | 'hasFailed'>;

/** What a process knows about the other processes of its cluster, and calls to them. */
export class ShardPeers extends Processes<LinkAddress> {
  readonly self: ProcessName;
  readonly own: Machine;
  readonly #processCount: number;
  readonly #local: { readonly host: string; readonly port: number };
  readonly #transport: Links;
  readonly #listeners: (() => void)[] = [];
  readonly #waiting: (() => void)[] = [];
  #map: ClusterMap;

  constructor(configuration: Configuration, map: ClusterMap, transport: Links, shard: number) {
    super();
    this.#processCount = configuration.cluster.shards;
    this.own = { ...ownMachine(configuration), processes: this.#processCount };
    // A certificate names the address that the other machines use.
    this.#local = configuration.tls.members ? this.own : localAddress(configuration);
    this.#transport = transport;
    this.#map = map;
    this.self = { machine: this.own.id, shard };
    this.serve(exchangeMaps, (other) => this.#receive(other));
  }

  get map(): ClusterMap {
    return this.#map;
  }

  /** A shard that has no group, as far as this process knows, has no members. */
  recordOf(shard: number): ShardRecord {
    return this.#map.shards[shard] ?? noGroup;
  }

  /** Takes over what is newer in another map, and returns the result. */
  merge(other: ClusterMap): ClusterMap {
    const before = this.#map;
    this.#map = mergeMaps(before, other);
    if (this.#map === before) return before;
    for (const listener of [...this.#listeners, ...this.#waiting.splice(0)]) listener();
    return this.#map;
  }

  #receive(other: ClusterMap): ClusterMap | Promise<ClusterMap> {
    const moved = movedMachines(this.#map, mergeMaps(this.#map, other));
    if (moved.length === 0) return this.merge(other);
    return checkMachinesHaveLeft(moved, (one) => this.#whoIsAt(one)).then(() => this.merge(other));
  }

  async #whoIsAt({ id }: Machine): Promise<Machine | null> {
    if (id === this.own.id) return this.own;
    const answer = await this.call({ machine: id, shard: 0 }, describe, null).catch(() => null);
    return answer?.machine ?? null;
  }

  onMapChanged(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /** Resolves as soon as the map is another than `known`. */
  async mapAfter(known: ClusterMap): Promise<void> {
    if (known === this.#map) await new Promise<void>((resolve) => this.#waiting.push(resolve));
  }

  /** @throws Error when the machine is unknown */
  machine(id: number): Machine {
    const machine = this.#map.machines.find((one) => one.id === id);
    if (machine === undefined) throw new Error(`machine ${id} is not known here`);
    return machine;
  }

  addressOf(machine: number, shard: number): LinkAddress {
    const isLocal = machine === this.own.id;
    const { host, port } = isLocal ? this.#local : this.machine(machine);
    return { host, port: port + shard, shard, isLocal };
  }

  /** How many processes a machine runs. It is 0 for an unknown one. */
  processCountOf(id: number): number {
    if (id === this.own.id) return this.#processCount;
    const machine = this.#map.machines.find((one) => one.id === id);
    return machine === undefined ? 0 : processCountOf(this.#map, machine);
  }

  get all(): ProcessName[] {
    const ids = new Set([this.own.id, ...machinesOf(this.#map).map(({ id }) => id)]);
    return [...ids].flatMap((machine) =>
      allShards(this.processCountOf(machine)).map((shard) => ({ machine, shard })),
    );
  }

  /**
   * Whether a learner serves too, as it has without shards. That lasts until all members have been
   * restarted with shards, because no process can forward to the others.
   */
  get doLearnersServe(): boolean {
    return machinesWithoutShards(this.#map).some(({ isLeaving }) => !isLeaving);
  }

  /** Whether a member, or a machine, belongs to the standby site. */
  isAtStandby(member: number): boolean {
    return isStandby(this.#map, machineOf(member));
  }

  /**
   * The voters of a shard, the best first: that on this machine, the leader, then the others. On a
   * standby machine, the standbys that keep up come before the leader.
   */
  votersOf(shard: number): LinkAddress[] {
    const { leader, members } = this.recordOf(shard);
    const ranked = ({ id, isVoter, health }: ShardMember) => {
      const address = this.addressOf(machineOf(id), shard);
      const isDoubtful = health === 'down' || this.#transport.hasFailed(address);
      const remote = !isVoter && this.isAtStandby(id) ? 1 : id === leader ? 2 : 3;
      return { address, rank: isDoubtful ? 4 : address.isLocal ? 0 : remote };
    };
    return members
      .filter((one) => this.#servesThisSite(one) || this.doLearnersServe)
      .filter(({ id }) => shard < this.processCountOf(machineOf(id)))
      .map(ranked)
      .sort((a, b) => a.rank - b.rank)
      .map(({ address }) => address);
  }

  #servesThisSite({ id, isVoter, health }: ShardMember): boolean {
    return (
      isVoter || (health === 'steady' && this.isAtStandby(id) && this.isAtStandby(this.own.id))
    );
  }

  /** Whether a healthy voter or standby of a shard runs on this machine. */
  isNear(shard: number): boolean {
    const own = this.recordOf(shard).members.find(({ id }) => machineOf(id) === this.own.id);
    if (own?.health !== 'steady' || !this.#servesThisSite(own)) return false;
    return !this.hasFailed(this.own.id, shard);
  }

  /**
   * Tells the machines at once, so that the operator's next command may go to any of them.
   * It takes over their news too, and resolves with the number of those that have answered.
   */
  async announce(news: ClusterMap, machines?: readonly number[]): Promise<number> {
    const isTold = ({ machine, shard }: ProcessName) =>
      shard === 0 && (machines?.includes(machine) ?? true);
    const { answers } = await this.gather(exchangeMaps, this.merge(news), this.all.filter(isTold));
    for (const { response } of answers) this.merge(response);
    return answers.length;
  }

  /** Whether the link to a process has failed a short while ago. */
  hasFailed(machine: number, shard: number): boolean {
    return this.#transport.hasFailed(this.addressOf(machine, shard));
  }

  /** Calls the process that leads a shard according to the map, once. It may no longer lead. */
  async callLeader<Request, Response>(
    shard: number,
    call: Rpc<Request, Response>,
    request: NoInfer<Request>,
    timeoutMs?: number,
  ): Promise<Response> {
    const leader = this.#map.shards[shard]?.leader ?? null;
    if (leader === null) throw new Error('it has no leader');
    return this.call({ machine: machineOf(leader), shard }, call, request, timeoutMs);
  }

  protected send(
    to: ProcessName | LinkAddress,
    name: string,
    request: unknown,
    ms = callTimeoutMs,
  ) {
    const address = 'host' in to ? to : this.addressOf(to.machine, to.shard);
    return this.#transport.call(address, name, request, ms);
  }
}
