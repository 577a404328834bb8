import type { CoordinatorClient } from '@kiwi/coordinator';
import type { Connection } from '../connection/connection.ts';
import type { OutputLimit } from '../parameters/formats.ts';
import type { DownstreamReplica } from '../replication/downstream-replica.ts';
import type { ClientEviction } from './client-eviction.ts';
import { OutputQueue } from './output-queue.ts';
import type { PendingLimit } from './pending-limit.ts';
import type { Pipeline } from './pipeline.ts';
import type { Services } from './server-context.ts';
import type { SessionReply } from './session-reply.ts';

interface OutputClient extends Pick<CoordinatorClient, 'pending' | 'turnBacks'> {
  readonly context: Services<'settings' | 'clock' | 'logger' | 'clientEviction'>;
  readonly address: string;
  readonly closed: boolean;
  readonly access: { readonly isAuthenticated: boolean };
  readonly reply: SessionReply;
  readonly pipeline: Pick<Pipeline, 'checkFirst'>;
  readonly traffic: { bytesOut: number };
  readonly totals: { bytesOut: number };
  readonly destination: { divert?(): void };
  readonly subscriptions: { readonly isActive: boolean };
  readonly isMonitor: boolean;
  readonly isReplica: boolean;
  readonly downstream: Pick<DownstreamReplica, 'unsentBytes'> | null;
  destroy(): void;
}

/** Commands of a client are held back while it has more unread output than this. */
const unsentBytesMax = 4 * 1024 * 1024;
/** Anybody can connect, so a client that has not logged in may leave only little unread. */
const limitBeforeLogin: OutputLimit = { hardBytes: 16 * 1024, softBytes: 0, softS: 0 };
/** Shorter messages of one turn are joined before they are shared. */
const sharedLengthMin = 1024;

/**
 * The output to one client: replies, and messages between them. Limits how much of it may stay
 * unread.
 */
export class SessionOutput {
  /** Whether no more commands may run until the client has read more. */
  isDraining = false;
  /** The parts of a transaction's reply that are still missing; see `replyLate`. */
  placeholders: Map<string, Promise<() => void>> | null = null;
  /** For how many whole seconds the client has had a backlog and has read nothing. */
  stalledSeconds = 0;
  /** What it had received at the last `tick`. It is -1 if it had no backlog. */
  private receivedBytes = -1;
  private readonly session: OutputClient;
  private readonly eviction: ClientEviction;
  private readonly pendingLimit: PendingLimit;
  private readonly queue: OutputQueue;
  private readonly drained: () => void;
  private readonly limitWatch = new OutputLimitWatch();
  /** Messages that wait until the current reply is complete. */
  private pushes: string[] = [];
  /** While it is not null, it takes the messages that must wait for a reply that comes later. */
  private held: { readonly messages: string[]; bytes: number } | null = null;

  /** @param drained is called when output that was held back has gone to the connection */
  constructor(
    session: OutputClient,
    connection: Connection,
    pendingLimit: PendingLimit,
    drained: () => void,
  ) {
    this.session = session;
    this.drained = drained;
    this.pendingLimit = pendingLimit;
    this.eviction = session.context.clientEviction;
    this.queue = new OutputQueue(connection, this.eviction);
  }

  /** Bytes that the client has not received. */
  get bytes(): number {
    return this.session.reply.length + this.queue.bytes;
  }

  /** The part of that which no other client holds. */
  get ownBytes(): number {
    return this.session.reply.length + this.queue.ownBytes;
  }

  /** The part that the client could have read already. */
  get backlogBytes(): number {
    return this.queue.bytes;
  }

  get waitingMessages(): number {
    return this.queue.messageCount;
  }

  /** With more unread output, no further commands of the client run. */
  get bytesMax(): number {
    return Math.min(unsentBytesMax, this.eviction.allowanceBytes);
  }

  /** Whether the connection has accepted everything that was flushed. */
  get isEmpty(): boolean {
    return this.queue.isEmpty;
  }

  /** Whether the client has read enough, so that more of its commands may run. */
  get hasRoom(): boolean {
    return this.queue.bytes <= this.bytesMax;
  }

  /** Whether there is too much unread output, so that reads should be deferred. */
  get isCongested(): boolean {
    return this.bytes > this.eviction.allowanceBytes && this.placeholders === null;
  }

