import { NullReply } from '@kiwi/resp-protocol';
import type { EncodedFrame, RewindableReply } from '@kiwi/state-machine';
import type { CoordinatorClient } from './client.ts';
import { Operation } from './operation.ts';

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
export class LogRelease implements CoordinatorClient {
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

const nobody = new LogRelease(() => undefined);

/** Replaces an operation that has ended. */
export const noOperation = new Operation('local', nobody, null, [], 0, () => undefined);

/** An operation for a frame that belongs to a batch as a whole. */
export function operationOf(frame: EncodedFrame): Operation {
  return new Operation('write', nobody, null, [], 0, null, { steps: [frame], frames: [frame] });
}

/** Whether a client waits for the reply. */
export function isAwaited({ client }: Operation): boolean {
  return !(client instanceof LogRelease);
}

/** Whether it is a write whose client has been told that its outcome is unknown. */
export function isUnheard({ kind, client }: Operation): boolean {
  return kind === 'write' && client === nobody;
}

/**
 * Replaces an operation that was sent and whose client has already been answered. It makes its
 * changes, and its reply is dropped.
 */
export function unheard(original: Operation): Operation {
  const { kind, command, args, db, submission, epoch, stamp } = original;
  if (kind !== 'write') return noOperation;
  const operation = new Operation('write', nobody, command, args, db, null, submission);
  operation.epoch = epoch;
  operation.stamp = stamp;
  return operation;
}
