import type { Configuration } from '@kiwi/cluster-config';
import type { PeerHealthMonitor } from '@kiwi/discovery';
import { release } from '@kiwi/kernel';
import type { Clock, Randomness } from '@kiwi/kernel';
import { refusesClients, silenceMs } from '@kiwi/membership';
import type { Announced, Announcements, ClusterView, MemberLifecycle } from '@kiwi/membership';
import type { RaftNode } from '@kiwi/raft-core';
import type { GrpcTransport } from '@kiwi/raft-transport';
import type { ClusterControl, MemberView, NodeView } from '@kiwi/redis-server';

interface RedisNodeViewOptions {
  readonly nodeId: string;
  readonly clock: Clock;
  readonly random: Randomness;
  readonly raft: RaftNode;
  readonly view: ClusterView;
  readonly lifecycle: Pick<MemberLifecycle, 'state'>;
  readonly standbys: { has(member: string): boolean };
  readonly cluster: ClusterControl;
  readonly raftParameters: Readonly<Record<string, string>>;
  readonly health: PeerHealthMonitor;
  /** The address of this node for clients. */
  readonly announced: Announced;
  readonly announcements: Announcements;
  readonly transport: GrpcTransport;
}

/** The information for INFO, HELLO and CLUSTER, read from Raft on request. */
export class RedisNodeView implements NodeView {
  readonly runId: string;
  readonly kiwiVersion = release;
  readonly nodeId: string;
  readonly cluster: ClusterControl;
  readonly raftParameters: Readonly<Record<string, string>>;
  readonly #options: RedisNodeViewOptions;

  constructor(options: RedisNodeViewOptions) {
    this.runId = options.random.bytes(20).toString('hex');
    this.#options = options;
    this.nodeId = options.nodeId;
    this.cluster = options.cluster;
    this.raftParameters = options.raftParameters;
  }

  get isMember(): boolean {
    return this.#options.view.isMember;
  }

  get isDiverged(): boolean {
    return refusesClients(this.#options.lifecycle.state);
  }

  get clustered(): boolean {
    return this.#options.view.members.length > 1;
  }

  get role(): string {
    return this.#options.raft.role;
  }

  get term(): number {
    return this.#options.raft.term;
  }

  get leader(): string | null {
    return this.#options.raft.leader;
  }

  get commitIndex(): number {
    return this.#options.raft.status.commitIndex;
  }

  get appliedIndex(): number {
    return this.#options.raft.status.appliedIndex;
  }

  get lastIndex(): number {
    return this.#options.raft.status.lastIndex;
  }

  get members(): readonly MemberView[] {
    const { announcements, clock, raft, transport, view, announced } = this.#options;
    const nowMs = clock.now();
    const wallMs = clock.wallClock();
    const { peers } = raft.status;
    const links = transport.status.peers;
    return view.members.map((member) => {
      const id = String(member.id);
      const isSelf = id === this.nodeId;
      const { host, port } = isSelf ? announced : (announcements.of(id) ?? member);
      const health = this.#options.health.health(id);
      const silence = silenceMs(this.#options.health, id, nowMs);
      return {
        id,
        host,
        port,
        replicaPort: isSelf ? announcements.replicaPort : announcements.replicaPortOf(id),
        role: member.role,
        isStandby: this.#options.standbys.has(id),
        reachable: isSelf || health?.state !== 'failed',
        contactMs: silence === null ? null : wallMs - silence,
        ...(health && { reachableSinceMs: wallMs - (nowMs - health.sinceMs) }),
        ackedIndex: peers.find((peer) => peer.id === id)?.matchIndex ?? null,
        unsentBytes: links.find((link) => link.id === id)?.pendingBytes ?? 0,
      };
    });
  }

  get leaderAddress(): Announced | null {
    const { announced, announcements, view } = this.#options;
    const id = this.leader;
    if (id === null) return null;
    if (id === this.nodeId) return announced;
    return announcements.of(id) ?? view.find(id);
  }
}

/** The values of CONFIG GET raft.*: the consensus settings by their configuration keys. */
export function raftParameters(
  configuration: Configuration,
  address: string,
): Record<string, string> {
  const { cluster, raft, server } = configuration;
  return {
    id: String(cluster.nodeId),
    addr: address,
    'heartbeat-interval-ms': String(cluster.heartbeatIntervalMs),
    'election-timeout-min-ms': String(cluster.electionTimeoutMinMs),
    'election-timeout-max-ms': String(cluster.electionTimeoutMaxMs),
    'read-mode': server.readMode,
    'request-timeout-ms': String(server.requestTimeoutMs),
    'entry-bytes-max': String(raft.entryBytesMax),
    'inflight-bytes-max': String(raft.inflightBytesMax),
    'uncommitted-bytes-max': String(raft.uncommittedBytesMax),
    'trailing-peers': raft.trailingPeers ? 'yes' : 'no',
  };
}
