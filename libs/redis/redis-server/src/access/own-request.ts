import type { ReplicaClient } from '@kiwi/replica';
import { NullReply } from '@kiwi/resp-protocol';

/** Notes whether a request succeeded. */
class Outcome extends NullReply {
  failure: string | null = null;

  override error(line = ''): void {
    this.failure = line;
  }
  mark(): number {
    return 0;
  }
  rewind(): void {
    this.failure = null;
  }
}

/** The client of one request that the node makes itself. */
export class OwnRequest implements ReplicaClient {
  readonly reply = new Outcome();
  pending = 0;
  pendingInLog = 0;
  settling = false;
  readonly #done: (failure: string | null) => void;

  /** @param done gets null, or an error line */
  constructor(done: (failure: string | null) => void) {
    this.#done = done;
  }

  settled(): void {
    if (this.pending === 0) this.#done(this.reply.failure);
  }
}
