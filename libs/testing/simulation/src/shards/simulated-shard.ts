import type { Entry } from '@kiwi/raft-core';
import { machineOf, memberIdOn, newestPerMachine, obstacleOf } from '@kiwi/sharding';
import type { RebalancingStep, ShardMember, ShardRecord } from '@kiwi/sharding';
import type { SimulatedStateMachine } from '../application/simulated-state-machine.ts';
import { SimulatedCluster } from '../cluster/simulated-cluster.ts';
import { faultlessNetwork } from '../network/network-faults.ts';
import type { SimulatedNode } from '../node/simulated-node.ts';

/** A write of the sharded world. Each has its own number. */
export function encodeWrite(slot: number, write: number): Uint8Array {
  return new Uint8Array(Uint32Array.of(slot, write).buffer);
}

/** Remembers which writes each slot has had, in order. */
export class SlotHistories implements SimulatedStateMachine {
  readonly bySlot = new Map<number, number[]>();

  /** Returns the position of each write in the history of its slot. */
  apply(entries: readonly Entry[]): readonly number[] {
    return entries.map(({ data }) => {
      const [slot = 0, write = 0] = new Uint32Array(Uint8Array.from(data).buffer);
      const history = this.bySlot.get(slot) ?? [];
      this.bySlot.set(slot, history);
      return history.push(write) - 1;
    });
  }

  digest(): string {
    return JSON.stringify([...this.bySlot]);
  }
}

/** The Raft group of one shard, with a node on every machine. Only some of them are members. */
export class SimulatedShard {
  readonly group: SimulatedCluster;
  /** The member id of each node that has ever existed. */
  readonly #ids = new Map<string, number>();
  readonly #nodes = new Map<number, SimulatedNode>();

  constructor(seed: number, founders: readonly number[], machines: readonly number[]) {
    const network = {
      ...faultlessNetwork,
      latencyMeanMs: 10,
      lossRate: 0.02,
      closeNoticeRate: 0.5,
    };
    const stateMachine = () => new SlotHistories();
    this.group = new SimulatedCluster({
      seed,
      nodes: founders.length,
      stateMachine,
      faults: { network },
    });
    for (const machine of machines) {
      const position = founders.indexOf(machine);
      this.#place(machine, position < 0 ? this.group.addNode() : `n${position + 1}`);
    }
  }

  nodeOn(machine: number): SimulatedNode {
    return this.#nodes.get(machine) as SimulatedNode;
  }

  /** What a machine publishes if it leads, and its members are committed. Otherwise null. */
  recordOn(machine: number, version: number): ShardRecord | null {
    const { status, membershipIndex } = this.nodeOn(machine);
    if (status?.role !== 'leader' || status.commitIndex < membershipIndex) return null;
    const { id: leader, term, membership, peers, commitIndex } = status;
    if (membership.outgoing.length > 0) return null;
    const members = membership.members.map(({ id, role }): ShardMember => {
      const { lastContactMs = 0, matchIndex = commitIndex } =
        peers.find((peer) => peer.id === id) ?? {};
      const health =
        lastContactMs > 1_000 ? 'down' : matchIndex + 5 < commitIndex ? 'up' : 'steady';
      return { id: this.#idOf(id), isVoter: role === 'voter', health };
    });
    const removed = newestPerMachine((membership.removed ?? []).map((id) => this.#idOf(id)));
    return {
      term,
      version,
      leader: this.#idOf(leader),
      members: members.sort((a, b) => a.id - b.id),
      removed,
    };
  }

  /** Asks a machine for a step, as if it were the leader. */
  take(machine: number, step: RebalancingStep): void {
    const record = this.recordOn(machine, 0);
    if (record === null || obstacleOf(step, record.members) !== null) return;
    const leader = this.nodeOn(machine).id;
    const { id } = this.nodeOn(machineOf(step.member));
    if (this.#idOf(id) !== step.member) return;
    const demote = step.replaced === null ? [] : [this.nodeOn(machineOf(step.replaced)).id];
    const changes = {
      add: { addLearners: [{ id, address: id }] },
      promote: { promote: [id], demote },
      remove: { remove: [id] },
    };
    if (demote.includes(leader)) this.group.transferLeadership(leader);
    else this.group.changeMembership(leader, changes[step.type]);
  }

  /** A machine deletes its data when its map says that it was removed. Returns whether it did. */
  retire(machine: number, { removed }: ShardRecord): boolean {
    const { id } = this.nodeOn(machine);
    const due = memberIdOn(machine, removed);
    if (this.#idOf(id) >= due) return false;
    this.group.shutDown(id);
    this.#place(due, this.group.addNode());
    return true;
  }

  #place(memberId: number, nodeId: string): void {
    this.#ids.set(nodeId, memberId);
    this.#nodes.set(machineOf(memberId), this.group.node(nodeId));
  }

  #idOf(nodeId: string): number {
    return this.#ids.get(nodeId) as number;
  }
}
