import type { CoordinatorClient } from '@kiwi/coordinator';
import type { RewindableReply } from '@kiwi/state-machine';
import type { RegisteredCommand } from './command-registry.ts';
import type { CommandTraits } from './command-traits.ts';
import type { Destination } from './destination.ts';
import type { InputGate } from './input-gate.ts';
import { isOutageError, isStranded } from './outage.ts';
import type { OutageContext } from './outage.ts';
import { PopReply } from './pop-reply.ts';
import type { PopClient } from './pop-reply.ts';
import type { Services } from './server-context.ts';
import type { SessionReply } from './session-reply.ts';

/** A blocking command that has no reply yet. */
export interface BlockedCall {
  readonly command: RegisteredCommand;
  args: readonly string[];
  /** Whether it has found nothing, so that its shard knows which keys it waits for. */
  hasBegun: boolean;
}

interface WaitContext extends OutageContext, Services<'clock' | 'logger' | 'observer'> {
  readonly sessions: { readonly isStopping: boolean };
}

interface WaitingClient extends PopClient, CoordinatorClient {
  readonly context: WaitContext;
  readonly address: string;
  blocked: BlockedCall | null;
  readonly isBlocked: boolean;
  readonly access: { withholdsReply(): boolean };
  readonly destination: Destination;
  readonly gate: Pick<InputGate, 'barrier'>;
  readonly reply: SessionReply;
  readonly transactions: { readonly isOpen: boolean };
  end(): void;
  abort(): void;
}

/** Ends a wait at a shutdown. Like the errors of an outage, it becomes a closed connection. */
export const shuttingDown = 'CLUSTERDOWN This node is shutting down';

/** A prompt refusal stays an error, or a client would reconnect in a loop and learn nothing. */
const promptMs = 1_000;

/**
 * A client's blocking command, from its arrival to its reply.
 *
 * A waiting client is sent to another node when this one stops or cannot serve it. Libraries
 * connect again after a lost connection, but an error reply ends some workers and keeps others
 * where they are. So the wait ends as it would with an error, which keeps its element safe, and the
 * connection closes in place of that reply.
 */
export class SessionWait {
  /** When the client last got the reply to a blocking command that writes, in monotonic ms. */
  servedMs = -Infinity;
  readonly #session: WaitingClient;
  #sentMs = 0;
  #mayWithdraw = false;
  #isDropped = false;
  #popReply: PopReply | null = null;

  constructor(session: WaitingClient) {
    this.#session = session;
  }

  /** Whether the client waits to take something, and not only to read. */
  get isForJob(): boolean {
    return this.#session.blocked?.command.write === true;
  }

  /** The time since the client's last command that may wait was sent. */
  get waitedMs(): number {
    return this.#session.context.clock.now() - this.#sentMs;
  }

  /** Whether a pop has its reply, which must stay at least until the end of this turn. */
  get hasPopReply(): boolean {
    return this.#popReply !== null;
  }

  /** While the node stops: sets the session's barrier if the command asks for a job. */
  holdsAtShutdown(command: CommandTraits, args: readonly string[]): boolean {
    const { transactions, gate } = this.#session;
    if (transactions.isOpen || !command.write || !command.mayBlock(args)) return false;
    gate.barrier = 'shutdown';
    return true;
  }

  /** A command may wait for keys. Later commands of the client wait, too. */
  block(command: RegisteredCommand, args: readonly string[]): void {
    this.#session.gate.barrier = 'blockingCommand';
    this.#session.blocked = { command, args, hasBegun: false };
    this.sent();
  }

  /** The client has sent a command that may wait. */
  sent(): void {
    this.#sentMs = this.#session.context.clock.now();
  }

  /** The command has found nothing and waits, perhaps not for the first time. */
  began(args: readonly string[]): void {
    const { blocked } = this.#session;
    if (blocked !== null) Object.assign(blocked, { args, hasBegun: true });
    this.#mayWithdraw = true;
  }

  /** A pop has its reply. `settle` hears whether that leaves before the connection closes. */
  whenSent(settle: (isSent: boolean) => void): void {
    if (!this.#session.isBlocked) return settle(true);
    this.#popReply = new PopReply(this.#session, settle);
  }

  /** The command has its reply. Returns false if that must stay for another turn, or for good. */
  finish({ command, hasBegun }: BlockedCall): boolean {
    const session = this.#session;
    if (session.access.withholdsReply() && hasBegun) {
      // An element that it has taken goes back to its key.
      session.abort();
      return false;
    }
    if (this.#popReply?.leaves() === false) return false;
    this.#popReply = null;
    session.gate.barrier = null;
    session.blocked = null;
    session.context.observer.unblocked(command, session.reply);
    this.ended(command);
    return true;
  }

  /** Ends the wait for keys with this reply. Returns false when there is none. */
  endWith(ending: (reply: RewindableReply) => void): boolean {
    const session = this.#session;
    const elsewhere = session.destination.unblock?.(ending) ?? null;
    return elsewhere !== null || session.context.coordinator.unblock(session, ending);
  }

  /** The connection has closed. */
  closed(): void {
    this.#popReply?.closed();
    this.#popReply = null;
  }

  /** Ends the wait through the log. An element that comes first still reaches the client. */
  withdraw(): void {
    if (!this.#mayWithdraw) return;
    this.#mayWithdraw = false;
    this.endWith((reply) => reply.error(shuttingDown));
  }

  /** Takes the error line of the command. Returns true if the client must not get it. */
  dropsError(line: string): boolean {
    const { address, context } = this.#session;
    if (!isOutageError(line)) return false;
    const { sessions, coordinator } = context;
    const isLate = this.waitedMs >= Math.min(promptMs, coordinator.requestTimeoutMs);
    if (!isLate && !sessions.isStopping && !isStranded(context)) return false;
    context.logger.debug('wait_dropped', { client: address, reason: line.trimEnd() });
    this.#isDropped = true;
    return true;
  }

  /** The command is over. No other may run after a dropped reply, and take its place. */
  ended(command: CommandTraits): void {
    const session = this.#session;
    const { sessions, clock } = session.context;
    this.#mayWithdraw = false;
    if (command.write && !this.#isDropped) this.servedMs = clock.now();
    if (!this.#isDropped) return;
    // While the ports are open, the client would only come back and be interrupted again.
    if (sessions.isStopping) session.gate.barrier = 'shutdown';
    else session.end();
  }
}
