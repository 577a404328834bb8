import { status as grpcStatus } from '@grpc/grpc-js';
import type { StatusObject } from '@grpc/grpc-js';
import type { DialingHandshake } from '../handshake/handshake.ts';
import type { GrpcChannel, GrpcStream } from '../network/grpc-network.ts';
import { grpcSlackBytes } from '../transport-options.ts';
import type { TransportSettings } from '../transport-options.ts';
import type { FrameBatch, HandshakeFrame } from '../wire/frames.ts';
import type { StreamMethod } from '../wire/services.ts';
import { CallWriter } from './call-writer.ts';
import { FrameWriter } from './frame-writer.ts';

export interface OutgoingStreamEvents<F> {
  /** The handshake has succeeded. */
  ready(): void;
  /** The other side is not the expected peer. The stream is cancelled. */
  refused(objection: string): void;
  frame(frame: F): void;
  /** Always called, once, as the last event. */
  ended(status: StatusObject): void;
}

const handshakeFrameBytes = 256;

/** A stream opened by this node. After the handshake, it carries frames in both directions. */
export class OutgoingStream<F extends HandshakeFrame> {
  readonly writer: FrameWriter<F>;
  readonly #call: GrpcStream<FrameBatch<F>>;
  readonly #callWriter: CallWriter<F>;
  readonly #events: OutgoingStreamEvents<F>;
  readonly #handshake: DialingHandshake;
  #isReady = false;

  constructor(
    channel: GrpcChannel,
    method: StreamMethod<F>,
    handshake: DialingHandshake,
    queueBytesMax: number,
    events: OutgoingStreamEvents<F>,
  ) {
    const { path, codec } = method;
    this.#events = events;
    this.#handshake = handshake;
    const encode = codec.encoderOfStream();
    this.#call = channel.openStream(path, encode, codec.decode);
    this.#callWriter = new CallWriter(this.#call, encode);
    this.writer = new FrameWriter<F>(this.#callWriter, queueBytesMax);
    this.#call.on('data', (batch: FrameBatch<F>) => this.#receive(batch));
    // The status contains all details, but an 'error' event without a listener would be thrown.
    this.#call.on('error', () => undefined);
    this.#call.on('status', (status: StatusObject) => {
      this.writer.close();
      events.ended(status);
    });
    this.writer.offer({ hello: handshake.hello } as F, handshakeFrameBytes);
  }

  /** Cancels the stream. `ended` follows. */
  cancel(): void {
    this.writer.close();
    this.#call.cancel();
  }

  #receive(batch: FrameBatch<F>): void {
    if (this.#handshake.hasLapsed) return this.cancel();
    for (const frame of batch.frames) {
      if (this.#isReady) this.#events.frame(frame);
      else if (!this.#shakeHands(frame)) return;
    }
  }

  /** Returns false when the other side is refused. */
  #shakeHands(frame: F): boolean {
    const step = this.#handshake.receive(frame);
    if ('objection' in step) {
      this.#events.refused(step.objection);
      this.cancel();
      return false;
    }
    if (step.answer !== null) this.writer.offer(step.answer as F, handshakeFrameBytes);
    if (step.isDone) {
      this.#isReady = true;
      this.#callWriter.established();
      this.#events.ready();
    }
    return true;
  }
}

/** Whether the other side answered but is not the expected peer, or rejected this node. */
export function isRefusal(status: StatusObject): boolean {
  return status.code === grpcStatus.FAILED_PRECONDITION;
}

const keepaliveMs = 10_000;

/**
 * Opens a channel for one attempt to reach a peer. `PeerLink` handles redialing, so the channel is
 * used only until its connection ends.
 */
export function openChannel(
  address: string,
  settings: TransportSettings,
  use: 'control' | 'bulk',
): GrpcChannel {
  const { grpc, limits, busySigns } = settings;
  const bytesMax = limits.messageBytesMax + grpcSlackBytes;
  return grpc.openChannel(address, settings.credentials(), {
    'grpc.max_send_message_length': bytesMax,
    'grpc.max_receive_message_length': bytesMax,
    'grpc-node.flow_control_window': limits.receiveWindowBytes,
    // `ControlPings` watch the control connection, so more pings would only wake the process.
    ...(use === 'bulk' && { 'grpc.keepalive_time_ms': keepaliveMs }),
    // A busy peer does not answer these pings either.
    'grpc.keepalive_timeout_ms': 5_000 + (busySigns?.busyTimeoutMs ?? 0),
  });
}
