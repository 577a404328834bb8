import { pause, realClock } from '@kiwi/kernel';
import type { Clock } from '@kiwi/kernel';
import { ClusterError, clusterErrorOf } from './cluster-error.ts';
import type { ConsensusNode, NodeIdentity, RemoteNodes } from './cluster-ports.ts';
import type { ClusterAnswer, ClusterRequest, NewMember, Switchover } from './cluster-request.ts';
import {
  checkChange,
  checkHasMoved,
  checkIdentity,
  checkIsNew,
  checkIsSpare,
  checkMembersReachable,
  checkRelease,
  checkVoterRemains,
  findMember,
  isChanging,
} from './membership-checks.ts';
import type { Cluster } from './membership-checks.ts';
import { checkNodeId, checkPeerAddress, checkVoters } from './request-checks.ts';
import { planSwitchover } from './switchover.ts';

export interface ClusterAdminOptions {
  readonly consensus: ConsensusNode;
  readonly remote: RemoteNodes;
  /** Makes this node, which is not a member of any cluster, the first member of a new one. */
  readonly found: () => Promise<void>;
  /** Called when this node has given up the leadership for a request to transfer it. */
  readonly onTransferred?: () => void;
  /** The log features that a new member must support. Default: none. */
  readonly enabledFeatures?: () => readonly string[];
  /** Says why a node is too small for the data. A learner has told its size before. */
  readonly memoryShortfallOf?: (id: string, size: NodeIdentity['size']) => string | null;
  /** Whether another member answers on time. Default: it does. */
  readonly isHealthy?: (id: string) => boolean;
  /** The lag of a standby. Default: none. */
  readonly lagMsOf?: (id: string) => number | null;
  /** Returns the id of the cluster, or an empty text. Default: none. */
  readonly clusterId?: () => string;
  /** The members with which the cluster began. Default: none. */
  readonly firstMembers?: Cluster['firstMembers'];
  /**
   * How long to retry a request while there is no leader or another change is in progress. Default:
   * 10 s.
   */
  readonly timeoutMs?: number;
  /** Delay between two attempts. Default: 50 ms. */
  readonly retryMs?: number;
  /** Default: the clock of the process. */
  readonly clock?: Clock;
}

const nothing = {
  addVoters: [],
  addLearners: [],
  promote: [],
  demote: [],
  rebuild: [],
  remove: [],
};

/** Reasons that are usually temporary. */
const passing: readonly string[] = ['no_leader', 'change_in_progress', 'indeterminate'];
/** Reasons that tell who is a member. */
const aboutMembers: readonly string[] = ['already_member', 'unknown_member'];

/**
 * Executes cluster requests on any node. The leader validates and executes them; another node
 * forwards them to the leader. Both retry while there is no leader. A request that fails validation
 * changes nothing.
 */
export class ClusterAdmin {
  readonly #consensus: ConsensusNode;
  readonly #options: ClusterAdminOptions;
  /**
   * Changes run one after another, because the validation of the next one must see the result of
   * this one.
   */
  #turn: Promise<unknown> = Promise.resolve();

  constructor(options: ClusterAdminOptions) {
    this.#consensus = options.consensus;
    this.#options = options;
  }

