import { SeededRandom } from '@kiwi/kernel/testing';
import { Keyspace } from '@kiwi/keyspace';
import { MemoryLogStorage, MemoryNetwork, RaftNode } from '@kiwi/raft-core';
import type { Clock, LogWrite, NodeId, Transport } from '@kiwi/raft-core';
import { logFeatures } from '@kiwi/state-machine';
import type { PeerChannel } from '../cluster/peer-channel.ts';
import type { CoordinatorLimits } from '../coordinator-options.ts';
import { noServer } from '../cluster/server-facts.ts';
import { Coordinator } from '../coordinator.ts';
import { TestClient, table } from './test-client.ts';
import { VirtualClock } from './virtual-clock.ts';

const seed = Number(process.env['TEST_SEED'] ?? 1);
const shortTimes = {
  heartbeatIntervalMs: 20,
  electionTimeoutMinMs: 150,
  electionTimeoutMaxMs: 300,
};

type MessageHandler = (from: NodeId, kind: number, payload: Uint8Array) => void;

/** Delivers messages between replicas in one process. `drop` decides which ones are lost. */
class MemoryPeers {
  readonly #travel: (arrive: () => void) => void;
  readonly #handlers = new Map<NodeId, MessageHandler>();
  drop: (from: NodeId, to: NodeId, kind: number) => boolean = () => false;
  /** Whether the queue to a peer is full. */
  full: (from: NodeId, to: NodeId) => boolean = () => false;

  constructor(travel: (arrive: () => void) => void) {
    this.#travel = travel;
  }

  channel(id: NodeId): PeerChannel {
    return {
      send: (to, kind, payload) => {
        if (this.full(id, to)) return false;
        if (this.drop(id, to, kind)) return true;
        const copy = Uint8Array.from(payload);
        this.#travel(() => this.#handlers.get(to)?.(id, kind, copy));
        return true;
      },
      onMessage: (handler) => void this.#handlers.set(id, handler),
      onConnected: () => undefined,
    };
  }

  remove(id: NodeId): void {
    this.#handlers.delete(id);
  }
}

/** A log in memory whose writes take as long as those of a disk, and fail while `fault` is set. */
class MemoryDisk extends MemoryLogStorage {
  /**
   * The error of failing writes. After it is cleared, writes still fail until the storage is opened
   * again.
   */
  fault: Error | null = null;
  #failed: Error | null = null;
  readonly #delay: (() => Promise<void>) | null;

  constructor(delay: (() => Promise<void>) | null) {
    super();
    this.#delay = delay;
  }

