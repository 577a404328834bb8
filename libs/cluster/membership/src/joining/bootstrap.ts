import type { NodeStatus } from '@kiwi/admin-api';
import type { Configuration } from '@kiwi/cluster-config';
import type { NodeData } from '@kiwi/data-directory';
import type { Clock, Logger } from '@kiwi/kernel';
import type { NodeId, RaftNode, RaftNodeOptions, RaftStatus } from '@kiwi/raft-core';
import type { GrpcTransport } from '@kiwi/raft-transport';
import { listeningMs } from './listening.ts';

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
  readonly self: { readonly host: string };
  readonly world: { readonly clock: Pick<Clock, 'now'>; readonly hasNewAddress?: boolean };
  readonly logger: Pick<Logger, 'info'>;
}

type Transport = Pick<GrpcTransport, 'status' | 'firstDialerWithClusterId'>;

const beginWithFewer =
  'If the cluster has never run, you can begin with fewer: list only those in cluster.members, ' +
  'start them with new data directories, and let the others join later';

/** A member of another cluster repeats its messages within this time. */
const foreignPeerMs = 10_000;

/**
 * Keeps a member with an empty data directory from beginning a cluster that exists already, and
 * says what a member without a leader waits for. Raft's own rules are in its `docs/directories.md`.
 */
export class Bootstrap {
  readonly #node: BootstrappingNode;
  readonly #transport: Transport;
  /** When each member last sent a message from another history than this node's. */
  readonly #foreignPeers = new Map<NodeId, number>();
  #raft: Pick<RaftNode, 'status'> | null = null;
  #hasSeenLeader = false;
  /** When Raft first asked. The ports are open by then. */
  #startedMs: number | null = null;
  #loggedWait: string | null = null;

  constructor(node: BootstrappingNode, transport: Transport) {
    this.#node = node;
    this.#transport = transport;
  }

  get raftOptions(): Pick<RaftNodeOptions, 'ownDirectory' | 'mayBootstrap'> {
    return {
      ownDirectory: { id: this.#node.data.directoryId },
      mayBootstrap: () => this.#mayBootstrap(),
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

  /** Raft asks at every tick while its log is empty. */
  #mayBootstrap(): boolean {
    if (this.#exists || this.#isListening()) return false;
    const reason = this.#waitForFounders;
    if (reason !== null && reason !== this.#loggedWait)
      this.#node.logger.info('waiting_for_founders', { reason });
    this.#loggedWait = reason;
    return this.#unheard.length === 0;
  }

  /** Whether the group is one with which a cluster begins, and not one that a resharding adds. */
  get #beginsCluster(): boolean {
    const { configuration, shard } = this.#node;
    const isCluster = (shard?.bootstrap ?? configuration).cluster.enabled;
    return isCluster && (shard?.bootstrap.isFirstGroup ?? true);
  }

  get #isOnlyFounder(): boolean {
    return this.#beginsCluster && this.#node.configuration.cluster.members.length === 1;
  }

  get #exists(): boolean {
    const { data, shard } = this.#node;
    if (this.#transport.firstDialerWithClusterId !== null) return true;
    const isMapped = shard?.bootstrap.hasHadLeader === true;
    return data.origin === 'lacking' || isMapped || (this.#isOnlyFounder && this.#hasSeenLeader);
  }

  /**
   * Empty founders know neither standbys nor later members, so those need time to dial them. The
   * only founder needs no vote, so it also gives a leader the time to show itself.
   */
  #isListening(): boolean {
    const { configuration, world, self } = this.#node;
    const listenedMs = world.clock.now() - (this.#startedMs ??= world.clock.now());
    if (!this.#beginsCluster || world.hasNewAddress === true) return false;
    if (listenedMs < listeningMs(self.host)) return true;
    return this.#isOnlyFounder && listenedMs < 1.5 * configuration.cluster.electionTimeoutMaxMs;
  }

  /** All founders of a shard may be empty while other machines know that it has had data. */
  get #unheard(): readonly number[] {
    const { bootstrap } = this.#node.shard ?? {};
    return bootstrap?.isFirstGroup === true ? bootstrap.unheardMachines() : [];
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
    return this.#waitForFounders;
  }

  get #waitForFounders(): string | null {
    const { leader = null, membership, isCatchingUp } = this.#raft?.status ?? {};
    if (leader !== null || isCatchingUp === true || membership?.members.length === 0) return null;
    const silent = this.#transport.status.peers.filter(({ state }) => state !== 'connected');
    const missing = new Set([...silent.map(({ id }) => Number(id)), ...this.#unheard]);
    if (missing.size === 0) return null;
    const wait = `it bootstraps only with all founders, and waits for ${[...missing].join(' and ')}`;
    return this.#beginsCluster ? `${wait}. ${beginWithFewer}` : wait;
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
