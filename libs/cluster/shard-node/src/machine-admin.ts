import { ClusterError } from '@kiwi/admin-api';
import type { AdminPort, ClusterAnswer, ClusterRequest, NewMember } from '@kiwi/admin-api';
import { memberOn, parseMember } from '@kiwi/cluster-config';
import type { Clock } from '@kiwi/kernel';
import { integer, message, rpc, text } from '@kiwi/rpc';
import type { LinkAddress } from '@kiwi/shard-transport';
import {
  isGone,
  isStandby,
  machineOf,
  machinesOf,
  machinesWithoutShards,
  processCountOf,
  strandedShards,
  withMachine,
} from '@kiwi/sharding';
import type { ClusterMap } from '@kiwi/sharding';
import { describe } from './describe.ts';
import { rebalancingShortfall } from './capacity/machine-fit.ts';
import type { ShardPeers } from './shard-peers.ts';
import { switchOver } from './sites/switchover.ts';

/** A new machine asks to be added. The request is its address, as host:port. */
export const addMachine = rpc('addMachine', text, message({ nodeId: integer, address: text }));

/** With shards, operators add and remove machines. Rebalancing changes the members of shards. */
export class MachineAdmin {
  readonly #shard: number;
  readonly #peers: ShardPeers;
  readonly #clock: Clock;

  constructor(shard: number, peers: ShardPeers, clock: Clock) {
    this.#clock = clock;
    this.#shard = shard;
    this.#peers = peers;
    peers.serve(addMachine, (address) => this.add(address));
  }

  /** @param group executes requests in the Raft group of this process */
  async execute(request: ClusterRequest, group: AdminPort['cluster']): Promise<ClusterAnswer> {
    const { members } = this.#peers.recordOf(this.#shard);
    switch (request.type) {
      case 'addMember':
        // A member that returns at a new address asks for this itself.
        if (members.some(({ id }) => id === request.nodeId)) return group.execute(request);
        return this.add(request.address);
      case 'removeMember':
        return this.#remove(request.nodeId);
      case 'transferLeader': {
        const member = members.find(({ id }) => machineOf(id) === request.target);
        return group.execute({ ...request, target: member?.id ?? request.target });
      }
      case 'rebuildMember':
        return group.execute(request);
      case 'switchover': {
        const unfinished = unfinishedAdoption(this.#peers.map);
        if (unfinished !== null) throw new ClusterError('refused', unfinished);
        return switchOver(this.#peers, request, this.#clock);
      }
      default:
        throw new ClusterError(
          'refused',
          'with shards, use "kiwi add", "kiwi remove" and "kiwi rebalance"',
        );
    }
  }

  /** Adds the machine at an address, or keeps one that was to be removed. */
  async add(address: string): Promise<NewMember> {
    const peers = this.#peers;
    if (peers.map.clusterId === '') {
      throw new ClusterError('no_leader', 'this machine is not part of a running cluster yet');
    }
    const { machine, map, size } = await peers
      .call(firstProcessAt(address), describe, null)
      .catch((cause: Error) => {
        throw new ClusterError('unreachable', cause.message, { cause });
      });
    const isNew = map.machines.length === 0;
    if (!isNew && map.clusterId !== peers.map.clusterId) {
      throw new ClusterError('wrong_node', `the machine at ${address} belongs to another cluster`);
    }
    const groups = peers.map.shards.length;
    if (processCountOf(peers.map, machine) < groups) {
      const reason = `the machine at ${address} needs cluster.shards = ${groups} or more`;
      throw new ClusterError('refused', reason);
    }
    // This waits for other machines, so it comes before the check against a second addition.
    const planned = withMachine(peers.map, { ...machine, version: Infinity });
    const shortfall = isNew ? await rebalancingShortfall(peers, planned, machine.id, size) : null;
    const known = peers.map.machines.find(({ id }) => id === machine.id);
    if (known !== undefined && !(isNew ? isGone(peers.map, known) : known.isLeaving)) {
      const reason = `machine ${known.id} at ${memberOn(known, 0).address} is a member already`;
      throw new ClusterError('already_member', reason);
    }
    if (shortfall !== null) throw new ClusterError('refused', shortfall);
    const joinedAsStandby = isNew ? machine.joinedAsStandby : known?.joinedAsStandby;
    const version = (known?.version ?? 0) + 1;
    const added = withMachine(peers.map, { ...machine, joinedAsStandby, version });
    const isAtStandby = isStandby(added, machine.id);
    if (isNew && isAtStandby !== (joinedAsStandby === true)) {
      const reason = `machine ${machine.id} has had another role; give it a new cluster.node_id`;
      throw new ClusterError('refused', reason);
    }
    await peers.announce(added);
    return { nodeId: machine.id, address };
  }

  async #remove(id: number): Promise<null> {
    const { map } = this.#peers;
    const machine = machinesOf(map).find((one) => one.id === id);
    if (machine === undefined) {
      const ids = machinesOf(map).map((one) => one.id);
      throw new ClusterError(
        'unknown_member',
        `there is no machine ${id}; the machines are ${ids.join(', ')}`,
      );
    }
    const leaving = { ...machine, isLeaving: true, version: machine.version + 1 };
    const [stranded] = strandedShards(withMachine(map, leaving));
    if (stranded !== undefined) {
      const reason = `no other machine can take shard ${stranded} from machine ${id}; add one first`;
      throw new ClusterError('refused', reason);
    }
    await this.#peers.announce(withMachine(map, leaving));
    return null;
  }
}

/** Why the machines and members must stay as they are for now, or null. */
export function unfinishedAdoption(map: ClusterMap): string | null {
  const node = machinesWithoutShards(map).find(({ isLeaving }) => !isLeaving);
  if (node === undefined) return null;
  return `node ${node.id} runs without shards; restart it with shards, or run "kiwi remove ${node.id}"`;
}

/** The process of shard 0 at `host:port`. @throws ClusterError for any other text */
export function firstProcessAt(address: string): LinkAddress {
  const member = parseMember(`1:${address}`);
  if (typeof member === 'string') {
    throw new ClusterError(
      'invalid_request',
      `"${address}" is not an address such as 10.0.0.4:7379`,
    );
  }
  return { host: member.host, port: member.port, shard: 0, isLocal: false };
}