  override async write(write: LogWrite): Promise<void> {
    if (this.#delay !== null) await this.#delay();
    this.#failed ??= this.fault;
    if (this.#failed !== null) throw this.#failed;
    return super.write(write);
  }

  override close(): Promise<void> {
    this.#failed = null;
    return super.close();
  }
}

export interface MemoryNode {
  readonly id: NodeId;
  readonly coordinator: Coordinator;
  readonly raft: RaftNode;
  readonly keyspace: Keyspace;
  readonly disk: MemoryDisk;
}

interface MemoryClusterOptions {
  readonly diskWriteMs?: number;
  /** With a delay between the nodes, Raft has its default time-outs instead of short ones. */
  readonly roundTripMs?: number;
  readonly digestIntervalMs?: number;
  /** Specs that talk to other processes need the system's clock. Default: virtual time. */
  readonly clock?: Clock;
  /** The first `earlierReleases`. While there is one, the log lacks the new features. */
  readonly earlierReleases?: readonly NodeId[];
  readonly holding?: readonly NodeId[];
}

/** Replicas of several nodes in one process, with logs in memory. A seed always runs the same. */
export class MemoryCluster {
  readonly nodes: MemoryNode[] = [];
  readonly clock: Clock;
  readonly peers: MemoryPeers;
  readonly #network: MemoryNetwork;
  /**
   * The time of each node's wall clock at the start, in Unix ms. Tests may change it. In clusters
   * with several nodes the clocks run, because the nodes compare them.
   */
  readonly wallClocks: number[] = [];
  /** Nodes that know that their data are wrong. */
  readonly abstaining = new Set<NodeId>();
  /** Nodes of the previous release. */
  readonly earlierReleases = new Set<NodeId>();
  /** Nodes that hold the new features until the upgrade is finalized. */
  readonly holding = new Set<NodeId>();
  /** Nodes whose announcement the others do not have. */
  readonly unheard = new Set<NodeId>();
  roundTripMs = 0;

  private constructor(clock: Clock) {
    this.clock = clock;
    this.peers = new MemoryPeers((arrive) => clock.schedule(this.roundTripMs / 2, arrive));
    this.#network = new MemoryNetwork(clock);
  }

  static async start(
    count: number,
    limits: Partial<CoordinatorLimits> = {},
    {
      diskWriteMs = 0,
      roundTripMs = 0,
      digestIntervalMs = 0,
      clock = new VirtualClock(),
      earlierReleases = [],
      holding = [],
    }: MemoryClusterOptions = {},
  ): Promise<MemoryCluster> {
    const cluster = new MemoryCluster(clock);
    for (const id of earlierReleases) cluster.earlierReleases.add(id);
    for (const id of holding) cluster.holding.add(id);
    const random = new SeededRandom(seed);
    const startedMs = clock.now();
    const elapsedMs = (): number => (count === 1 ? 0 : clock.now() - startedMs);
    cluster.roundTripMs = roundTripMs;
    const ids = Array.from({ length: count }, (_, i) => String(i + 1));
    const members = ids.map((id) => ({ id, address: id, role: 'voter' as const }));
    for (const [i, id] of ids.entries()) {
      cluster.wallClocks.push(1_800_000_000_000);
      const keyspace = new Keyspace();
      const coordinator = new Coordinator({
        node: i + 1,
        incarnation: 1,
        keyspace,
        commands: table,
        peers: cluster.peers.channel(id),
        server: () => noServer,
        abstains: () => cluster.abstaining.has(id),
        logFeaturesOf: (member) =>
          [cluster.earlierReleases, cluster.unheard, cluster.holding].some((set) => set.has(member))
            ? []
            : logFeatures,
        hold: {
          get isManual() {
            return cluster.holding.has(id);
          },
          heldBy: (member) =>
            cluster.holding.has(member) && !cluster.earlierReleases.has(member) ? logFeatures : [],
          isLifted: () => false,
          // Those that hold from the start stand for the members of an upgraded cluster.
          isFirstGroup: () => holding.length === 0,
        },
        hasAnnounced: (member) => !cluster.unheard.has(member),
        clock,
        wallClock: () => (cluster.wallClocks[i] as number) + elapsedMs(),
        random: () => random.next(),
        atEndOfTurn: (task) => void clock.schedule(0, task),
        limits,
        digestIntervalMs,
      });
      const disk = new MemoryDisk(diskWriteMs > 0 ? () => cluster.sleep(diskWriteMs) : null);
      const raft = new RaftNode({
        id,
        members,
        clock,
        random,
        storage: disk,
        // The specs count entries, and the records of directories would be further ones.
        ownDirectory: null,
        storageRetryMs: 50,
        transport: cluster.#transportOf(id),
        stateMachine: coordinator.applier,
        ...(roundTripMs === 0 && shortTimes),
        trailingPeers: true,
        followerCommit: true,
        readStamp: () => coordinator.readStamp(),
        isFitToLead: (member) => coordinator.flow.hasCaughtUp(member),
      });
      coordinator.start(raft);
      cluster.nodes.push({ id, coordinator, raft, keyspace, disk });
    }
    await Promise.all(cluster.nodes.map((node) => node.raft.start()));
    return cluster;
  }

  client(node: MemoryNode): TestClient {
    return new TestClient(node.coordinator);
  }

  /** A delay of 0 waits for the next turn. */
  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.clock.schedule(ms, resolve));
  }

  async until(condition: () => boolean): Promise<void> {
    while (!condition()) await this.sleep(2);
  }

  /** Waits until all running nodes know the same leader, and returns it. */
  async leader(): Promise<MemoryNode> {
    for (;;) {
      const leaders = new Set(this.nodes.map((node) => node.coordinator.leader));
      const leader = this.nodes.find((node) => node.coordinator.isLeader);
      if (leaders.size === 1 && leader !== undefined) return leader;
      await this.sleep(5);
    }
  }

  async follower(): Promise<MemoryNode> {
    const leader = await this.leader();
    return this.nodes.find((node) => node !== leader) as MemoryNode;
  }

  /** Cuts every link, so that no node has a majority. */
  cutAllLinks(): void {
    for (const { id } of this.nodes) this.#network.isolate(id);
    this.peers.drop = () => true;
  }

  /** Cuts the links of one node. */
  isolate({ id }: MemoryNode): void {
    this.#network.isolate(id);
    this.peers.drop = (from, to) => from === id || to === id;
  }

  heal(): void {
    this.#network.heal();
    this.peers.drop = () => false;
  }

  /** Waits until no node knows a leader. */
  async leaderLost(): Promise<void> {
    await this.until(() => this.nodes.every(({ coordinator }) => coordinator.leader === null));
  }

  /** Stops a node at once, as a crash would. */
  async crash(node: MemoryNode): Promise<void> {
    this.nodes.splice(this.nodes.indexOf(node), 1);
    this.peers.remove(node.id);
    await node.raft.stop();
    await node.coordinator.stop(0);
  }

  async stop(): Promise<void> {
    for (const node of [...this.nodes]) await this.crash(node);
  }

  #transportOf(id: NodeId): Transport {
    const transport = this.#network.transport(id);
    const send = transport.send.bind(transport);
    transport.send = (to, message) => {
      if (this.roundTripMs === 0) send(to, message);
      else this.clock.schedule(this.roundTripMs / 2, () => send(to, message));
    };
    return transport;
  }
}