  /** @throws ClusterError */
  async execute(request: ClusterRequest): Promise<ClusterAnswer> {
    checkShape(request);
    if (request.type === 'initialize') return this.#initialize();
    const { clock = realClock, timeoutMs = 10_000, retryMs = 50 } = this.#options;
    const deadline = clock.now() + timeoutMs;
    // Set when an attempt may have succeeded without an answer. From then on, a request whose work
    // is already done counts as successful.
    let mayBeDone = false;
    for (;;) {
      try {
        return await this.#attempt(request);
      } catch (error) {
        if (!(error instanceof ClusterError)) throw error;
        if (mayBeDone && this.#isDone(request, error)) return this.#added(request);
        mayBeDone ||= error.reason === 'indeterminate';
        if (!passing.includes(error.reason) || clock.now() >= deadline)
          throw mayBeDone ? inDoubt(error) : error;
        await pause(clock, retryMs);
      }
    }
  }

  /**
   * Executes a request on the leader itself. @throws ClusterError, `no_leader` when this node is
   * not the leader.
   */
  executeHere(request: ClusterRequest): Promise<ClusterAnswer> {
    if (request.type === 'initialize') return this.#initialize();
    const result = this.#turn.then(async () => {
      checkShape(request);
      const { id, leader } = this.#consensus.status;
      if (leader !== id) throw new ClusterError('no_leader', `node ${id} is not the leader`);
      try {
        return await this.#carryOut(request);
      } catch (error) {
        throw this.#unlessPending(clusterErrorOf(error));
      }
    });
    this.#turn = result.catch(() => undefined);
    return result;
  }

  get #cluster(): Cluster {
    const { consensus, remote, clusterId, firstMembers = [] } = this.#options;
    return { consensus, remote, clusterId: clusterId?.() ?? '', firstMembers };
  }

  /** Callers take some refusals to mean that their work is done, which only a commit can tell. */
  #unlessPending(error: unknown): unknown {
    const isAboutMembers = error instanceof ClusterError && aboutMembers.includes(error.reason);
    if (!isAboutMembers || !isChanging(this.#consensus.status)) return error;
    const text = 'another change of the members is in progress';
    return new ClusterError('change_in_progress', text, { cause: error });
  }

  async #initialize(): Promise<null> {
    const { id, membership } = this.#consensus.status;
    if (membership.members.length > 0) {
      throw new ClusterError('already_member', `node ${id} is in a cluster already`);
    }
    await this.#options.found();
    return null;
  }

  async #attempt(request: ClusterRequest): Promise<ClusterAnswer> {
    const { id, leader, membership } = this.#consensus.status;
    if (membership.members.length === 0) {
      const text = `node ${id} is not a member of a cluster yet`;
      throw new ClusterError('refused', text);
    }
    if (leader === null) throw new ClusterError('no_leader', 'no leader is known now');
    if (leader === id) return this.executeHere(request);
    const address = membership.members.find((member) => member.id === leader)?.address;
    if (address === undefined) {
      throw new ClusterError(
        'no_leader',
        `the address of the leader, node ${leader}, is not known`,
      );
    }
    return this.#options.remote.execute(address, request);
  }

  async #carryOut(
    request: Exclude<ClusterRequest, { type: 'initialize' }>,
  ): Promise<ClusterAnswer> {
    switch (request.type) {
      case 'transferLeader':
        await this.#transfer(request.target);
        return null;
      case 'addMember':
        return this.#add(request);
      case 'removeMember':
        await this.#remove(request.nodeId);
        return null;
      case 'rebuildMember':
        await this.#rebuild(request.nodeId, request.onlyIfSpare === true);
        return null;
      case 'changeMembership':
        await this.#change(request);
        return null;
      case 'switchover':
        await this.#switchOver(request);
        return null;
    }
  }

  async #transfer(target: number | null): Promise<void> {
    const { id, membership } = this.#consensus.status;
    if (target !== null && findMember(membership.members, target).role === 'learner') {
      throw new ClusterError('invalid_request', `node ${target} is a learner and cannot lead`);
    }
    if (String(target) === id) return;
    await this.#consensus.transferLeadership(target?.toString());
    this.#options.onTransferred?.();
    // The target may still lose its election. The next attempt finds out who leads.
    if (target !== null && this.#consensus.status.leader !== String(target)) {
      throw new ClusterError('indeterminate', `node ${target} has not won its election yet`);
    }
  }

  async #add(request: Extract<ClusterRequest, { type: 'addMember' }>): Promise<NewMember> {
    const { address, promote } = request;
    const { members } = this.#consensus.status.membership;
    checkMembersReachable(members);
    checkIsNew(members, null, address);
    const identity = await this.#identify(address);
    const known = members.find(({ id }) => id === String(request.nodeId ?? identity.nodeId));
    if (known !== undefined) {
      await checkHasMoved(known, address, identity, this.#cluster);
      const readdress = [{ id: known.id, address }];
      await this.#consensus.changeMembership({ ...nothing, readdress });
      return { nodeId: identity.nodeId, address };
    }
    const nodeId = checkIdentity(identity, request.nodeId, address, this.#cluster);
    checkIsNew(this.#consensus.status.membership.members, nodeId, address);
    this.#checkSize(identity);
    const isStandby = identity.joinsAsStandby === true;
    const promoteWhenCaughtUp = promote && !isStandby;
    await this.#consensus.addLearner(memberOf(identity, address), { promoteWhenCaughtUp });
    return { nodeId, address, ...(isStandby && { isStandby }) };
  }

  async #identify(address: string): Promise<NodeIdentity> {
    const identity = await this.#options.remote.identify(address);
    checkRelease(identity, this.#options.enabledFeatures?.() ?? [], address);
    return identity;
  }

  #checkSize({ nodeId, size }: Pick<NodeIdentity, 'nodeId' | 'size'>): void {
    const shortfall = this.#options.memoryShortfallOf?.(String(nodeId), size) ?? null;
    if (shortfall !== null) throw new ClusterError('refused', shortfall);
  }

  async #remove(nodeId: number): Promise<void> {
    const { id, membership } = this.#consensus.status;
    findMember(membership.members, nodeId);
    checkVoterRemains(membership.members, [nodeId]);
    if (String(nodeId) !== id) return this.#consensus.remove(String(nodeId));
    // The leader is to be removed. It transfers leadership first, so that there is always a leader,
    // and its successor removes it.
    await this.#consensus.transferLeadership();
    throw new ClusterError('no_leader', `node ${id} has handed leadership over`);
  }

  async #rebuild(nodeId: number, onlyIfSpare: boolean): Promise<void> {
    const { status } = this.#consensus;
    const { members } = status.membership;
    findMember(members, nodeId);
    checkVoterRemains(members, [nodeId]);
    const isHealthy = (id: string) => id === status.id || this.#options.isHealthy?.(id) !== false;
    if (onlyIfSpare) checkIsSpare(status, nodeId, isHealthy);
    await this.#consensus.changeMembership({ ...nothing, rebuild: [String(nodeId)] });
  }

  async #change(request: Extract<ClusterRequest, { type: 'changeMembership' }>): Promise<void> {
    const { members } = this.#consensus.status.membership;
    checkChange(members, request);
    if (request.addVoters.length + request.addLearners.length > 0) checkMembersReachable(members);
    const admit = async ({ nodeId, address }: NewMember) => {
      const identity = await this.#identify(address);
      checkIdentity(identity, nodeId, address, this.#cluster);
      this.#checkSize(identity);
      if (identity.joinsAsStandby === true && request.addVoters.some((it) => it.nodeId === nodeId))
        throw new ClusterError('wrong_node', `node ${nodeId} is configured as a standby`);
      return memberOf(identity, address);
    };
    const [addVoters, addLearners] = await Promise.all([
      Promise.all(request.addVoters.map(admit)),
      Promise.all(request.addLearners.map(admit)),
    ]);
    for (const nodeId of request.promote) this.#checkSize({ nodeId });
    await this.#consensus.changeMembership({
      addVoters,
      addLearners,
      promote: request.promote.map(String),
      demote: request.demote.map(String),
      rebuild: [],
      remove: request.remove.map(String),
    });
  }

  async #switchOver({ voters, dryRun }: Switchover): Promise<void> {
    const { status } = this.#consensus;
    const { promote, demote } = planSwitchover(status, voters, this.#options);
    for (const id of promote) this.#checkSize({ nodeId: Number(id) });
    if (dryRun || promote.length + demote.length === 0) return;
    await this.#consensus.changeMembership({ ...nothing, promote, demote });
  }

  /** Whether the error of a repeated attempt shows that an earlier one succeeded. */
  #isDone(request: ClusterRequest, error: ClusterError): boolean {
    if (request.type === 'removeMember') return error.reason === 'unknown_member';
    if (request.type !== 'addMember' || error.reason !== 'already_member') return false;
    return this.#consensus.status.membership.members.some(
      ({ id, address }) =>
        address === request.address && (request.nodeId === null || id === String(request.nodeId)),
    );
  }

  #added(request: ClusterRequest): ClusterAnswer {
    if (request.type !== 'addMember') return null;
    const { address } = request;
    const { members } = this.#consensus.status.membership;
    const added = members.find((member) => member.address === address);
    const isStandby = request.promote && added?.role === 'learner' && added.promote !== true;
    return { nodeId: Number(added?.id), address, ...(isStandby && { isStandby }) };
  }
}

/** Any other reason would say that nothing has changed. */
function inDoubt(last: ClusterError): ClusterError {
  if (last.reason === 'indeterminate') return last;
  const text = `the change may have happened; a further attempt failed: ${last.message}`;
  return new ClusterError('indeterminate', text, { cause: last });
}

/** Validates everything that does not depend on the cluster. */
function checkShape(request: ClusterRequest): void {
  if (request.type === 'addMember') {
    if (request.nodeId !== null) checkNodeId(request.nodeId);
    checkPeerAddress(request.address);
  }
  if (request.type === 'removeMember' || request.type === 'rebuildMember') {
    checkNodeId(request.nodeId);
  }
  if (request.type === 'transferLeader' && request.target !== null) checkNodeId(request.target);
  if (request.type === 'switchover') checkVoters(request.voters);
}

/** With its directory, a new member counts at once, and not only when the leader has met it. */
function memberOf({ nodeId, directoryId = 0 }: NodeIdentity, address: string) {
  return { id: String(nodeId), address, ...(directoryId > 0 && { directoryId }) };
}
