import type { Connection } from '../connection/connection.ts';
import type { OutputLimit } from '../parameters/formats.ts';
import { OutputQueue } from './output-queue.ts';
import { pendingReplyBytesMax } from './pending-limit.ts';
import type { PendingLimit } from './pending-limit.ts';
import type { Session } from './session.ts';

/** Commands of a client are held back while it has more unread output than this. */
const unsentBytesMax = 4 * 1024 * 1024;

/**
 * The output to one client: replies, and messages between them. Limits how much of it may stay
 * unread.
 */
export class SessionOutput {
  /** Whether no more commands may run until the client has read more. */
  isDraining = false;
  /** While it is not null, it takes the messages that must wait for a reply that comes later. */
  heldMessages: string[] | null = null;
  private readonly session: Session;
  private readonly pendingLimit: PendingLimit;
  private readonly queue: OutputQueue;
  private readonly drained: () => void;
  private readonly limitWatch = new OutputLimitWatch();
  /** Messages that wait until the current reply is complete. */
  private pushes: string[] = [];

  /** @param drained is called when output that was held back has gone to the connection */
  constructor(
    session: Session,
    connection: Connection,
    pendingLimit: PendingLimit,
    drained: () => void,
  ) {
    this.session = session;
    this.drained = drained;
    this.pendingLimit = pendingLimit;
    this.queue = new OutputQueue(connection);
  }

  /** Bytes that the client has not received. */
  get bytes(): number {
    return this.session.reply.length + this.queue.bytes;
  }

  /** Whether the connection has accepted everything that was flushed. */
  get isEmpty(): boolean {
    return this.queue.isEmpty;
  }

  /** Whether the client has read enough, so that more of its commands may run. */
  get hasRoom(): boolean {
    return this.queue.bytes <= unsentBytesMax;
  }

  /** Whether there is too much unread output, so that reads should be deferred. */
  get isCongested(): boolean {
    const { reply } = this.session;
    return reply.length > pendingReplyBytesMax || this.queue.bytes > pendingReplyBytesMax;
  }

  /** Sends a message that is not a reply, after the completed replies. */
  push(encoded: string): void {
    if (this.session.closed) return;
    if (this.heldMessages !== null) return void this.heldMessages.push(encoded);
    this.pushes.push(encoded);
    if (this.pushes.length === 1) this.session.context.clock.atEndOfTurn(() => this.flush());
  }

  /**
   * Sends waiting messages. Call it before the client's next commands run, because their replies
   * must come later.
   */
  flushMessages(): void {
    if (this.pushes.length > 0) this.flush();
  }

  /** Sends completed replies and messages. */
  flush(): void {
    const session = this.session;
    const { reply } = session;
    if (session.closed) return;
    if (reply.isDropped) reply.discard();
    if (session.turnBacks?.hasAny === true) session.destination.divert?.();
    if (this.pushes.length > 0) for (const push of this.pushes.splice(0)) reply.raw(push);
    if (reply.length === 0) return;
    this.count(reply.length);
    this.pendingLimit.learn(reply.length, session.pending);
    const rest = reply.take(this.queue);
    if (rest === '') return;
    this.queue.write(rest);
    const unsent = this.queue.bytes;
    if (unsent === 0) return;
    this.checkLimit();
    if (unsent > unsentBytesMax) this.isDraining = true;
  }

  private count(bytes: number): void {
    const { traffic, totals } = this.session;
    traffic.bytesOut += bytes;
    totals.bytesOut += bytes;
  }

  /** Sends bytes after everything that is complete. They must not change afterwards. */
  sendBytes(bytes: Buffer): void {
    this.flush();
    this.count(bytes.length);
    this.queue.writeBytes(bytes);
    if (this.queue.bytes > 0) this.checkLimit();
  }

  /** Sends a notice before the replies that are not flushed yet, even in the middle of one. */
  sendAhead(notice: string): void {
    if (!this.session.closed) this.queue.write(notice);
  }

  /** Keeps everything that is not flushed yet from the client, until `release`. */
  hold(): void {
    this.queue.hold();
  }

  /** Ends the oldest `hold`. */
  release(): void {
    if (this.session.closed) return;
    this.queue.release();
    this.drained();
  }

  /** Closes the connection if its unread output exceeds the limit. */
  checkLimit(): void {
    const session = this.session;
    const { settings, clock, logger } = session.context;
    const { normal, slave, pubsub } = settings.outputLimits;
    const downstream = session.isReplica ? session.downstream : null;
    const isListening = session.subscriptions.isActive || session.isMonitor;
    const limit = downstream !== null ? slave : isListening ? pubsub : normal;
    const bytes = downstream?.unsentBytes ?? this.queue.bytes;
    if (!this.limitWatch.isExceeded(limit, bytes, clock.wallClock())) return;
    logger.warn('output_buffer_limit', { client: session.address, bytes });
    session.destroy();
  }

  /** The connection's buffer is empty, so pass on what it accepts now. */
  pump(): void {
    this.queue.pump();
  }

  /** The client has disconnected. */
  discard(): void {
    this.session.reply.discard();
    this.queue.discard();
  }
}

/** Tracks since when a connection has exceeded its soft limit. */
class OutputLimitWatch {
  private sinceMs: number | null = null;

  /** Whether a connection with this many unread bytes must be closed. */
  isExceeded(limit: OutputLimit, bytes: number, nowMs: number): boolean {
    if (limit.hardBytes > 0 && bytes > limit.hardBytes) return true;
    if (limit.softBytes === 0 || bytes <= limit.softBytes) {
      this.sinceMs = null;
      return false;
    }
    this.sinceMs ??= nowMs;
    return nowMs - this.sinceMs > limit.softS * 1000;
  }
}
