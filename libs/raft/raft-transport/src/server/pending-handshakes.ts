import type { Clock } from '@kiwi/raft-core';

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
