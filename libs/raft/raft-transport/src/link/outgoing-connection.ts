import type { StatusObject } from '@grpc/grpc-js';
import type { NodeId, RaftMessage } from '@kiwi/raft-core';
import { isControlMessage } from '@kiwi/raft-core';
import { DialingHandshake } from '../handshake/handshake.ts';
import type { GrpcChannel } from '../network/grpc-network.ts';
import type { TransportSettings } from '../transport-options.ts';
import { byeReason } from '../wire/frames.ts';
import type { ByeReason, PeerFrame, RaftFrame } from '../wire/frames.ts';
import { frameOfMessage, frameOverheadBytes, messageOfFrame } from '../wire/raft-frame-codec.ts';
import type { NodeServices } from '../wire/services.ts';
import { ControlPings } from './control-pings.ts';
import { isRefusal, openChannel, OutgoingStream } from './outgoing-stream.ts';
import type { OutgoingStreamEvents } from './outgoing-stream.ts';

/**
 * - `failed`: there was no answer.
 * - `refused`: another node answered, or the peer rejected this node.
 * - `closedByPeer`: the peer ended the control stream of a working connection without announcing
 *   that it will redial.
 * - `lost`: any other end of a working connection (silence, loss of the bulk connection alone, the
 *   peer redialing).
 */
export type ConnectionEnd = 'failed' | 'refused' | 'closedByPeer' | 'lost';

export interface OutgoingConnectionEvents {
  /** The handshakes on all three streams have succeeded. */
  ready(announcedAddress: string): void;
  /** A frame that the peer sent over this connection, because it does not dial this node. */
  raftMessage(message: RaftMessage): void;
  peerMessage(kind: number, payload: Uint8Array): void;
  contact(roundTripMs: number): void;
  /** Called once, unless `close` was called first. */
  ended(end: ConnectionEnd, details: string): void;
}

/**
 * After the end of a bulk stream: how long to wait for the control stream to end for the same
 * reason.
 */
const controlEndsWithinMs = 50;

/**
 * One attempt to reach a peer and, if it succeeds, the connection until it ends. It is never
 * reused.
 */
export class OutgoingConnection {
  readonly #events: OutgoingConnectionEvents;
  readonly #settings: TransportSettings;
  readonly #channels: readonly GrpcChannel[];
  readonly #controlHandshake: DialingHandshake;
  readonly #control: OutgoingStream<RaftFrame>;
  readonly #replicate: OutgoingStream<RaftFrame>;
  readonly #exchange: OutgoingStream<PeerFrame>;
  readonly #pings: ControlPings;
  readonly #cancelDialTimer: () => void;
  #awaitedHandshakes = 3;
  #liveStreams = 3;
  #byeReason: number | null = null;
  #cancelEndTimer: (() => void) | null = null;
  #isOver = false;
  #drained: (() => void) | null = null;

