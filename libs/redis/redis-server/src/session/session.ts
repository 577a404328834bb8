import type { CoordinatorClient, Operation, TurnBacks } from '@kiwi/coordinator';
import { RequestParser } from '@kiwi/resp-protocol';
import { noStamp } from '@kiwi/state-machine';
import type { Connection } from '../connection/connection.ts';
import type { ClientSocket } from '../connection/socket-connection.ts';
import type { Once } from '../once/once-arguments.ts';
import { DownstreamReplica } from '../replication/downstream-replica.ts';
import type { ServerSettings } from '../settings.ts';
import type { Origin } from '../statistics/script-calls.ts';
import type { TrackingOptions } from '../tracking/tracking-table.ts';
import { clientLine } from './client-line.ts';
import { ClientAttributes } from './client.ts';
import type { Client, PortKind } from './client.ts';
import { CommandDispatcher } from './command-dispatcher.ts';
import { CommandResolver } from './command-resolver.ts';
import type { Destination } from './destination.ts';
import { InputGate } from './input-gate.ts';
import { LaterReply } from './later-reply.ts';
import type { Unblock } from './later-reply.ts';
import { LocalDestination } from './local-destination.ts';
import { PendingLimit } from './pending-limit.ts';
import { Pipeline } from './pipeline.ts';
import type { ServerContext } from './server-context.ts';
import { SessionAccess } from './session-access.ts';
import { SessionClosing } from './session-closing.ts';
import { SessionFieldsets } from './session-fieldsets.ts';
import { SessionInput } from './session-input.ts';
import { SessionOutput } from './session-output.ts';
import { SessionPublisher } from './session-publisher.ts';
import { SessionReply } from './session-reply.ts';
import type { ReplyMode } from './session-reply.ts';
import { SessionSubscriptions } from './session-subscriptions.ts';
import { SessionTracking } from './session-tracking.ts';
import { SessionTransactions } from './session-transactions.ts';
import { SessionWait } from './session-wait.ts';
import type { BlockedCall } from './session-wait.ts';

export interface SessionOptions {
  readonly unixSocket?: string | null;
  readonly portKind?: PortKind;
  /** The id of a client of another process, which has lent its socket to this one. */
  readonly borrowedId?: number;
  /** By default, all commands run on this node. */
  readonly destinationOf?: ((session: Session) => Destination) | undefined;
}

/**
 * One client connection. It joins the parts that handle input, output, waits and closing, and keeps
 * the replies in order.
 */
export class Session implements Client, CoordinatorClient {
  // Only the replica changes these five.
  pending = 0;
  pendingInLog = 0;
  postponed: Operation[] | null = null;
  settling = false;
  isHeldBack = false;
  // Only a destination with shards sets these two.
  epoch: number | undefined = undefined;
  turnBacks: TurnBacks | null = null;
  /** Only `access` sets it. */
  stamp = noStamp;
  readonly id: number;
  /** It holds the frame of the present command. */
  readonly parser: RequestParser;
  readonly resolver = new CommandResolver(this);
  readonly destination: Destination;
  /** Whether an earlier attempt at the present command may have been executed. */
  isRetry = false;
  /** The token of the command that is being dispatched. */
  once: Once | null = null;
  readonly reply: SessionReply;
  readonly localAddress: string;
  readonly unixSocket: string | null;
  readonly portKind: PortKind;
  readonly isProxy: boolean = false;
  /** Whether its client belongs to another process, which lists and counts it. */
  readonly isBorrowed: boolean;
  readonly createdMs: number;
  readonly attributes = new ClientAttributes();
  /** The client's user and permissions. */
  readonly access: SessionAccess;
  readonly gate: InputGate;
  readonly output: SessionOutput;
  /** State of MULTI, EXEC and WATCH. */
  readonly transactions = new SessionTransactions(this);
  readonly subscriptions: SessionSubscriptions;
  readonly publisher = new SessionPublisher(this);
  readonly wait = new SessionWait(this);
  readonly pipeline: Pipeline = new Pipeline(this);
  readonly traffic = { bytesIn: 0, bytesOut: 0, commands: 0, lastCommand: 'NULL', lastInputMs: 0 };
  // Each command reads these four, so they have no getters.
  /** Only `moveSession` changes it. */
  context: ServerContext;
  /** Whether it receives the commands of all clients. Only `Monitors` sets it. */
  isMonitor = false;
  /** Only `wait` sets it. */
  blocked: Readonly<BlockedCall> | null = null;
  /** The state of CLIENT TRACKING, or null while it is off. */
  tracking: SessionTracking | null = null;
  private replica: DownstreamReplica | null = null;
  private readonly connection: Connection & { readonly socket?: ClientSocket };
  readonly input: SessionInput;
  readonly laterReply = new LaterReply(this);
  readonly closing: SessionClosing;
  /** Null until the client uses `fieldsets`. */
  ownFieldsets: SessionFieldsets | null = null;

