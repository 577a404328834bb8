import type { Services } from './server-context.ts';

export interface PopClient {
  readonly context: Services<'clock'>;
  readonly traffic: { readonly bytesOut: number };
  afterPoll(done: () => void): void;
  settled(): void;
}

/** A reply may leave if the event loop has polled the connections within this time. */
const freshMs = 50;
/** Where every turn of the event loop is slow, more polls would only delay the reply. */
const pollsMax = 4;

/**
 * The reply to a blocking pop, until it leaves. A node that has stalled learns at once of an
 * element and of a client that has given up on it. So the reply waits for another poll, and its
 * elements go back if the connection turns out to be closed.
 */
export class PopReply {
  readonly #session: PopClient;
  readonly #settle: (isSent: boolean) => void;
  readonly #bytesOutBefore: number;
  #polledMs = -Infinity;
  #polls = 0;
  #isPolling = false;

  constructor(session: PopClient, settle: (isSent: boolean) => void) {
    this.#session = session;
    this.#settle = settle;
    this.#bytesOutBefore = session.traffic.bytesOut;
  }

  /** Call it at the end of a turn. If it returns false, the session settles again in the next. */
  leaves(): boolean {
    if (this.#isPolling) return false;
    const { clock } = this.#session.context;
    if (clock.now() - this.#polledMs < freshMs || this.#polls === pollsMax) {
      this.#settle(true);
      return true;
    }
    this.#polledMs = clock.now();
    this.#polls++;
    this.#isPolling = true;
    this.#session.afterPoll(() => {
      this.#isPolling = false;
      this.#session.settled();
    });
    return false;
  }

  /** The connection has closed. Any output since the reply was written may have included it. */
  closed(): void {
    this.#settle(this.#session.traffic.bytesOut !== this.#bytesOutBefore);
  }
}
