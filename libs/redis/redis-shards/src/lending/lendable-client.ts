import type { RegisteredCommand, Session } from '@kiwi/redis-server';
import { describedUser } from '@kiwi/state-machine';
import type { SessionChannels } from '../forwarding/session-channels.ts';
import { isQuiet } from '../loan-protocol.ts';
import type { LentClient, SocketMover } from '../loan-protocol.ts';
import type { Loan, SocketLender } from './socket-lender.ts';

/**
 * A socket is lent after this many commands in a row that a borrower could have run. A loan costs
 * about as much as these, so a short connection gets none.
 */
const streakMin = 32;
/** The number doubles up to this while the client's loans end after fewer commands. */
const streakMax = 4096;

/** Decides when the socket of a client of the main port is lent, and takes it back. */
export class LendableClient implements SocketMover {
  loanEnded: Promise<void> | null = null;
  private readonly session: Session;
  private readonly channels: SessionChannels;
  private readonly lender: SocketLender;
  /** The client's count of commands before its present streak. */
  private streakFrom = 0;
  private streakNeeded = streakMin;
  /** The process that serves the client while it is busy. It is null until many are. */
  private shard: number | null = null;
  private isLeaving = false;
  private loanNumber = 0;

  constructor(session: Session, channels: SessionChannels, lender: SocketLender) {
    this.session = session;
    this.channels = channels;
    this.lender = lender;
  }

  movesBefore(command: RegisteredCommand): boolean {
    const { commands } = this.session.traffic;
    if (!command.needsOnlyKeys) {
      // A PING does not count, and does not end the streak.
      this.streakFrom = command.name === 'ping' ? this.streakFrom + 1 : commands + 1;
      return false;
    }
    if (commands - this.streakFrom < this.streakNeeded) return false;
    this.streakFrom = commands;
    if (!this.isLendable || !this.lender.isCrowdedWith(this.session.id)) return false;
    this.shard ??= this.lender.nextShard();
    if (this.shard === 0 || !this.lender.mayLendTo(this.shard)) return false;
    this.session.gate.barrier = 'socketMoves';
    this.isLeaving = true;
    this.progressed();
    return true;
  }

  progressed(): void {
    if (this.isLeaving) this.session.context.clock.atEndOfTurn(() => this.leave());
  }

  closed(): void {
    if (this.loanEnded !== null) this.lender.close(this.loanNumber);
  }

  /** Whether the session has no state that its next commands depend on, beyond `LentClient`. */
  private get isLendable(): boolean {
    const { session, channels } = this;
    const { sessions, access } = session.context;
    const { table } = channels;
    const listens = session.tracking !== null || session.subscriptions.isActive;
    const hasState = listens || session.isMonitor || session.downstream !== null;
    if (hasState || session.transactions.isOpen || session.reply.mode !== 'on') return false;
    if (session.mode !== 'proxy' || session.unixSocket !== null) return false;
    if (session.isEnding || session.gate.hasClientEnded) return false;
    if (table.hasOneOwner || table.pinned.includes(session.db)) return false;
    if (sessions.isStopping || sessions.pause.isActive || !access.catchUp.isDone) return false;
    if (session.access.isProvisional) return false;
    return session.socket !== null && session.parser.authenticated && !channels.hasLostWrites;
  }

  private leave(): void {
    const { session, lender } = this;
    if (!this.isLeaving || session.closed || session.unanswered > 0) return;
    this.isLeaving = false;
    // A client that is slow to read may wait until its pipeline is read, so it stays.
    const socket = isQuiet(session) && this.isLendable ? session.socket : null;
    const handle = socket === null ? null : lender.siblings.sockets.suspend(socket);
    if (handle !== null) return this.lend(handle);
    if (socket !== null) {
      lender.cannotLend('Only TCP sockets without TLS and I/O threads can be passed on');
      this.streakNeeded = Infinity;
    }
    session.resume();
  }

  private lend(handle: object): void {
    const { session } = this;
    const { commands } = session.traffic;
    const input = session.input.takeUnrun();
    session.gate.barrier = 'socketLent';
    session.output.hold();
    this.loanEnded = new Promise((resolve) => {
      const loan: Loan = {
        shard: this.shard as number,
        client: describe(session),
        // Only an invalidation that another client has redirected can add output.
        isWanted: () => session.isEnding || session.outputBufferBytes > 0,
        ended: (ending) => {
          this.loanEnded = null;
          resolve();
          if (ending.type === 'closed') return session.destroy();
          if (ending.type === 'declined') return this.takeBack(input, commands);
          Object.assign(session.traffic, ending.traffic);
          this.channels.addLostWrites(ending.lostWrites);
          this.takeBack(Buffer.from(ending.input), commands);
        },
      };
      this.loanNumber = this.lender.lend(loan, handle, input);
    });
  }

  private takeBack(input: Buffer, commandsBefore: number): void {
    const { session } = this;
    if (session.closed) return;
    const hasPaid = session.traffic.commands - commandsBefore >= streakMax;
    this.streakNeeded = hasPaid ? streakMin : Math.min(2 * this.streakNeeded, streakMax);
    this.streakFrom = session.traffic.commands;
    session.input.adopt(input);
    session.resume();
    session.output.release();
  }
}

function describe({ id, attributes, access, reply, traffic }: Session): LentClient {
  const { db, name, readOnly, noTouch, noEvict } = attributes;
  return {
    id,
    attributes: { db, name, readOnly, noTouch, noEvict },
    userName: access.user.name,
    user: describedUser(access.user),
    protocol: reply.protocol,
    traffic,
  };
}
