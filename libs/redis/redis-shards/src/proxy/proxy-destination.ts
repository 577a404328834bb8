import type { DataCommand } from '@kiwi/commands';
import { keptCallOf, LocalDestination, onceTransaction, ownListing } from '@kiwi/redis-server';
import type {
  UnencodedCall,
  RegisteredCommand,
  Session,
  TransactionQueue,
} from '@kiwi/redis-server';
import { encodeCommand } from '@kiwi/resp-protocol';
import type { SlotRanges } from '@kiwi/sharding';
import {
  holdForFrame,
  holdFrame,
  narrowedRead,
  onceArguments,
  resumeFrame,
} from '@kiwi/state-machine';
import type { Ticket } from '@kiwi/state-machine';
import type { LaneOrigins } from './lane-origins.ts';
import { turnedBackReply } from './proxy-protocol.ts';
import type { HeldShard } from './proxy-protocol.ts';

/**
 * Runs the commands of a proxy in this process. A write or transaction with a ticket runs only
 * once, whichever members submit it.
 */
export class ProxyDestination extends LocalDestination {
  /** It is null unless the proxy serves a lane. */
  origins: LaneOrigins | null = null;
  /** The ticket of the next write. It is null when the sender will never repeat that write. */
  private ticket: Ticket | null = null;
  /** `Receipts.serial` before the first attempt of a retried write, if the sender has told it. */
  private serialBefore = Infinity;
  /** The watchers of the transactions that were submitted with a ticket and have no reply yet. */
  private readonly watchers: number[] = [];

  /** The slots that the next command sees. Null: all that the shard has. */
  private narrowedTo: SlotRanges | null = null;
  /** Whether its client has left, or any client of its lane. */
  private hasAnyLeft = false;

  constructor(session: Session) {
    super(session);
    // The client's process keeps the order, so nothing waits here.
    const command = () => session.reply.raw(turnedBackReply);
    session.turnBacks = { hasAny: false, command, action: (action) => action() };
    session.epoch = 0;
  }

  override readonly redirects = (): boolean => false;
  override readonly mayRedirect = (): boolean => false;

  get isShared(): boolean {
    return this.origins !== null;
  }

  /** The client that was named last has left its own process. */
  noteLeft(): void {
    this.hasAnyLeft = true;
    this.origins?.presentLeft();
  }

  hasLeft(args: readonly string[]): boolean {
    return this.hasAnyLeft && (this.origins?.hasLeft(args) ?? true);
  }

  setTicket(ticket: Ticket | null, serialBefore = Infinity): void {
    this.ticket = ticket;
    this.session.isRetry = ticket?.isRetry === true;
    this.serialBefore = this.session.isRetry ? serialBefore : Infinity;
  }

  narrowTo(slots: SlotRanges): void {
    this.narrowedTo = slots;
  }

  /** Handles `proxyRequest.hold`. */
  holdMoves(holder: string, command = ''): void {
    const { session } = this;
    const { coordinator } = session.context;
    const canResume = coordinator.stateMachine.features.has('sixthRevision');
    const frame = canResume ? holdForFrame.of({ holder, command }) : holdFrame.of({});
    const write = (): void => {
      const { ownership, isMoving } = coordinator.stateMachine.slots;
      session.reply.bulk(JSON.stringify({ ownership, isMoving, canResume } satisfies HeldShard));
    };
    coordinator.commitFor(session, frame, write);
  }

  /** Handles `proxyRequest.resume`. If the frame is lost, the hold expires. */
  resumeMoves(holder: string): void {
    this.session.context.coordinator.commit(resumeFrame.of({ holder })).catch(() => undefined);
  }

  /** Handles `proxyRequest.unlink`. */
  unlink(keys: readonly string[]): void {
    const { session } = this;
    const { coordinator, commands } = session.context;
    const args = ['UNLINK', ...keys];
    if (this.ticket === null) {
      const command = commands.find('unlink')?.data as DataCommand;
      const frame = encodeCommand(args);
      coordinator.write(session, command, args, 0, frame, 0, frame.length);
    } else this.writeOnce(this.ticket, [args], null, 0);
    this.setTicket(null);
  }

  override execute(command: RegisteredCommand, args: string[]): void {
    this.origins?.add(args, this.session.pending);
    super.execute(command, args);
    if (command.data !== null || command.info.name === 'exec') this.setTicket(null);
  }

  override reject(command: RegisteredCommand, line: string): void {
    this.setTicket(null);
    this.narrowedTo = null;
    super.reject(command, line);
  }

  override commit(queue: TransactionQueue, watcher: number | null): void {
    if (this.ticket === null) return super.commit(queue, watcher);
    if (watcher !== null) this.watchers.push(watcher);
    if (queue.once !== null) {
      return this.writeOnce(this.ticket, [onceTransaction(this.session, queue, watcher).args]);
    }
    const calls = queue.commands.map(({ command, args }) =>
      keptCallOf(this.session, command, args),
    );
    this.writeOnce(this.ticket, calls, { watcher });
  }

  /** A transaction ends its own watch, but not if a fence or a time-out has withdrawn it. */
  endWatches(): void {
    if (this.watchers.length === 0 || this.session.pending > 0) return;
    const { coordinator } = this.session.context;
    for (const watcher of this.watchers.splice(0)) {
      if (coordinator.stateMachine.watches.has(coordinator, watcher)) coordinator.unwatch(watcher);
    }
  }

  protected override submit(
    command: RegisteredCommand,
    args: string[],
    logged: UnencodedCall | null,
  ): void {
    const { session } = this;
    const { coordinator } = session.context;
    const slots = this.narrowedTo;
    this.narrowedTo = null;
    if (slots !== null) {
      const listing = ownListing(session, command.data as DataCommand);
      const read = narrowedRead(listing, slots, coordinator.stateMachine.slots);
      coordinator.read(session, read, args, session.db);
    } else if (this.ticket === null) super.submit(command, args, logged);
    else this.writeOnce(this.ticket, [logged?.args ?? args]);
  }

  private writeOnce(
    ticket: Ticket,
    calls: readonly (readonly string[])[],
    transaction: { readonly watcher: number | null } | null = null,
    db = this.session.db,
  ): void {
    const { session } = this;
    const { coordinator } = session.context;
    const { node, incarnation, stateMachine } = coordinator;
    const args = onceArguments({
      ticket,
      calls,
      serialSeen: Math.min(stateMachine.receipts.serial, this.serialBefore),
      protocol: session.reply.protocol,
      transaction: transaction && { node, incarnation, ...transaction },
    });
    const frame = encodeCommand(args);
    coordinator.write(session, stateMachine.once, args, db, frame, 0, frame.length);
  }
}
