import type { NodeId, RaftNode } from '@kiwi/raft-core';
import type { GrpcTransport } from '@kiwi/raft-transport';
import { dispatcher, peerMessage } from '@kiwi/coordinator';
import type { Logger } from '@kiwi/kernel';
import type { MachineSize } from '@kiwi/memory';
import {
  fits,
  flag,
  integer,
  message,
  objectionToRelease,
  orMissing,
  ownRelease,
  port,
  repeated,
  text,
} from '@kiwi/rpc';
import { logFeatures, newLogFeatures } from '@kiwi/state-machine';

/** The address of a node for clients. */
export interface Announced {
  readonly host: string;
  readonly port: number;
}

interface Announcement extends Announced {
  readonly release?: string | undefined;
  readonly logFeatures?: readonly string[] | undefined;
  /** Those that it supports too, but only once the operator finalizes the upgrade. */
  readonly heldFeatures?: readonly string[] | undefined;
  /** 0 if it has none. */
  readonly replicaPort?: number | undefined;
  /** A process of a shard announces none, because it shares its machine. */
  readonly size?: MachineSize | undefined;
  /** It is true if the cluster map has the receiver as a machine with shards. */
  readonly expectsShards?: boolean | undefined;
  /** It is true during an upgrade if the members of the previous release had the secret. */
  readonly hadSecret?: boolean | undefined;
}

export const machineSize = message<MachineSize>({
  memoryBytes: integer,
  processBytes: integer,
  heapBytes: integer,
  hasBudget: flag,
});

const announcement = message<Announcement>({
  host: text,
  port,
  replicaPort: orMissing(port),
  release: orMissing(text),
  logFeatures: orMissing(repeated(text)),
  heldFeatures: orMissing(repeated(text)),
  size: orMissing(machineSize),
  expectsShards: orMissing(flag),
  hadSecret: orMissing(flag),
});

export type PeerMessages = Pick<GrpcTransport, 'onPeerState' | 'onPeerMessage' | 'sendPeer'>;

interface AnnouncementsOptions {
  readonly own: Announced & Pick<Announcement, 'size'>;
  readonly holdsFeatures: boolean;
  /** Whether the machine of a peer runs with shards, as far as this node knows. */
  readonly hasShards: (peer: NodeId) => boolean;
  /** Called when a peer says that about this node. */
  readonly onShardsExpected: () => void;
  /** See `OlderPeers`. */
  readonly hadSecret: () => boolean;
  readonly logger: Logger;
}

/** This is more nodes than any cluster has. Without a secret, anybody can invent them. */
const othersMax = 1_000;

const announcementBytesMax = 16 * 1024;

/**
 * Information that nodes exchange whenever they connect: their addresses for clients, which may
 * differ from those for peers, their releases, and the log features they support (`LogFeatures`
 * in `@kiwi/coordinator`).
 */
export class Announcements {
  /** The port on which this node acts as a replica, or 0. Set it before the transport starts. */
  replicaPort = 0;
  readonly #others = new Map<string, Announcement>();
  /** Why this node exchanges no Raft messages with a peer. */
  readonly objections = new Map<NodeId, string>();

  constructor(transport: PeerMessages, options: AnnouncementsOptions) {
    const { own, holdsFeatures, hasShards, onShardsExpected, hadSecret, logger } = options;
    const heldFeatures = holdsFeatures ? newLogFeatures : [];
    const offered = logFeatures.filter((one) => !heldFeatures.includes(one));
    transport.onPeerState((peer, state) => {
      if (state !== 'connected') return;
      const sent: Announcement = {
        ...own,
        release: ownRelease,
        logFeatures: offered,
        heldFeatures,
        replicaPort: this.replicaPort,
        expectsShards: hasShards(peer),
        ...(hadSecret() && { hadSecret: true }),
      };
      transport.sendPeer(peer, ...peerMessage.announced.of(sent));
    });
    const announced = peerMessage.announced.to((from, received) => {
      if (!fits(announcement, received) || received.host === '' || received.port === 0) return;
      if (JSON.stringify(received).length > announcementBytesMax) return;
      if (received.expectsShards === true) onShardsExpected();
      if (!this.#others.has(from) && this.#others.size >= othersMax) return;
      this.#others.set(from, received);
      const reason = objectionToRelease(received);
      if (reason === null) return void this.objections.delete(from);
      if (!this.objections.has(from)) logger.error('peer_release_refused', { peer: from, reason });
      this.objections.set(from, reason);
    });
    transport.onPeerMessage(dispatcher(announced));
  }

  /** Drops removed members, which would otherwise use up the limit and keep new ones out. */
  follow(raft: Pick<RaftNode, 'on'>): void {
    let before: readonly NodeId[] = [];
    raft.on('membership', ({ membership: { removed = [] } }) => {
      // A new leader may undo the newest change, and the member would not announce itself again.
      for (const id of this.#others.keys()) {
        if (!before.includes(id) || !removed.includes(id)) continue;
        this.#others.delete(id);
        this.objections.delete(id);
      }
      before = removed;
    });
  }

  /** What a node has announced. Null if it has not connected since this node started. */
  of(id: string): Announcement | null {
    return this.#others.get(id) ?? null;
  }

  /** The port on which another node acts as a replica. It is 0 without one, and null if unknown. */
  replicaPortOf(id: string): number | null {
    const announced = this.of(id);
    return announced === null ? null : (announced.replicaPort ?? 0);
  }

  sizeOf(id: string): MachineSize | null {
    return this.#others.get(id)?.size ?? null;
  }
}
