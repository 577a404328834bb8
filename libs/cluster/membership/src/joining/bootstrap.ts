import type { NodeStatus } from '@kiwi/admin-api';
import type { Configuration } from '@kiwi/cluster-config';
import type { NodeData } from '@kiwi/data-directory';
import type { Clock } from '@kiwi/kernel';
import type { NodeId, RaftNode, RaftNodeOptions, RaftStatus } from '@kiwi/raft-core';
import { defaultTiming } from '@kiwi/raft-transport';
import type { GrpcTransport } from '@kiwi/raft-transport';

/** What the machine of a shard's member knows about the bootstrap of its group. */
export interface ShardBootstrap {
  /** The settings of the whole machine. */
  readonly cluster: Configuration['cluster'];
  /** Whether the group is one of those with which the cluster began. */
  readonly isFirstGroup: boolean;
  /** Whether the cluster map says that the group has had a leader. */
  readonly hasHadLeader: boolean;
  readonly hasOtherMachines: boolean;
  /** Asks the other machines for their maps. Returns those that have not answered yet. */
  unheardMachines(): readonly number[];
}

interface BootstrappingNode {
  readonly configuration: Pick<Configuration, 'cluster'>;
  readonly data: Pick<NodeData, 'directoryId' | 'origin'>;
  readonly shard: { readonly bootstrap: ShardBootstrap } | null;
  readonly world: { readonly clock: Pick<Clock, 'now'> };
}

type Transport = Pick<GrpcTransport, 'status' | 'firstDialerWithClusterId'>;

/** A running member dials an address that is down again within this time. */
const redialMs = defaultTiming.redialMaxMs + defaultTiming.dialTimeoutMs;

/** A member of another cluster repeats its messages within this time. */
const foreignPeerMs = 10_000;

/**
 * Keeps a member with an empty data directory from beginning a cluster that exists already, and
 * says what a member without a leader waits for. Raft's own rules are in its `docs/directories.md`.
 */
export class Bootstrap {
  readonly #node: BootstrappingNode;
  readonly #transport: Transport;
  readonly #startedMs: number;
  /** When each member last sent a message from another history than this node's. */
  readonly #foreignPeers = new Map<NodeId, number>();
  #raft: Pick<RaftNode, 'status'> | null = null;
  #hasSeenLeader = false;

  constructor(node: BootstrappingNode, transport: Transport) {
    this.#node = node;
    this.#transport = transport;
    this.#startedMs = node.world.clock.now();
  }

  get raftOptions(): Pick<RaftNodeOptions, 'ownDirectory' | 'mayBootstrap'> {
    const { configuration, data } = this.#node;
    return {
      ownDirectory: { id: data.directoryId, bootstrap: configuration.cluster.bootstrap },
      mayBootstrap: () => !this.#exists && !this.#isListening && this.#unheard.length === 0,
    };
  }

