import type { ShardFacts } from '@kiwi/membership';
import { switchStep } from '@kiwi/sharding';
import type { OwnMember } from './groups/own-member.ts';
import type { MemberComponents } from './member-components.ts';
import type { PinnedAgreement } from './pinned-agreement.ts';
import type { ShardPeers } from './shard-peers.ts';

interface Node {
  readonly index: number;
  readonly machine: number;
  readonly peers: ShardPeers;
  readonly member: OwnMember;
  readonly hasData: boolean;
  readonly isServing: boolean;
  readonly isLeaving: boolean;
}

/** Gathers the facts by which the lifecycle decides whether the member of a shard serves. */
export class MemberStanding {
  readonly #node: Node;
  readonly #components: MemberComponents;
  readonly #agreement: PinnedAgreement;
  /** The commit index at the last tick while the member has a backlog from loading, or null. */
  #backlogIndex: number | null = null;

  constructor(node: Node, components: MemberComponents, agreement: PinnedAgreement) {
    this.#node = node;
    this.#components = components;
    this.#agreement = agreement;
  }

  get hasBacklog(): boolean {
    return this.#backlogIndex !== null;
  }

  /** Call it once per tick. */
  observe(): ShardFacts {
    const { raft, coordinator } = this.#components;
    const { stateMachine } = coordinator;
    this.#followBacklog();
    return {
      hasRole: this.#hasRole,
      hasApplied: raft.status.appliedIndex >= raft.status.commitIndex && !stateMachine.isPaused,
      isHeldBack:
        this.hasBacklog || this.#node.member.isOutdated || !this.#agreement.isInForce(stateMachine),
    };
  }

  get #hasRole(): boolean {
    const { raft, coordinator } = this.#components;
    const own = raft.membership.members.find(({ id }) => Number(id) === coordinator.node);
    if (own === undefined || !this.#node.hasData) return false;
    const isCounted = own.role === 'voter' && raft.role !== 'learner';
    return isCounted || this.#servesAsStandby || this.#node.peers.doLearnersServe;
  }

  /** A new standby waits until its leader finds it caught up, as a new voter does. */
  get #servesAsStandby(): boolean {
    const { peers, index, machine, member, isServing, isLeaving } = this.#node;
    // One that is about to vote has served until now, and its clients should notice nothing.
    if (!peers.isAtStandby(machine)) return isServing && switchStep(peers.map, index) !== null;
    if (isLeaving || this.#components.rebuild.isReplaced(String(member.id))) return false;
    const own = peers.recordOf(index).members.find(({ id }) => id === member.id);
    return isServing || own?.health === 'steady';
  }

  /**
   * Entries pile up while a member loads its data. Clients would wait behind them, perhaps beyond
   * their timeouts, so other members serve until it is at most a tick behind, or has to lead.
   */
  #followBacklog(): void {
    const { raft, persistence } = this.#components;
    const isBehind =
      this.#backlogIndex !== null &&
      raft.role !== 'leader' &&
      raft.status.appliedIndex < this.#backlogIndex;
    this.#backlogIndex = isBehind || persistence.loading !== null ? raft.status.commitIndex : null;
  }
}
