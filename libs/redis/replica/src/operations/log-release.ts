import { NullReply } from '@kiwi/resp-protocol';
import type { RewindableReply } from '@kiwi/state-machine';
import type { ReplicaClient } from './client.ts';

/** A reply without a recipient. Only an error is reported. */
export class UnheardReply extends NullReply implements RewindableReply {
  readonly #onError: (line: string) => void;

  constructor(onError: (line: string) => void) {
    super();
    this.#onError = onError;
  }

  override error(line = ''): void {
    this.#onError(line);
  }

  mark(): number {
    return 0;
  }

  rewind(): void {
    // Nothing was written.
  }
}

/**
 * Submits operations for which no client waits, such as the end of a watch or of a wait. Their
 * connection may be closed, and must not get a reply for them. Such operations do not time out;
 * they stay queued until they get into the log.
 */
export class LogRelease implements ReplicaClient {
  readonly reply: UnheardReply;
  pending = 0;
  pendingInLog = 0;
  settling = false;

  /**
   * @param onFailed called with an error line when the operation did not get into the log, or when
   *   that is unknown
   */
  constructor(onFailed: (line: string) => void) {
    this.reply = new UnheardReply(onFailed);
  }

  settled(): void {
    // There is nothing to flush.
  }
}
