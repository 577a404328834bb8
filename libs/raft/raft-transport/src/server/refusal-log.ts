import type { Logger } from '@kiwi/kernel';
import type { Clock } from '@kiwi/raft-core';
import type { HelloFrame } from '../wire/frames.ts';

/** Minimum time between two lines, and between two equal ones. */
const everyMs = 1_000;
const sameEveryMs = 60_000;

/** Logs refused streams. Anybody can cause them, so they must not fill the disk. */
export class RefusalLog {
  readonly #logger: Logger;
  readonly #clock: Clock;
  #lastMs = Number.NEGATIVE_INFINITY;
  #lastText = '';

  constructor(logger: Logger, clock: Clock) {
    this.#logger = logger;
    this.#clock = clock;
  }

  refused(hello: HelloFrame | null, objection: string): void {
    const nowMs = this.#clock.now();
    const { fromId = '', address = '' } = hello ?? {};
    const text = `${fromId} ${address} ${objection}`;
    if (nowMs - this.#lastMs < (text === this.#lastText ? sameEveryMs : everyMs)) return;
    [this.#lastMs, this.#lastText] = [nowMs, text];
    this.#logger.warn('stream_refused', { fromId, address, objection });
  }
}
