import { CountedReply } from '../statistics/script-calls.ts';
import type { Caller } from '../statistics/script-calls.ts';
import type { Services } from './server-context.ts';

interface RepliedClient extends Caller {
  readonly context: Services<'statistics'>;
  readonly closing: { readonly isClosed: boolean; readonly isBroken: boolean };
  readonly isBlocked: boolean;
  readonly unanswered: number;
  readonly publisher: { outcomeUnknown(): void };
  readonly pipeline: { errorLine(line: string): string };
  readonly wait: { dropsError(line: string): boolean };
}

/**
 * What happens to a connection's replies (CLIENT REPLY).
 * - `on`: they are sent.
 * - `off`: they are dropped.
 * - `skipNext`: the reply to the next command will be dropped.
 * - `skipping`: the reply to the current command is dropped, and no later command is read before
 *   that.
 */
export type ReplyMode = 'on' | 'off' | 'skipNext' | 'skipping';

/** The replies to a connection that are not flushed yet. */
export class SessionReply extends CountedReply {
  /** Change it through `Session.setReplyMode`, so that earlier replies keep their mode. */
  mode: ReplyMode = 'on';
  /** It is set when this node gives up a write of the client. Its destination clears it. */
  hasUnknownOutcome = false;
  readonly #session: RepliedClient;

  constructor(session: RepliedClient) {
    super(session, session.context.statistics);
    this.#session = session;
  }

  /** Whether CLIENT REPLY drops the present reply. */
  get isDropped(): boolean {
    return this.mode === 'off' || this.mode === 'skipping';
  }

  get isAbandoned(): boolean {
    const { isClosed, isBroken } = this.#session.closing;
    return isClosed || isBroken;
  }

  override error(line: string): void {
    if (line.startsWith('INDETERMINATE')) {
      this.hasUnknownOutcome = true;
      this.#session.publisher.outcomeUnknown();
    }
    const { isBlocked, unanswered, wait, pipeline } = this.#session;
    // A blocking command is the last one that its client has in flight.
    if (isBlocked && unanswered === 1 && wait.dropsError(line)) return;
    super.error(pipeline.errorLine(line));
  }

  /** Appends one reply that a shard has encoded, and whose error it has counted. */
  relay(encoded: string): void {
    if (encoded[0] !== '-') this.raw(encoded);
    else this.raw(`-${this.#session.pipeline.errorLine(encoded.slice(1))}`);
  }
}