  constructor(
    context: ServerContext,
    connection: Connection,
    { unixSocket = null, portKind = 'main', borrowedId, destinationOf }: SessionOptions = {},
  ) {
    this.context = context;
    this.connection = connection;
    this.closing = new SessionClosing(this, connection);
    this.portKind = portKind;
    this.destination = destinationOf?.(this) ?? new LocalDestination(this);
    this.id = borrowedId ?? context.sessions.nextId();
    this.isBorrowed = borrowedId !== undefined;
    this.reply = new SessionReply(this);
    this.unixSocket = unixSocket;
    this.localAddress = connection.localAddress;
    this.createdMs = this.traffic.lastInputMs = context.clock.wallClock();
    const { protoMaxBulkBytes: bulkBytesMax, commandBytesMax } = context.settings;
    this.parser = new RequestParser({ bulkBytesMax, commandBytesMax });
    this.access = new SessionAccess(this);
    const pendingLimit = new PendingLimit();
    const drained = () => this.drained();
    const output = (this.output = new SessionOutput(this, connection, pendingLimit, drained));
    this.subscriptions = new SessionSubscriptions(this, context.pubsub);
    this.gate = new InputGate(this, output, pendingLimit);
    this.input = new SessionInput(this, connection, pendingLimit, new CommandDispatcher(this));
  }

  /** Begins to serve the connection. */
  listen(): void {
    if (!this.isProxy) this.access.confirmLogin();
    this.connection.listen({
      received: (bytes, isLent) => this.input.received(bytes, isLent),
      drained: () => this.drained(),
      ended: () => this.input.ended(),
      broken: () => this.closing.connectionBroke(),
      closed: () => this.closing.connectionClosed(),
    });
  }

  get address(): string {
    return this.connection.address;
  }

  /** It is null if the client is connected in another way. */
  get socket(): ClientSocket | null {
    return this.connection.socket ?? null;
  }

  get db(): number {
    return this.attributes.db;
  }

  /** What a Redis replica on this connection said about itself, and what it has received. */
  get downstream(): DownstreamReplica | null {
    return this.replica;
  }

  get mode(): ServerSettings['mode'] {
    if (this.portKind === 'main') return this.context.settings.mode;
    return this.portKind === 'cluster' ? 'redirect' : 'proxy';
  }

  /** Commands without a reply, in this process or in other shards. */
  get unanswered(): number {
    return this.destination.unanswered;
  }

  /** Bytes received but not run. */
  get queryBufferBytes(): number {
    return this.parser.buffered;
  }

  /** Bytes of output that the client has not received. */
  get outputBufferBytes(): number {
    return this.output.bytes;
  }

  get fieldsets(): SessionFieldsets {
    return (this.ownFieldsets ??= new SessionFieldsets(this));
  }

  /** The memory of its input, its open transaction, its watched keys and its fieldsets. */
  get inputBytes(): number {
    const { buffered, unfinishedBytes } = this.parser;
    const { unreadBytes = 0 } = this.connection;
    const heldBytes = this.transactions.memoryBytes + (this.ownFieldsets?.bytes ?? 0);
    return Math.max(buffered, unfinishedBytes) + unreadBytes + heldBytes;
  }

  get isEvictable(): boolean {
    return !this.attributes.noEvict && !this.isReplica;
  }

  /** Where its bytes count beside `traffic`. */
  get totals(): { bytesIn: number; bytesOut: number } {
    return this.context.statistics;
  }

  get closed(): boolean {
    return this.closing.isClosed;
  }

  /** Whether it is a Redis replica that has the data or waits for them. */
  get isReplica(): boolean {
    return (
      this.downstream !== null && (this.downstream.position ?? this.downstream.merging) !== null
    );
  }

  /** Whether a blocking command has no reply yet. */
  get isBlocked(): boolean {
    return this.blocked !== null;
  }

  /** Whether it accepts no more commands. */
  get isEnding(): boolean {
    return this.closing.hasBegun;
  }

  /**
   * Whether a command waits only on behalf of this client. It is dropped when the client ends its
   * side.
   */
  get waitsForClient(): boolean {
    const isHeld = this.gate.barrier === 'clientPause' || this.gate.barrier === 'shutdown';
    return this.isBlocked || isHeld || this.laterReply.canBeUnblocked;
  }

  /**
   * Whether the client waits for replies or messages. Then it is not idle, however long it has sent
   * nothing.
   */
  get awaitsSomething(): boolean {
    const isListening = this.subscriptions.isActive || this.isMonitor || this.isReplica;
    return this.unanswered > 0 || this.waitsForClient || isListening;
  }

  /** Its line in CLIENT LIST. */
  describe(): string {
    return clientLine(this);
  }

  // oxlint-disable-next-line no-unused-vars -- The proxy of a lane needs them.
  originOf(_args: readonly string[]): Origin {
    return { address: this.address, name: this.attributes.name };
  }

  /** Turns CLIENT TRACKING on with these options, or off. */
  track(options: TrackingOptions | null): void {
    if (options !== null) return (this.tracking ??= this.createTracking(options)).start(options);
    this.tracking?.stop();
    this.tracking = null;
  }

