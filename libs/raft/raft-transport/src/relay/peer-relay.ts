import type { Logger } from '@kiwi/kernel';
import type { NodeId, RaftMessage } from '@kiwi/raft-core';
import type { BatchCodec } from '../wire/batch-codec.ts';
import type { PeerFrame, RaftFrame, RelayedFrame } from '../wire/frames.ts';
import {
  frameOfMessage,
  frameOverheadBytes,
  messageBytes,
  messageOfFrame,
} from '../wire/raft-frame-codec.ts';

export interface PeerRelayHost {
  readonly id: NodeId;
  readonly logger: Logger;
  readonly raftCodec: BatchCodec<RaftFrame>;
  /** The peers to which this node can send directly. */
  connected(): readonly NodeId[];
  /** Sends only over a direct connection. Returns false when the frame was dropped. */
  sendFrame(to: NodeId, frame: PeerFrame, bytes: number): boolean;
  raftMessage(from: NodeId, message: RaftMessage): void;
  peerMessage(from: NodeId, kind: number, payload: Uint8Array): void;
}

type Content = Omit<RelayedFrame, 'fromId' | 'toId'>;

/**
 * Sends to a peer through another one while there is no direct connection. Members announce which
 * peers they can reach. The node in the middle forwards a message only if it came from its sender,
 * and only to its receiver, so a message passes at most one other node.
 */
export class PeerRelay {
  readonly #host: PeerRelayHost;
  /** The peers that each peer can reach. Contains only peers that accept relayed messages. */
  readonly #reachedBy = new Map<NodeId, ReadonlySet<NodeId>>();
  /** The node that last forwarded messages to each peer. */
  readonly #routes = new Map<NodeId, NodeId>();

  constructor(host: PeerRelayHost) {
    this.#host = host;
  }

  /** Announces the current connections of this node after a change. */
  announce(): void {
    const { connected, sendFrame } = this.#host;
    const peers = connected();
    // Only a peer that has announced its own connections accepts relayed messages.
    const ids = peers.filter((id) => this.#reachedBy.has(id));
    for (const peer of peers) sendFrame(peer, { reachable: { ids } }, frameOverheadBytes);
  }

  /** Returns false when no other node reaches the peer, or when the queue to it is full. */
  sendRaft(to: NodeId, message: RaftMessage): boolean {
    const via = this.#routeTo(to);
    if (via === null) return false;
    const raftFrames = this.#host.raftCodec.encode({ frames: [frameOfMessage(message)] });
    return this.#send(via, to, { raftFrames }, messageBytes(message));
  }

  sendPeer(to: NodeId, kind: number, payload: Uint8Array): boolean {
    const via = this.#routeTo(to);
    return via !== null && this.#send(via, to, { message: { kind, payload } }, payload.length);
  }

  /** Handles a peer's frame that belongs to the relay. */
  received(peer: NodeId, { reachable, relayed }: PeerFrame): void {
    if (reachable !== undefined) this.#announced(peer, reachable.ids);
    if (relayed === undefined) return;
    if (relayed.toId === this.#host.id) this.#deliver(relayed);
    else if (relayed.fromId === peer) this.#passOn(relayed);
  }

  /** The peer is gone for good, or was never a member. */
  forget(peer: NodeId): void {
    this.#reachedBy.delete(peer);
    this.#routes.delete(peer);
  }

  #announced(peer: NodeId, ids: readonly NodeId[]): void {
    const isNew = !this.#reachedBy.has(peer);
    this.#reachedBy.set(peer, new Set(ids));
    if (isNew) this.announce();
  }

  #routeTo(to: NodeId): NodeId | null {
    const reaches = (peer: NodeId) => this.#reachedBy.get(peer)?.has(to) === true;
    const via = this.#host.connected().find(reaches) ?? null;
    if (via !== null && this.#routes.get(to) !== via) {
      this.#host.logger.info('peer_relayed', { peer: to, via });
      this.#routes.set(to, via);
    }
    return via;
  }

  #send(via: NodeId, toId: NodeId, content: Content, bytes: number): boolean {
    const relayed = { fromId: this.#host.id, toId, ...content };
    return this.#host.sendFrame(via, { relayed }, bytes + frameOverheadBytes);
  }

  #passOn(relayed: RelayedFrame): void {
    const bytes = (relayed.raftFrames ?? relayed.message?.payload)?.length ?? 0;
    this.#host.sendFrame(relayed.toId, { relayed }, bytes + frameOverheadBytes);
  }

  #deliver({ fromId, raftFrames, message }: RelayedFrame): void {
    if (message) this.#host.peerMessage(fromId, message.kind, message.payload);
    if (raftFrames === undefined || raftFrames.length === 0) return;
    for (const frame of this.#host.raftCodec.decode(Buffer.from(raftFrames)).frames) {
      const received = messageOfFrame(frame);
      if (received !== null) this.#host.raftMessage(fromId, received);
    }
  }
}
