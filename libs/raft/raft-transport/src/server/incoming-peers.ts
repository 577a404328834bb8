import { isControlMessage } from '@kiwi/raft-core';
import type { NodeId, RaftMessage } from '@kiwi/raft-core';
import { AcceptingHandshake } from '../handshake/handshake.ts';
import type { CloneCheck } from '../handshake/handshake.ts';
import { grpcSlackBytes } from '../transport-options.ts';
import type { TransportSettings } from '../transport-options.ts';
import { byeReason } from '../wire/frames.ts';
import type { HandshakeFrame, HelloFrame, PeerFrame, RaftFrame } from '../wire/frames.ts';
import {
  frameOfMessage,
  frameOverheadBytes,
  messageBytes,
  messageOfFrame,
} from '../wire/raft-frame-codec.ts';
import { IncomingStream, PendingHandshakes } from './incoming-stream.ts';
import type {
  IncomingCall,
  IncomingStreamEvents,
  IncomingStreamLimits,
} from './incoming-stream.ts';

/** Minimum time between two lines about refusals, and between two equal ones. */
const everyMs = 1_000;
const sameEveryMs = 60_000;

export interface IncomingPeersEvents {
  /** A control stream of this peer was accepted, so its process is alive. */
  arrived(peer: NodeId, clusterId: string): void;
  /** The peer's control stream ended without an announcement that it will redial. */
  closedByPeer(peer: NodeId): void;
  /** A ping or a message of Raft has arrived on the peer's control stream. */
  heard(peer: NodeId, isPing: boolean): void;
  raftMessage(peer: NodeId, message: RaftMessage): void;
  /** Any frame of the application's stream except those of the handshake. */
  peerFrame(peer: NodeId, frame: PeerFrame): void;
  /** All streams of this peer have ended. */
  left(peer: NodeId): void;
}

/**
 * The streams that one peer has opened to this node. A newer stream replaces an older one of the
 * same kind.
 */
class IncomingPeer {
  /** The address that it has named as its own. */
  address = '';
  control: IncomingStream<RaftFrame> | null = null;
  replicate: IncomingStream<RaftFrame> | null = null;
  exchange: IncomingStream<PeerFrame> | null = null;

  get isGone(): boolean {
    return this.control === null && this.replicate === null && this.exchange === null;
  }
}

/** The server side of the streams between nodes. */
export class IncomingPeers {
  readonly #settings: TransportSettings;
  readonly #events: IncomingPeersEvents;
  readonly #isClone: CloneCheck | undefined;
  readonly #peers = new Map<NodeId, IncomingPeer>();
  readonly #pending: PendingHandshakes;
  #lastRefusal = { atMs: -Infinity, text: '' };
  #isStopped = false;

  constructor(settings: TransportSettings, events: IncomingPeersEvents, isClone?: CloneCheck) {
    this.#settings = settings;
    this.#events = events;
    this.#isClone = isClone;
    this.#pending = new PendingHandshakes(settings.clock, settings.timing.silenceMaxMs);
  }

  addressOf(id: NodeId): string | null {
    return this.#peers.get(id)?.address || null;
  }

  /** Answers over a stream that the peer opened, for a peer that this node does not dial. */
  sendRaft(to: NodeId, message: RaftMessage): boolean {
    const peer = this.#peers.get(to);
    const stream = isControlMessage(message) ? peer?.control : peer?.replicate;
    return stream?.writer.offer(frameOfMessage(message), messageBytes(message)) ?? false;
  }

  sendPeer(to: NodeId, kind: number, payload: Uint8Array): boolean {
    const bytes = payload.length + frameOverheadBytes;
    const stream = this.#peers.get(to)?.exchange;
    return stream?.writer.offer({ message: { kind, payload } }, bytes) ?? false;
  }

  /**
   * Notifies every peer that this node stops, and ends their streams. No events are reported
   * afterwards.
   */
  stop(): void {
    this.#isStopped = true;
    for (const { control, replicate, exchange } of this.#peers.values()) {
      control?.writer.offer({ bye: { reason: byeReason.stopping } }, frameOverheadBytes);
      for (const stream of [control, replicate, exchange]) stream?.end();
    }
  }

