import type { RequestParser } from '@kiwi/resp-protocol';
import type { Connection } from '../connection/connection.ts';
import { keptCopy } from '../connection/shared-reads.ts';
import type { HeldBy, InputGate } from './input-gate.ts';
import type { PendingLimit } from './pending-limit.ts';
import type { Pipeline } from './pipeline.ts';
import { ReadAhead } from './read-ahead.ts';
import type { Services } from './server-context.ts';
import type { SessionOutput } from './session-output.ts';
import type { SessionReply } from './session-reply.ts';
import { freeBytes, UnfinishedInput } from './unfinished-input.ts';

interface Dispatcher {
  dispatch(args: string[]): boolean;
}

interface InputClient {
  readonly context: Services<
    'settings' | 'clock' | 'logger' | 'statistics' | 'memory' | 'clientEviction' | 'coordinator'
  >;
  readonly address: string;
  readonly closed: boolean;
  readonly pending: number;
  readonly unanswered: number;
  readonly isEnding: boolean;
  readonly isBlocked: boolean;
  readonly waitsForClient: boolean;
  readonly closing: { readonly isBroken: boolean; clientLeft(): void };
  readonly parser: RequestParser;
  readonly gate: InputGate;
  readonly reply: SessionReply;
  readonly pipeline: Pick<Pipeline, 'begin' | 'commands'>;
  readonly output: Pick<SessionOutput, 'flush' | 'flushMessages' | 'stalledSeconds'>;
  readonly transactions: { readonly isOpen: boolean };
  readonly traffic: Record<'bytesIn' | 'commands' | 'lastInputMs', number> & {
    readonly lastCommand: string;
  };
  readonly totals: { bytesIn: number };
  setReplyMode(mode: SessionReply['mode']): void;
  endSkipping(): void;
  answer(write: () => void): void;
  refuseUnfinished(line: string): void;
  end(): void;
  destroy(): void;
}

/**
 * Input accepted after a command that waits. With more, the connection is not read, and a
 * disconnect is noticed late.
 */
const blockedInputBytesMax = 1024 * 1024;

/** The next command waits for the replies to earlier ones, which an outage delays. */
const behindReplies = new Set<HeldBy | null>(['order', 'shards', 'pendingLimit', 'skippedReply']);

/**
 * The input of one client. Commands run as they arrive, or stay unread while a limit or an earlier
 * command holds them back.
 */
export class SessionInput {
  private readonly session: InputClient;
  private readonly connection: Connection;
  private readonly parser: RequestParser;
  private readonly pendingLimit: PendingLimit;
  private readonly dispatcher: Dispatcher;
  private readonly unfinished: UnfinishedInput;
  /** A command that had to wait. The parser still has its frame. */
  private held: string[] | null = null;
  /** Whether reading from the connection is paused. */
  private paused = false;
  /** While it exists, all input passes through it. */
  private ahead: ReadAhead | null = null;
  /** The count of commands at the last `tick` at which input was waiting. */
  private waitingAt = -1;
  /** The last count that two such ticks have seen. */
  private stalledAt = -1;

  constructor(
    session: InputClient,
    connection: Connection,
    pendingLimit: PendingLimit,
    dispatcher: Dispatcher,
  ) {
    this.session = session;
    this.connection = connection;
    this.parser = session.parser;
    this.pendingLimit = pendingLimit;
    this.dispatcher = dispatcher;
    this.unfinished = new UnfinishedInput(session);
  }

  /** Whether there may be commands that had to wait. */
  get isWaiting(): boolean {
    return this.parser.buffered > 0 || this.paused || this.ahead !== null;
  }

  get readAheadBytes(): number {
    return this.ahead?.bytes ?? 0;
  }

  /** What has been received behind the command that was read last. */
  get unrunBytes(): number {
    return this.parser.buffered + (this.ahead?.length ?? 0);
  }

  /** Whether a command, or a part of one, has been received and has not run. */
  get hasUnrun(): boolean {
    return this.held !== null || this.unrunBytes > 0;
  }

  get isPaused(): boolean {
    return this.paused;
  }

  /** Whether its next command has waited for a second or more. */
  get isStalled(): boolean {
    return this.stalledAt === this.session.traffic.commands;
  }

  /** Reads on if the client may be waiting for that, or may leave. Call it once a second. */
  tick(): void {
    const { commands } = this.session.traffic;
    if (this.waitingAt === commands) this.stalledAt = commands;
    this.waitingAt = this.isWaiting ? commands : -1;
    if (!this.paused) return;
    if (this.isStalled && this.readsOnWhileWaiting()) return this.resume();
    if (!this.mayReadAhead()) return;
    this.ahead ??= new ReadAhead();
    this.resume();
  }

  /** Processes received bytes. Lent bytes are copied. */
  received(bytes: Buffer, isLent: boolean): void {
    const session = this.session;
    if (session.isEnding) return;
    const { settings, clock, logger, coordinator } = session.context;
    coordinator.wake();
    if (!this.hasUnrun && session.unanswered === 0 && session.gate.barrier === null)
      session.pipeline.begin(false);
    session.totals.bytesIn += bytes.length;
    session.traffic.bytesIn += bytes.length;
    session.traffic.lastInputMs = clock.wallClock();
    this.session.output.flushMessages();
    if (this.ahead !== null) this.ahead.add(isLent ? keptCopy(bytes) : bytes);
    else if (!isLent) this.parser.feed(bytes);
    else if (!this.parser.absorb(bytes)) this.parser.feed(keptCopy(bytes));
    this.process();
    const buffered = this.parser.buffered + this.readAheadBytes;
    if (buffered > freeBytes || session.transactions.isOpen) {
      session.context.clientEviction.grew(bytes.length);
    }
    if (buffered > settings.queryBufferBytesMax) {
      session.context.statistics.queryBufferDisconnections++;
      logger.warn('query_buffer_limit', { client: session.address });
      session.destroy();
    }
  }

