import { ClusterAdmin } from '../cluster/cluster-admin.ts';
import { ClusterError } from '../cluster/cluster-error.ts';
import type { ConsensusNode, NodeIdentity, RemoteNodes } from '../cluster/cluster-ports.ts';
import type { ClusterAnswer, ClusterRequest } from '../cluster/cluster-request.ts';

interface FakeMember {
  readonly id: string;
  readonly address: string;
  readonly role: 'voter' | 'learner';
  readonly promote?: boolean;
}

/** Nodes that share one membership, which a request to the leader changes immediately. */
export class FakeCluster implements RemoteNodes {
  members: FakeMember[];
  readonly removed: string[] = [];
  readonly unhealthy: string[] = [];
  isMembershipPending = false;
  leader: string | null = '1';
  enabledFeatures: readonly string[] = [];
  /** The calls to leaders. */
  readonly calls: string[] = [];
  /** The nodes that answer, by address. */
  readonly identities = new Map<string, NodeIdentity>();
  /** How much of the log the leader knows each member to have. */
  readonly matchIndexes = new Map<string, number>();
  /** Errors with which consensus rejects the next calls. */
  readonly faults: Error[] = [];
  /** These win the elections of the next transfers, whoever the target is. */
  readonly winners: string[] = [];
  /** Errors that follow after the change has happened. */
  readonly lateFaults: Error[] = [];
  readonly #admins = new Map<string, ClusterAdmin>();

  constructor(voters: number) {
    this.members = Array.from({ length: voters }, (_, i) => ({
      id: String(i + 1),
      address: `h${i + 1}:1`,
      role: 'voter',
    }));
  }

  node(id: string): ClusterAdmin {
    let admin = this.#admins.get(id);
    if (admin === undefined) {
      const consensus = this.#consensus(id);
      admin = new ClusterAdmin({
        consensus,
        remote: this,
        found: () => Promise.resolve(void this.calls.push(`${id}: found`)),
        enabledFeatures: () => this.enabledFeatures,
        isHealthy: (member) => !this.unhealthy.includes(member),
        clusterId: () => 'this-cluster',
        firstMembers: [{ id: '1', address: 'first1:1' }],
        timeoutMs: 300,
        retryMs: 5,
      });
      this.#admins.set(id, admin);
    }
    return admin;
  }

  /** Starts a new node with this id that belongs to no cluster. */
  launch(nodeId: number): string {
    const address = `h${nodeId}:1`;
    this.identities.set(address, { nodeId, members: [] });
    return address;
  }

  identify(address: string): Promise<NodeIdentity> {
    const identity = this.identities.get(address);
    const error = new ClusterError('unreachable', `no Kiwi node answers at ${address}`);
    return identity === undefined
      ? Promise.reject(error)
      : Promise.resolve({ logFeatures: ['eighthRevision'], ...identity });
  }

  execute(address: string, request: ClusterRequest): Promise<ClusterAnswer> {
    const id = this.members.find((member) => member.address === address)?.id ?? '';
    return this.node(id).executeHere(request);
  }

  #consensus(id: string): ConsensusNode {
    const status = (): ConsensusNode['status'] => ({
      id,
      leader: this.leader,
      membership: { members: this.members, outgoing: [], removed: this.removed },
      isMembershipPending: this.isMembershipPending,
      peers: Array.from(this.matchIndexes, ([peer, matchIndex]) => ({ id: peer, matchIndex })),
    });
    const act = (call: string, change: () => void): Promise<void> => {
      this.calls.push(`${id}: ${call}`);
      const fault = this.faults.shift();
      if (fault !== undefined) return Promise.reject(fault);
      change();
      const late = this.lateFaults.shift();
      return late === undefined ? Promise.resolve() : Promise.reject(late);
    };
    return {
      get status() {
        return status();
      },
      // The first hundred entries have term 1, the next ones term 2. The log ends at 200.
      termAt: (index) => (index > 200 ? null : Math.ceil(index / 100)),
      addLearner: (member, { promoteWhenCaughtUp }) =>
        act(`add ${member.id}${promoteWhenCaughtUp ? ' for promotion' : ''}`, () =>
          this.members.push({ ...member, role: 'learner', promote: promoteWhenCaughtUp === true }),
        ),
      changeMembership: (change) => act(`change ${JSON.stringify(change)}`, () => undefined),
      promote: (target) => act(`promote ${target}`, () => undefined),
      remove: (target) =>
        act(`remove ${target}`, () => {
          this.members = this.members.filter((member) => member.id !== target);
        }),
      transferLeadership: (target) =>
        act(`transfer ${target ?? ''}`, () => {
          const other = this.members.find((member) => member.id !== id)?.id ?? null;
          this.leader = this.winners.shift() ?? target ?? other;
        }),
    };
  }
}