  /** Sends a message that is not a reply, after the completed replies. */
  push(encoded: string): void {
    if (this.session.closed) return;
    if (this.held !== null) {
      this.held.messages.push(encoded);
      this.held.bytes += encoded.length;
      return this.checkLimit();
    }
    this.pushes.push(encoded);
    if (this.pushes.length === 1) this.session.context.clock.atEndOfTurn(() => this.flush());
  }

  /**
   * Keeps messages back until the work is done. They count as unread output, and leave after the
   * replies of the turn in which it ends.
   */
  async holdMessagesDuring(work: Promise<void>): Promise<void> {
    const { messages } = (this.held = { messages: [] as string[], bytes: 0 });
    await work;
    this.held = null;
    for (const message of messages) this.push(message);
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
    if (session.closed || this.placeholders !== null) return;
    if (reply.isDropped || reply.isAbandoned) reply.discard();
    if (session.turnBacks?.hasAny === true) session.destination.divert?.();
    session.pipeline.checkFirst(reply);
    if (this.pushes.length > 0) this.sendMessages(this.pushes.splice(0));
    else if (reply.length > 0) this.sendReply();
  }

  private sendReply(): void {
    const { reply, pending } = this.session;
    const { length } = reply;
    this.count(length);
    this.pendingLimit.learn(length, pending);
    const rest = reply.take(this.queue);
    if (rest === '') return;
    this.queue.write(rest);
    this.queued(length);
  }

  /** Copies the messages that the connection accepts now, and shares the others. */
  private sendMessages(messages: readonly string[]): void {
    const { reply } = this.session;
    let { freeWindowBytes } = this.queue;
    const joined = this.eviction.messages.join(messages);
    if (joined !== null && reply.length + joined.length <= freeWindowBytes) {
      reply.raw(joined);
      return this.sendReply();
    }
    for (let i = 0; i < messages.length; i++) {
      const message = messages[i] as string;
      if (reply.length + message.length > freeWindowBytes) {
        if (reply.length > 0) this.sendReply();
        if (this.session.closed) return;
        ({ freeWindowBytes } = this.queue);
        if (message.length > freeWindowBytes) return this.share(messages.slice(i));
      }
      reply.raw(message);
    }
    this.sendReply();
  }

  private share(messages: readonly string[]): void {
    const { queue, eviction } = this;
    const bytesBefore = queue.ownBytes + eviction.messages.bytes;
    let joined = '';
    for (const [i, message] of messages.entries()) {
      joined += message;
      if (joined.length + (messages[i + 1]?.length ?? Infinity) < sharedLengthMin) continue;
      this.count(joined.length);
      queue.share(joined);
      joined = '';
    }
    queue.pump();
    this.queued(Math.max(0, queue.ownBytes + eviction.messages.bytes - bytesBefore));
  }

  /** Output has gone to the queue, where it takes up to this much memory. */
  private queued(bytes: number): void {
    if (this.queue.bytes === 0) return;
    this.checkLimit();
    this.eviction.grew(bytes);
    if (!this.hasRoom) this.isDraining = true;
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

  /** Call it once a second. Unlike a clock, that does not blame clients for a pause of the node. */
  tick(): void {
    const { bytes } = this.queue;
    const receivedBytes = bytes === 0 ? -1 : this.session.traffic.bytesOut - bytes;
    const isStalled = bytes > 0 && receivedBytes === this.receivedBytes;
    this.stalledSeconds = isStalled ? this.stalledSeconds + 1 : 0;
    this.receivedBytes = receivedBytes;
    this.checkLimit();
  }

  /** Closes the connection if its unread output exceeds the limit. */
  private checkLimit(): void {
    const session = this.session;
    const { settings, clock, logger } = session.context;
    const { normal, slave, pubsub } = settings.outputLimits;
    const downstream = session.isReplica ? session.downstream : null;
    const isListening = session.subscriptions.isActive || session.isMonitor;
    const ofClass = downstream !== null ? slave : isListening ? pubsub : normal;
    const limit = session.access.isAuthenticated ? ofClass : limitBeforeLogin;
    const bytes = downstream?.unsentBytes ?? this.queue.bytes + (this.held?.bytes ?? 0);
    if (!this.limitWatch.isExceeded(limit, bytes, clock.wallClock())) return;
    logger.warn('output_buffer_limit', { client: session.address, bytes });
    session.destroy();
    this.queue.discard();
  }

  /** The connection's buffer is empty, so pass on what it accepts now. */
  pump(): void {
    this.stalledSeconds = 0;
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