  /** The client has begun to act as a Redis replica. */
  asReplica(): DownstreamReplica {
    const { backlog } = this.context.downstreamReplicas;
    return (this.replica ??= new DownstreamReplica(this, backlog));
  }

  /** Calls back at the end of a turn, after the node has looked whether the client has left. */
  afterPoll(done: () => void): void {
    const atEndOfTurn = () => this.context.clock.atEndOfTurn(done);
    if (this.connection.poll === undefined) atEndOfTurn();
    else this.connection.poll(atEndOfTurn);
  }

  /** Sends the completed replies and messages now. */
  flush(): void {
    this.output.flush();
  }

  /** Applies to commands read from now on. Earlier replies keep the old mode. */
  setReplyMode(mode: ReplyMode): void {
    this.output.flush();
    this.reply.mode = mode;
  }

  /**
   * CLIENT PAUSE has ended. Runs the held command, but not within the command that ended the pause.
   */
  resume(): void {
    this.gate.barrier = null;
    this.context.clock.atEndOfTurn(() => {
      if (this.closing.isClosed) return;
      this.input.process();
      this.closing.finishIfAnswered();
    });
  }

  /** Sends something that is not a reply, after the completed replies. */
  push(encoded: string): void {
    if (this.access.mayListen()) this.output.push(encoded);
  }

  /** Sends a part of the stream to a replica at once. */
  sendBytes(bytes: Buffer): void {
    if (!this.closing.isClosed && this.access.mayListen()) this.output.sendBytes(bytes);
  }

  /** Answers all received commands and closes the connection. */
  end(): void {
    this.closing.hasBegun = true;
    this.closing.finishIfAnswered();
  }

  /** Closes the connection at once, without running the rest of its input. */
  abort(): void {
    this.closing.hasBegun = true;
    this.destroy();
  }

  /** Closes the connection to free memory, even in the middle of a reply. */
  evict(): void {
    this.abort();
    this.output.discard();
  }

  /** Closes the connection at once. No further output counts as sent. */
  destroy(): void {
    this.closing.isClosed = true;
    this.connection.destroy();
  }

  /**
   * With `unblock`, the wait belongs to this client alone: `unblock` is called when another client
   * ends the wait, and the wait is dropped when the client ends its side.
   */
  replyLater(
    reply: Promise<(reply: SessionReply) => void>,
    { unblock = null }: { readonly unblock?: Unblock | null } = {},
  ): void {
    this.laterReply.expect(reply, unblock);
  }

  /** @param args by default, it would wait for the same again with those that it had */
  waitBegan(args = this.blocked?.args ?? []): void {
    this.wait.began(args);
  }

  /** Reads nothing more until everything submitted is answered. */
  waitForReplies(): void {
    this.gate.barrier ??= 'order';
    this.context.coordinator.local(this, () => {
      if (this.gate.barrier === 'order') this.gate.barrier = null;
    });
  }

  settled(): void {
    if (this.closing.isClosed) {
      this.reply.discard();
      return;
    }
    this.destination.deliver?.();
    if (this.blocked !== null && this.unanswered === 0 && !this.wait.finish(this.blocked)) return;
    this.endSkipping();
    // Output first: unread output must be counted before more commands run.
    this.output.flush();
    this.destination.resume?.();
    this.takePostponed();
    if (this.input.isWaiting) this.input.process();
    this.closing.finishIfAnswered();
  }

  /** The reply to be dropped is complete. */
  endSkipping(): void {
    if (this.reply.mode !== 'skipping' || this.unanswered > 0 || this.gate.barrier === 'laterReply')
      return;
    this.setReplyMode('on');
  }

  /** Replies with an error, in order. */
  refuse(line: string): void {
    this.answer(() => {
      this.reply.error(line);
      this.tracking?.ended();
    });
  }

  /** There is no memory for the rest of a command, so the connection ends with this error. */
  refuseUnfinished(line: string): void {
    this.answer(() => this.reply.error(line));
    this.end();
  }

  /** Writes a reply as soon as the earlier ones are written. */
  answer(write: () => void): void {
    this.destination.answer(write);
  }

  /** Whether there is too much unread output, so that reads should be deferred. */
  isCongested(): boolean {
    return this.output.isCongested;
  }

  protected createTracking(options: TrackingOptions): SessionTracking {
    return new SessionTracking(this, options);
  }

  /** Runs the reads that were deferred until the client had read earlier replies. */
  private takePostponed(): void {
    if (this.postponed !== null && this.output.hasRoom) {
      this.context.coordinator.takePostponed(this);
    }
  }

  private drained(): void {
    this.output.pump();
    if (!this.output.hasRoom) return;
    this.downstream?.drained();
    this.destination.resume?.();
    this.takePostponed();
    if (this.output.isDraining) {
      this.output.isDraining = false;
      this.input.process();
    }
    this.closing.finishIfAnswered();
  }
}
