import type { PeerHealthMonitor } from '@kiwi/discovery';
import { release } from '@kiwi/kernel';
import type { Clock, Randomness } from '@kiwi/kernel';
import { silenceMs } from '@kiwi/membership';
import type { Announced, Announcements, ClusterView } from '@kiwi/membership';
import type { RaftNode } from '@kiwi/raft-core';
import type { GrpcTransport } from '@kiwi/raft-transport';
import type { ClusterControl, MemberView, NodeView } from '@kiwi/redis-server';

/** The information for INFO, HELLO and CLUSTER, read from Raft on request. */
export class RedisNodeView implements NodeView {
  readonly runId: string;
  readonly kiwiVersion = release;
  readonly nodeId: string;
  readonly cluster: ClusterControl;
  readonly raftParameters: Readonly<Record<string, string>>;
  readonly #clock: Clock;
  readonly #raft: RaftNode;
  readonly #view: ClusterView;
  readonly #health: PeerHealthMonitor;
  readonly #announced: Announced;
  readonly #announcements: Announcements;
  readonly #transport: GrpcTransport;

  constructor(options: {
    nodeId: string;
    clock: Clock;
    random: Randomness;
    raft: RaftNode;
    view: ClusterView;
    cluster: ClusterControl;
    raftParameters: Readonly<Record<string, string>>;
    health: PeerHealthMonitor;
    /** The address of this node for clients. */
    announced: Announced;
    announcements: Announcements;
    transport: GrpcTransport;
  }) {
    this.runId = options.random.bytes(20).toString('hex');
    this.#clock = options.clock;
    this.nodeId = options.nodeId;
    this.#raft = options.raft;
    this.#view = options.view;
    this.cluster = options.cluster;
    this.raftParameters = options.raftParameters;
    this.#health = options.health;
    this.#announced = options.announced;
    this.#announcements = options.announcements;
    this.#transport = options.transport;
  }

  get isMember(): boolean {
    return this.#view.isMember;
  }

  get clustered(): boolean {
    return this.#view.members.length > 1;
  }

  get role(): string {
    return this.#raft.role;
  }

  get term(): number {
    return this.#raft.term;
  }

  get leader(): string | null {
    return this.#raft.leader;
  }

  get commitIndex(): number {
    return this.#raft.status.commitIndex;
  }

  get appliedIndex(): number {
    return this.#raft.status.appliedIndex;
  }

  get lastIndex(): number {
    return this.#raft.status.lastIndex;
  }

  get members(): readonly MemberView[] {
    const [nowMs, wallMs] = [this.#clock.now(), this.#clock.wallClock()];
    const acked = new Map(this.#raft.status.peers.map((peer) => [peer.id, peer.matchIndex]));
    const links = new Map(this.#transport.status.peers.map((peer) => [peer.id, peer]));
    const announcements = this.#announcements;
    return this.#view.members.map((member) => {
      const id = String(member.id);
      const isSelf = id === this.nodeId;
      const { host, port } = isSelf ? this.#announced : (announcements.of(id) ?? member);
      const health = this.#health.health(id);
      const silence = silenceMs(this.#health, id, nowMs);
      return {
        id,
        host,
        port,
        replicaPort: isSelf ? announcements.replicaPort : announcements.replicaPortOf(id),
        role: member.role,
        reachable: isSelf || health?.state !== 'failed',
        contactMs: silence === null ? null : wallMs - silence,
        ...(health && { reachableSinceMs: wallMs - (nowMs - health.sinceMs) }),
        ackedIndex: acked.get(id) ?? null,
        unsentBytes: links.get(id)?.pendingBytes ?? 0,
      };
    });
  }

  get leaderAddress(): Announced | null {
    const id = this.leader;
    if (id === null) return null;
    if (id === this.nodeId) return this.#announced;
    return this.#announcements.of(id) ?? this.#view.find(id);
  }
}
