import { fitsArity } from '@kiwi/commands';
import type { ClientSocket, RegisteredCommand, Session } from '@kiwi/redis-server';
import type { SessionChannels } from '../forwarding/session-channels.ts';
import { isQuiet } from '../loan-protocol.ts';
import type { LoanMessage, SocketMover, SocketSharing } from '../loan-protocol.ts';

export interface Borrowing {
  readonly loan: number;
  readonly socket: ClientSocket;
  readonly sockets: SocketSharing;
  /** Takes the last message of the loan. */
  readonly end: (message: LoanMessage) => void;
}

/** Decides when a borrowed socket goes back to its lender, and returns it. */
export class BorrowedClient implements SocketMover {
  readonly loanEnded = null;
  readonly session: Session;
  private readonly channels: SessionChannels;
  private readonly borrowing: Borrowing;
  private state: 'serving' | 'returning' | 'ended' = 'serving';

  constructor(session: Session, channels: SessionChannels, borrowing: Borrowing) {
    this.session = session;
    this.channels = channels;
    this.borrowing = borrowing;
  }

  movesBefore(command: RegisteredCommand, args: readonly string[]): boolean {
    if (this.state === 'serving' && this.mayRun(command, args)) return false;
    this.session.gate.barrier = 'socketMoves';
    this.giveBack();
    return true;
  }

  /** Runs no further command, and returns the socket once the client has its replies. */
  giveBack(): void {
    if (this.state === 'serving') this.state = 'returning';
    this.progressed();
  }

  progressed(): void {
    if (this.state === 'returning') this.session.context.clock.atEndOfTurn(() => this.leave());
  }

  closed(): void {
    if (this.state !== 'ended') this.borrowing.end({ type: 'closed', loan: this.borrowing.loan });
    this.state = 'ended';
  }

  /** Whatever would show that this is another process, or leave a record in it, goes back. */
  private mayRun(command: RegisteredCommand, args: readonly string[]): boolean {
    const { context, access, db } = this.session;
    if (context.sessions.pause.isActive || this.channels.table.pinned.includes(db)) return false;
    if (!command.needsOnlyKeys) {
      const isWell =
        context.coordinator.longScripts.running === null && !context.persistence.loading;
      if (command.name !== 'ping' || !isWell) return false;
    }
    if (access.isFree) return true;
    const isWellFormed = fitsArity(command.arity, args.length);
    return isWellFormed && access.refusalOf(command, args, 'later', false) === null;
  }

  private leave(): void {
    const { session, channels } = this;
    const { loan, socket, sockets, end } = this.borrowing;
    if (this.state !== 'returning' || session.isEnding || session.closed) return;
    if (!isQuiet(session)) return;
    this.state = 'ended';
    session.gate.barrier = 'socketLent';
    sockets.suspend(socket);
    const input = session.input.takeUnrun();
    const lostWrites = channels.takeLostWrites();
    end({ type: 'returned', loan, input, traffic: session.traffic, lostWrites });
    session.destroy();
  }
}