  /** Call it before Raft starts. */
  follow(raft: Pick<RaftNode, 'status' | 'on'>): void {
    this.#raft = raft;
    raft.on('leader', ({ leader }) => (this.#hasSeenLeader ||= leader !== null));
    raft.on('otherCluster', ({ peer }) => {
      if (raft.status.membership.members.some(({ id }) => id === peer))
        this.#foreignPeers.set(peer, this.#node.world.clock.now());
    });
  }

  get status(): Pick<NodeStatus, 'directory' | 'waiting' | 'foreignPeers' | 'bootstrapsAlone'> {
    const { configuration, data, shard } = this.#node;
    const { members = [], directories } = this.#raft?.status.membership ?? {};
    const waiting = this.#waiting;
    const foreignPeers = this.foreignPeers.map(Number);
    const isAlone = (shard?.bootstrap ?? configuration).cluster.members.length === 1;
    const hasOthers = shard?.bootstrap.hasOtherMachines ?? members.length > 1;
    return {
      directory: { id: data.directoryId, isRecorded: directories !== undefined },
      ...(waiting !== null && { waiting }),
      ...(foreignPeers.length > 0 && { foreignPeers }),
      ...(isAlone && hasOthers && { bootstrapsAlone: true }),
    };
  }

  /** The members that belong to another cluster. */
  get foreignPeers(): NodeId[] {
    const sinceMs = this.#node.world.clock.now() - foreignPeerMs;
    return this.#transport.status.peers
      .filter(
        ({ id, isOtherCluster }) =>
          isOtherCluster ?? (this.#foreignPeers.get(id) ?? -Infinity) > sinceMs,
      )
      .map(({ id }) => id);
  }

  get #isOnlyFounder(): boolean {
    const { configuration, shard } = this.#node;
    const isCluster = (shard?.bootstrap ?? configuration).cluster.enabled;
    const isFirst = shard?.bootstrap.isFirstGroup ?? true;
    return isCluster && isFirst && configuration.cluster.members.length === 1;
  }

  get #exists(): boolean {
    const { data, shard } = this.#node;
    if (this.#transport.firstDialerWithClusterId !== null) return true;
    const isMapped = shard?.bootstrap.hasHadLeader === true;
    return data.origin === 'lacking' || isMapped || (this.#isOnlyFounder && this.#hasSeenLeader);
  }

  /**
   * Empty founders know neither standbys nor later members, so those need time to dial them. Only
   * `cluster.bootstrap = all` pays for that, and the only founder, which needs no vote.
   */
  get #isListening(): boolean {
    const { configuration, world } = this.#node;
    const listenedMs = world.clock.now() - this.#startedMs;
    if (this.#needsAllFounders && listenedMs < redialMs) return true;
    return this.#isOnlyFounder && listenedMs < 1.5 * configuration.cluster.electionTimeoutMaxMs;
  }

  get #needsAllFounders(): boolean {
    const { configuration, shard } = this.#node;
    const { enabled, bootstrap } = (shard?.bootstrap ?? configuration).cluster;
    return enabled && bootstrap === 'all' && (shard?.bootstrap.isFirstGroup ?? true);
  }

  /** All founders of a shard may be empty while other machines know that it has had data. */
  get #unheard(): readonly number[] {
    const { bootstrap } = this.#node.shard ?? {};
    const asksAll = bootstrap?.cluster.bootstrap === 'all' && bootstrap.isFirstGroup;
    return asksAll ? bootstrap.unheardMachines() : [];
  }

  get #waiting(): string | null {
    if (this.#raft === null) return null;
    const { leader, lastIndex, membership, isCatchingUp } = this.#raft.status;
    if (leader !== null || membership.members.length === 0) return null;
    if (lastIndex > 0) return obstacleToElection(this.#raft.status);
    const dialer = this.#transport.firstDialerWithClusterId;
    if (dialer !== null && !membership.members.some(({ id }) => id === dialer))
      return `its data directory is empty, but member ${dialer} has data of its cluster`;
    if (this.#exists || isCatchingUp === true)
      return 'its data directory is empty, and only a quorum with the data can rebuild it';
    if (this.#node.configuration.cluster.bootstrap !== 'all') return null;
    const silent = this.#transport.status.peers.filter(({ state }) => state !== 'connected');
    const missing = new Set([...silent.map(({ id }) => Number(id)), ...this.#unheard]);
    if (missing.size === 0) return null;
    return `it bootstraps only with all founders, and waits for ${[...missing].join(' and ')}`;
  }
}

function obstacleToElection({ forks = [], uncounted = [], peerAhead }: RaftStatus): string | null {
  if (forks.length > 0)
    return `member ${forks.map(({ peer }) => peer).join(' and ')} has another history`;
  // No further vote would help this node, and `kiwi doctor` recognizes old copies by this reason.
  if (peerAhead !== undefined) return `member ${peerAhead} has committed entries that it lacks`;
  if (uncounted.length === 0) return null;
  return `member ${uncounted.join(' and ')} must be rebuilt before its vote counts`;
}