  constructor(
    peer: { readonly id: NodeId; readonly address: string; readonly dialTimeoutMs: number },
    settings: TransportSettings,
    services: NodeServices,
    events: OutgoingConnectionEvents,
  ) {
    const { limits, timing, clock } = settings;
    this.#events = events;
    this.#settings = settings;
    this.#pings = new ControlPings(clock, timing, {
      sendPing: (stamp) => this.#control.writer.offer({ ping: { stamp } }, frameOverheadBytes),
      contact: (roundTripMs) => events.contact(roundTripMs),
      silent: () => this.#end('lost', `no answer for ${timing.silenceMaxMs} ms`, 'redialing'),
    });
    this.#cancelDialTimer = clock.schedule(peer.dialTimeoutMs, () =>
      this.#end('failed', `no handshake within ${peer.dialTimeoutMs} ms`, null),
    );
    const controlChannel = openChannel(peer.address, settings, 'control');
    const bulkChannel = openChannel(peer.address, settings, 'bulk');
    this.#channels = [controlChannel, bulkChannel];
    const handshake = () => new DialingHandshake(peer.id, settings);
    this.#controlHandshake = handshake();
    this.#control = new OutgoingStream<RaftFrame>(
      controlChannel,
      services.control,
      this.#controlHandshake,
      limits.controlQueueBytesMax,
      this.#streamEvents((frame) => this.#controlFrame(frame), true),
    );
    this.#replicate = new OutgoingStream<RaftFrame>(
      bulkChannel,
      services.replicate,
      handshake(),
      limits.queueBytesMax,
      this.#streamEvents((frame) => this.#raftFrame(frame), false),
    );
    this.#exchange = new OutgoingStream<PeerFrame>(
      bulkChannel,
      services.exchange,
      handshake(),
      limits.queueBytesMax,
      this.#streamEvents((frame) => this.#peerFrame(frame), false),
    );
  }

  get isReady(): boolean {
    return this.#awaitedHandshakes === 0 && !this.#isOver;
  }

  get isUnproven(): boolean {
    return this.isReady && this.#controlHandshake.isExcused;
  }

  /** Size of the data queued for the peer on all streams. */
  get pendingBytes(): number {
    return (
      this.#control.writer.pendingBytes +
      this.#replicate.writer.pendingBytes +
      this.#exchange.writer.pendingBytes
    );
  }

  peerBusy(): void {
    this.#pings.peerBusy();
  }

  /** See `ControlPings.heard`. */
  peerHeard(): boolean {
    return this.isReady && this.#pings.heard();
  }

  sendRaft(message: RaftMessage, bytes: number): boolean {
    if (!this.isReady) return false;
    const stream = isControlMessage(message) ? this.#control : this.#replicate;
    return stream.writer.offer(frameOfMessage(message), bytes);
  }

  sendPeer(frame: PeerFrame, bytes: number): boolean {
    return this.isReady && this.#exchange.writer.offer(frame, bytes);
  }

  /**
   * Sends a farewell after the queued frames. Resolves when the streams have ended, after
   * `closeGraceMs` at the latest.
   */
  close(reason: keyof typeof byeReason): Promise<void> {
    this.#isOver = true;
    this.#dismiss(byeReason[reason]);
    if (this.#liveStreams === 0) return Promise.resolve();
    return new Promise((resolve) => {
      this.#drained = resolve;
    });
  }

  #streamEvents<F>(frame: (frame: F) => void, isControl: boolean): OutgoingStreamEvents<F> {
    return {
      ready: () => this.#streamReady(),
      refused: (objection) => this.#end('refused', objection, null),
      frame: (received) => {
        if (!this.#isOver) frame(received);
      },
      ended: (status) => this.#streamEnded(status, isControl),
    };
  }

  #streamReady(): void {
    this.#awaitedHandshakes--;
    if (!this.isReady) return;
    this.#cancelDialTimer();
    this.#events.ready(this.#controlHandshake.announcedAddress);
    this.#pings.start();
  }

  #controlFrame(frame: RaftFrame): void {
    if (frame.pong !== undefined) this.#pings.pong(frame.pong.stamp);
    else if (frame.bye !== undefined) this.#byeReason = frame.bye.reason;
    else this.#raftFrame(frame);
  }

  #raftFrame(frame: RaftFrame): void {
    const message = messageOfFrame(frame);
    if (message !== null) this.#events.raftMessage(message);
  }

  #peerFrame(frame: PeerFrame): void {
    if (frame.message !== undefined) {
      this.#events.peerMessage(frame.message.kind, frame.message.payload);
    }
  }

  #streamEnded(status: StatusObject, isControl: boolean): void {
    this.#liveStreams--;
    if (this.#liveStreams === 0) this.#allStreamsEnded();
    if (this.#isOver) return;
    if (!this.isReady) {
      this.#end(isRefusal(status) ? 'refused' : 'failed', status.details, null);
    } else if (isControl) {
      const willRedial = this.#byeReason !== null && this.#byeReason !== byeReason.stopping;
      this.#end(willRedial ? 'lost' : 'closedByPeer', status.details, null);
    } else {
      // A dying process closes both connections, and which end is noticed first is random. The
      // control stream decides.
      this.#cancelEndTimer ??= this.#settings.clock.schedule(controlEndsWithinMs, () =>
        this.#end('lost', `bulk connection: ${status.details}`, 'redialing'),
      );
    }
  }

  #allStreamsEnded(): void {
    this.#cancelEndTimer?.();
    this.#drained?.();
  }

  #end(end: ConnectionEnd, details: string, farewell: keyof typeof byeReason | null): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#dismiss(farewell === null ? null : byeReason[farewell]);
    this.#events.ended(end, details);
  }

  /**
   * With a farewell, the streams end in order and are only cut if that takes too long. Without one,
   * they are cut immediately.
   */
  #dismiss(farewell: ByeReason | null): void {
    this.#cancelDialTimer();
    this.#pings.stop();
    this.#cancelEndTimer?.();
    const streams = [this.#control, this.#replicate, this.#exchange];
    if (farewell !== null && this.#awaitedHandshakes === 0) {
      this.#control.writer.offer({ bye: { reason: farewell } }, frameOverheadBytes);
      for (const stream of streams) stream.writer.end();
      this.#cancelEndTimer = this.#settings.clock.schedule(
        this.#settings.timing.closeGraceMs,
        () => {
          for (const stream of streams) stream.cancel();
        },
      );
    } else {
      for (const stream of streams) stream.cancel();
    }
    for (const channel of this.#channels) channel.close();
  }
}
