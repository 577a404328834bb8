import type { NodeId, RaftNode } from '@kiwi/raft-core';
import type { GrpcTransport } from '@kiwi/raft-transport';
import { dispatcher, peerMessage } from '@kiwi/coordinator';
import type { MachineSize } from '@kiwi/memory';
import { logFeatures } from '@kiwi/state-machine';

/** The address of a node for clients. */
export interface Announced {
  readonly host: string;
  readonly port: number;
}

/** The announcement of a node to its peers. Earlier releases announce only the address. */
interface Announcement extends Announced {
  readonly logFeatures: readonly string[];
  /** 0 if it has none. */
  readonly replicaPort: number;
  /** A process of a shard announces none, because it shares its machine. */
  readonly size?: MachineSize | undefined;
  /** It is true if the cluster map has the receiver as a machine with shards. */
  readonly expectsShards?: boolean;
}

/** The limit of `announce_host`. */
const hostCharactersMax = 255;
const portMax = 65_535;
export type PeerMessages = Pick<GrpcTransport, 'onPeerState' | 'onPeerMessage' | 'sendPeer'>;

/** This is more nodes than any cluster has. Without a secret, anybody can invent them. */
const othersMax = 1_000;

/** This is more features than any release will have. */
const featuresMax = 1_000;

/**
 * Information that nodes exchange whenever they connect: their addresses for clients, which may
 * differ from those for peers, and the log features they support (`LogFeatures` in
 * `@kiwi/coordinator`).
 */
export class Announcements {
  /** The port on which this node acts as a replica, or 0. Set it before the transport starts. */
  replicaPort = 0;
  /** Whether the machine of a peer runs with shards, as far as this node knows. */
  hasShards: (peer: NodeId) => boolean = () => false;
  /** Called when a peer says that about this node. */
  onShardsExpected: () => void = () => undefined;
  readonly #others = new Map<string, Announcement>();
  readonly #assumedFeatures: readonly string[];

  /** @param assumedFeatures of a node that has not connected since this node started */
  constructor(
    transport: PeerMessages,
    own: Announced & Pick<Announcement, 'size'>,
    assumedFeatures: readonly string[] = [],
  ) {
    this.#assumedFeatures = assumedFeatures;
    transport.onPeerState((peer, state) => {
      if (state !== 'connected') return;
      const announcement: Announcement = {
        ...{ ...own, logFeatures, replicaPort: this.replicaPort },
        ...(this.hasShards(peer) && { expectsShards: true }),
      };
      transport.sendPeer(peer, ...peerMessage.announced.of(announcement));
    });
    const announced = peerMessage.announced.to((from, received) => {
      const announcement = parse(received);
      const isKept = this.#others.has(from) || this.#others.size < othersMax;
      if (announcement !== null && isKept) this.#others.set(from, announcement);
      if (announcement?.expectsShards === true) this.onShardsExpected();
    });
    transport.onPeerMessage(dispatcher(announced));
  }

  /** Drops removed members, which would otherwise use up the limit and keep new ones out. */
  follow(raft: Pick<RaftNode, 'on'>): void {
    let before: readonly NodeId[] = [];
    raft.on('membership', ({ membership: { removed = [] } }) => {
      // A new leader may undo the newest change, and the member would not announce itself again.
      for (const id of this.#others.keys()) {
        if (before.includes(id) && removed.includes(id)) this.#others.delete(id);
      }
      before = removed;
    });
  }

  /** The address of a node for clients. Null if it has not connected since this node started. */
  of(id: string): Announced | null {
    return this.#others.get(id) ?? null;
  }

  /** The port on which another node acts as a replica. It is 0 without one, and null if unknown. */
  replicaPortOf(id: string): number | null {
    return this.#others.get(id)?.replicaPort ?? null;
  }

  sizeOf(id: string): MachineSize | null {
    return this.#others.get(id)?.size ?? null;
  }

  /** The log features that a node supports. */
  logFeaturesOf(id: string): readonly string[] {
    return this.#others.get(id)?.logFeatures ?? this.#assumedFeatures;
  }
}

function isPort(value: unknown): value is number {
  return typeof value === 'number' && Number.isInteger(value) && value >= 1 && value <= portMax;
}

function parseSize(value: unknown): MachineSize | undefined {
  const { memoryBytes, processBytes, heapBytes, hasBudget } = (value ?? {}) as MachineSize;
  if (![memoryBytes, processBytes, heapBytes].every(Number.isSafeInteger)) return undefined;
  return { memoryBytes, processBytes, heapBytes, hasBudget: Boolean(hasBudget) };
}

/** Returns null for an invalid message. */
function parse(received: unknown): Announcement | null {
  const parsed = received as Record<string, unknown>;
  const { host, port, logFeatures: features = [], replicaPort, size, expectsShards } = parsed;
  if (typeof host !== 'string' || host === '' || host.length > hostCharactersMax) return null;
  if (!isPort(port)) return null;
  if (!Array.isArray(features) || features.length > featuresMax) return null;
  return {
    host,
    port,
    logFeatures: features.filter((name) => typeof name === 'string'),
    replicaPort: isPort(replicaPort) ? replicaPort : 0,
    size: parseSize(size),
    ...(expectsShards === true && { expectsShards }),
  };
}