  /** Removes and returns all input that has not run, for a process that takes over the socket. */
  takeUnrun(): Buffer {
    const { ahead } = this;
    const chunks = [this.parser.takeBuffered(this.held !== null)];
    for (let chunk = ahead?.take(); chunk; chunk = ahead?.take()) chunks.push(chunk);
    this.held = this.ahead = null;
    this.unfinished.changed(0);
    this.pause();
    return Buffer.concat(chunks);
  }

  /** Takes what another process has received and counted. It runs with the next `process`. */
  adopt(bytes: Buffer): void {
    this.session.pipeline.begin(true);
    this.parser.feed(bytes);
  }

  /** The client has ended its side. */
  ended(): void {
    // A waiting command must not remove any data, because nobody is left to receive it.
    if (this.session.waitsForClient) this.session.destroy();
    this.session.gate.hasClientEnded = true;
    this.session.closing.clientLeft();
    this.process();
  }

  /** The connection has closed. */
  closed(): void {
    this.unfinished.changed(0);
    this.ahead = null;
  }

  /** Runs received commands until something holds the next one, and reads no more meanwhile. */
  process(): void {
    let heldBy = this.session.gate.heldBy;
    while (heldBy === null && this.runNext()) heldBy = this.session.gate.heldBy;
    this.unfinished.changed(this.parser.unfinishedBytes);
    if (heldBy === null) {
      this.resume();
      if (this.session.gate.hasClientEnded) this.session.end();
    } else if (this.readsOnWhileWaiting()) this.resume();
    else if (heldBy !== 'closing') this.pause();
    if (!this.awaitsExec()) this.session.output.flush();
    // The command was held until after the client had left, as on a node that catches up.
    if (this.session.gate.hasClientEnded && this.session.isBlocked) this.session.destroy();
    else if (this.session.closing.isBroken && this.session.waitsForClient) this.session.destroy();
  }

  /** A client that has sent EXEC needs no QUEUED before its reply, which saves a system call. */
  private awaitsExec(): boolean {
    const { pending, traffic, reply } = this.session;
    return pending > 0 && traffic.lastCommand === 'exec' && reply.length < freeBytes;
  }

  /** Returns false when there is no complete command. */
  private runNext(): boolean {
    const session = this.session;
    const args = this.held ?? this.nextCommand();
    if (args === null) return false;
    if (this.held === null) session.pipeline.commands++;
    const isDispatched =
      session.reply.mode === 'skipNext'
        ? this.dispatchSkipping(args)
        : this.dispatcher.dispatch(args);
    this.held = isDispatched ? null : args;
    if (isDispatched) {
      session.traffic.commands++;
      this.pendingLimit.dispatched(this.parser.frameEnd - this.parser.frameStart);
    } else session.gate.barrier ??= 'clientPause';
    return true;
  }

  private nextCommand(): string[] | null {
    try {
      return this.parser.next() ?? this.nextAhead();
    } catch (fault) {
      const session = this.session;
      const message = (fault as { message: string }).message;
      session.context.statistics.protocolErrors++;
      session.answer(() => session.reply.error(`ERR ${message}`));
      session.end();
      return null;
    }
  }

  private nextAhead(): string[] | null {
    while (this.ahead !== null) {
      const chunk = this.ahead.take();
      if (chunk === null) break;
      this.parser.feed(chunk);
      const args = this.parser.next();
      if (args !== null) return args;
      // This may close the connection, if the arguments so far take too much memory.
      this.unfinished.changed(this.parser.unfinishedBytes);
      if (this.session.isEnding) break;
    }
    return (this.ahead = null);
  }

  private mayReadAhead(): boolean {
    const { output, context, gate } = this.session;
    if (gate.barrier === 'socketLent') return false;
    return output.stalledSeconds > 0 && context.clientEviction.isWithinLimit;
  }

  /** Dispatches a command whose reply CLIENT REPLY SKIP drops. */
  private dispatchSkipping(args: string[]): boolean {
    const session = this.session;
    session.setReplyMode('skipping');
    const isDispatched = this.dispatcher.dispatch(args);
    if (isDispatched) session.endSkipping();
    else session.setReplyMode('skipNext');
    return isDispatched;
  }

  /**
   * Keeps reading while a command waits, because an unread connection does not report that the
   * client has disconnected.
   */
  private readsOnWhileWaiting(): boolean {
    if (this.ahead !== null && this.mayReadAhead()) return true;
    const { waitsForClient, gate, context } = this.session;
    const mayWaitLong = waitsForClient || gate.barrier === 'laterReply';
    if (!mayWaitLong && !(this.isStalled && behindReplies.has(gate.heldBy))) return false;
    const buffered = this.parser.buffered + this.readAheadBytes;
    if (buffered <= freeBytes) return true;
    // Input that is read ahead gives way to the data, so waiting clients cannot fill the node.
    this.ahead ??= new ReadAhead();
    return buffered <= blockedInputBytesMax && context.clientEviction.isWithinLimit;
  }

  private pause(): void {
    if (this.paused) return;
    this.paused = true;
    this.connection.pause();
  }

  private resume(): void {
    if (!this.paused) return;
    this.paused = false;
    this.connection.resume();
  }
}
