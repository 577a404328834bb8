import type { EventEmitter } from 'node:events';
import { status as grpcStatus } from '@grpc/grpc-js';
import type { Clock } from '@kiwi/raft-core';
import type { AcceptingHandshake } from '../handshake/handshake.ts';
import { FrameWriter } from '../link/frame-writer.ts';
import type { BatchStream } from '../link/frame-writer.ts';
import type { FrameBatch, HandshakeFrame, HelloFrame } from '../wire/frames.ts';
import { readCall } from './call-reader.ts';
import { widenReceiveWindow } from './receive-window.ts';

/** A call of gRPC's server. */
export type IncomingCall<F> = EventEmitter & BatchStream<F>;

export interface IncomingStreamEvents<F> {
  /** The handshake with the node that sent this greeting has succeeded. */
  accepted(hello: HelloFrame): void;
  /** The stream was rejected. */
  refused(hello: HelloFrame | null, objection: string): void;
  frame(frame: F): void;
  /** If the stream was accepted, called once as the last event. */
  ended(): void;
}

export interface IncomingStreamLimits {
  readonly queueBytesMax: number;
  readonly receiveWindowBytes: number;
  /** Maximum size of a gRPC message after the handshake. */
  readonly grpcBytesMax: number;
}

/** A greeting with the longest names and a proof for each secret fit into this. */
const handshakeBytesMax = 4096;
const handshakeFrameBytes = 256;

/** A stream opened by another node. After the handshake, it carries frames in both directions. */
export class IncomingStream<F extends HandshakeFrame> {
  readonly writer: FrameWriter<F>;
  readonly #call: IncomingCall<F>;
  readonly #grpcBytesMax: number;
  readonly #handshake: AcceptingHandshake;
  readonly #pending: PendingHandshakes;
  readonly #events: IncomingStreamEvents<F>;
  readonly #limitMessages: (bytesMax: number) => void;
  #hello: HelloFrame | null = null;
  #state: 'new' | 'accepted' | 'ended' = 'new';

  constructor(
    call: IncomingCall<F>,
    limits: IncomingStreamLimits,
    handshake: AcceptingHandshake,
    pending: PendingHandshakes,
    events: IncomingStreamEvents<F>,
  ) {
    this.#call = call;
    this.#grpcBytesMax = limits.grpcBytesMax;
    this.#handshake = handshake;
    this.#pending = pending;
    this.#events = events;
    this.writer = new FrameWriter<F>(call, limits.queueBytesMax);
    this.#limitMessages = readCall(call, (batch: FrameBatch<F>) => this.#receive(batch));
    this.#limitMessages(handshakeBytesMax);
    widenReceiveWindow(call, limits.receiveWindowBytes);
    pending.add(this);
    // The other side has ended its direction, so end this one too.
    call.on('end', () => this.writer.end());
    call.on('cancelled', () => this.#end());
    call.on('close', () => this.#end());
  }

  /** Ends the stream after the queued frames. */
  end(): void {
    this.writer.end();
  }

  /** Ends the stream with an error status. */
  refuse(objection: string): void {
    this.#events.refused(this.#hello, objection);
    this.#end();
    this.#call.emit('error', { code: grpcStatus.FAILED_PRECONDITION, details: objection });
  }

  #receive(batch: FrameBatch<F>): void {
    const objection = this.#state === 'accepted' ? this.#handshake.lateObjection : null;
    if (objection !== null) return this.refuse(objection);
    for (const frame of batch.frames) {
      if (this.#state === 'ended') return;
      if (this.#state === 'accepted') this.#events.frame(frame);
      else this.#shakeHands(frame);
    }
  }

  #shakeHands(frame: F): void {
    this.#hello ??= frame.hello ?? null;
    const step = this.#handshake.receive(frame);
    if ('objection' in step) {
      this.refuse(step.objection);
      return;
    }
    if (step.isDone) this.#accept();
    if (step.answer !== null) this.writer.offer(step.answer as F, handshakeFrameBytes);
  }

  #accept(): void {
    this.#pending.remove(this);
    this.#limitMessages(this.#grpcBytesMax);
    this.#state = 'accepted';
    this.#events.accepted(this.#hello as HelloFrame);
  }

  #end(): void {
    this.#pending.remove(this);
    const wasAccepted = this.#state === 'accepted';
    this.#state = 'ended';
    this.writer.close();
    if (wasAccepted) this.#events.ended();
  }
}

/** This is many times more than the members of a cluster open at once. */
const pendingMax = 256;

interface PendingStream {
  refuse(objection: string): void;
}

/**
 * The streams whose handshake is not finished. Anybody can open one, so their number and their time
 * are limited. When there are too many, the oldest has to go, because members need only a moment.
 */
export class PendingHandshakes {
  readonly #clock: Clock;
  readonly #handshakeMaxMs: number;
  readonly #cancelTimers = new Map<PendingStream, () => void>();

  constructor(clock: Clock, handshakeMaxMs: number) {
    this.#clock = clock;
    this.#handshakeMaxMs = handshakeMaxMs;
  }

  add(stream: PendingStream): void {
    const [oldest] = this.#cancelTimers.keys();
    if (this.#cancelTimers.size >= pendingMax) oldest?.refuse('too many unfinished handshakes');
    const cancel = this.#clock.schedule(this.#handshakeMaxMs, () =>
      stream.refuse(`no handshake within ${this.#handshakeMaxMs} ms`),
    );
    this.#cancelTimers.set(stream, cancel);
  }

  /** The handshake has finished, or the stream has ended. */
  remove(stream: PendingStream): void {
    this.#cancelTimers.get(stream)?.();
    this.#cancelTimers.delete(stream);
  }
}