  acceptControl(call: IncomingCall<RaftFrame>): void {
    let goodbye: number | null = null;
    let id: NodeId = '';
    const stream = this.#newStream<RaftFrame>(call, true, {
      accepted: (hello) => {
        id = hello.fromId;
        const peer = this.#peerOf(id);
        peer.control?.end();
        peer.control = stream;
        peer.address = hello.address;
        this.#events.arrived(id, hello.clusterId);
      },
      frame: (frame) => {
        if (frame.bye === undefined) this.#events.heard(id, frame.ping !== undefined);
        if (frame.ping !== undefined) {
          stream.writer.offer({ pong: frame.ping }, frameOverheadBytes);
        } else if (frame.bye !== undefined) {
          goodbye = frame.bye.reason;
        } else {
          this.#raftFrame(id, frame);
        }
      },
      ended: () => {
        const peer = this.#peers.get(id);
        if (this.#isStopped || peer?.control !== stream) return;
        peer.control = null;
        if (goodbye === null || goodbye === byeReason.stopping) this.#events.closedByPeer(id);
        this.#forgetIfGone(id);
      },
    });
  }

  acceptReplicate(call: IncomingCall<RaftFrame>): void {
    let id: NodeId = '';
    const stream = this.#newStream<RaftFrame>(call, false, {
      accepted: (hello) => {
        id = hello.fromId;
        const peer = this.#peerOf(id);
        peer.replicate?.end();
        peer.replicate = stream;
      },
      frame: (frame) => this.#raftFrame(id, frame),
      ended: () => {
        const peer = this.#peers.get(id);
        if (peer?.replicate === stream) peer.replicate = null;
        this.#forgetIfGone(id);
      },
    });
  }

  acceptExchange(call: IncomingCall<PeerFrame>): void {
    let id: NodeId = '';
    const stream = this.#newStream<PeerFrame>(call, false, {
      accepted: (hello) => {
        id = hello.fromId;
        const peer = this.#peerOf(id);
        peer.exchange?.end();
        peer.exchange = stream;
      },
      frame: (frame) => {
        if (!this.#isStopped) this.#events.peerFrame(id, frame);
      },
      ended: () => {
        const peer = this.#peers.get(id);
        if (peer?.exchange === stream) peer.exchange = null;
        this.#forgetIfGone(id);
      },
    });
  }

  #newStream<F extends HandshakeFrame>(
    call: IncomingCall<F>,
    isControl: boolean,
    events: Omit<IncomingStreamEvents<F>, 'refused'>,
  ): IncomingStream<F> {
    const handshake = new AcceptingHandshake(this.#settings, this.#isClone);
    const stream = new IncomingStream<F>(call, this.#limits(isControl), handshake, this.#pending, {
      ...events,
      refused: (hello, objection) => this.#refused(hello, objection),
    });
    if (this.#isStopped) stream.refuse(`node ${this.#settings.id} is stopping`);
    return stream;
  }

  #peerOf(id: NodeId): IncomingPeer {
    let peer = this.#peers.get(id);
    if (peer === undefined) this.#peers.set(id, (peer = new IncomingPeer()));
    return peer;
  }

  /** Anybody can invent ids, so none is kept without a stream. */
  #forgetIfGone(id: NodeId): void {
    if (this.#isStopped || this.#peers.get(id)?.isGone !== true) return;
    this.#peers.delete(id);
    this.#events.left(id);
  }

  #raftFrame(from: NodeId, frame: RaftFrame): void {
    if (this.#isStopped) return;
    const message = messageOfFrame(frame);
    if (message !== null) this.#events.raftMessage(from, message);
    else this.#settings.logger.warn('frame_unknown', { from, body: frame.body });
  }

  #limits(isControl: boolean): IncomingStreamLimits {
    const { controlQueueBytesMax, queueBytesMax, receiveWindowBytes, messageBytesMax } =
      this.#settings.limits;
    return {
      queueBytesMax: isControl ? controlQueueBytesMax : queueBytesMax,
      receiveWindowBytes,
      grpcBytesMax: messageBytesMax + grpcSlackBytes,
    };
  }

  /** Logs a refused stream. Anybody can cause them, so they must not fill the disk. */
  #refused(hello: HelloFrame | null, objection: string): void {
    const { clock, logger } = this.#settings;
    const { fromId = '', address = '' } = hello ?? {};
    const last = this.#lastRefusal;
    const text = `${fromId} ${address} ${objection}`;
    if (clock.now() - last.atMs < (text === last.text ? sameEveryMs : everyMs)) return;
    this.#lastRefusal = { atMs: clock.now(), text };
    logger.warn('stream_refused', { fromId, address, objection });
  }
}
