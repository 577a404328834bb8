/** The maximum number of operations in flight per connection. Further input waits. */
const pendingMax = 16_384;
const pendingMin = 64;
/** Target for the memory of their replies, estimated from the size of recent replies. */
export const pendingReplyBytesMax = 16 * 1024 * 1024;
/**
 * Target for the size of their requests. It keeps the log busy, and other clients wait behind no
 * more than this during a mass insertion.
 */
const pendingRequestBytesMax = 8 * 1024 * 1024;
/** A longer request is uploaded in parts, which limits it anyway. */
const requestBytesMax = 1024 * 1024;

/**
 * Limits the operations in flight of one connection. The limit decreases with the size of its
 * recent requests and replies.
 */
export class PendingLimit {
  /** The number of commands of the connection so far. */
  private dispatchedCount = 0;
  private answered = 0;
  /**
   * Recent average size of a reply. It starts high, so that a new connection gets few operations.
   */
  private replyBytesAverage = 64 * 1024;
  private requestBytesAverage = 0;

  /** Whether the limit is reached with this many operations in flight. */
  isReached(pending: number): boolean {
    if (pending * this.requestBytesAverage >= pendingRequestBytesMax) return true;
    const limit = pendingReplyBytesMax / this.replyBytesAverage;
    return pending >= Math.max(pendingMin, Math.min(pendingMax, limit));
  }

  /** Counts a command whose request has this size. */
  dispatched(bytes: number): void {
    this.dispatchedCount++;
    this.requestBytesAverage += (Math.min(bytes, requestBytesMax) - this.requestBytesAverage) / 8;
  }

  /**
   * Updates the average after sending replies of this size. `pending` operations are still in
   * flight.
   */
  learn(bytes: number, pending: number): void {
    const answered = this.dispatchedCount - pending;
    const replies = Math.max(1, answered - this.answered);
    this.answered = answered;
    this.replyBytesAverage = (this.replyBytesAverage + bytes / replies) / 2;
  }
}
