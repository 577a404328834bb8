import type { RewindableReply } from '@kiwi/state-machine';
import type { CommandTraits } from './command-traits.ts';
import type { InputGate } from './input-gate.ts';
import { PopReply } from './pop-reply.ts';
import type { PopClient } from './pop-reply.ts';
import type { Services } from './server-context.ts';

interface WaitContext extends Services<'clock' | 'coordinator' | 'logger'> {
  readonly sessions: { readonly isStopping: boolean };
  readonly shards: {
    readonly index: number;
    readonly count: number;
    readonly isServing: boolean;
    readonly users: { readonly failingMs: number };
  } | null;
}

interface WaitingClient extends PopClient {
  readonly context: WaitContext;
  readonly address: string;
  readonly blocked: { readonly command: CommandTraits } | null;
  readonly isBlocked: boolean;
  readonly gate: Pick<InputGate, 'barrier'>;
  readonly transactions: { readonly isOpen: boolean };
  endBlock(ending: (reply: RewindableReply) => void): boolean;
  end(): void;
}

/** Ends a wait at a shutdown. Like the errors of an outage, it becomes a closed connection. */
export const shuttingDown = 'CLUSTERDOWN This node is shutting down';

const outage = /^(?:CLUSTERDOWN|INDETERMINATE) /;
/** A prompt refusal stays an error, or a client would reconnect in a loop and learn nothing. */
const promptMs = 1_000;

/**
 * Sends a waiting client to another node when this one stops or cannot serve it. Libraries connect
 * again after a lost connection, but an error reply ends some workers and keeps others where they
 * are. So the wait ends as it would with an error, which keeps its element safe, and the connection
 * closes in place of that reply.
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

  /** The client has sent a command that may wait. */
  sent(): void {
    this.#sentMs = this.#session.context.clock.now();
  }

  /** The command has found nothing and waits, perhaps not for the first time. */
  began(): void {
    this.#mayWithdraw = true;
  }

  /** A pop has its reply. `settle` hears whether that leaves before the connection closes. */
  whenSent(settle: (isSent: boolean) => void): void {
    if (!this.#session.isBlocked) return settle(true);
    this.#popReply = new PopReply(this.#session, settle);
  }

  /** The command has its reply. Returns false if that must stay for another turn. */
  releasesReply(): boolean {
    if (this.#popReply?.leaves() === false) return false;
    this.#popReply = null;
    return true;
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
    this.#session.endBlock((reply) => reply.error(shuttingDown));
  }

  /** Takes the error line of the command. Returns true if the client must not get it. */
  dropsError(line: string): boolean {
    const { address, context } = this.#session;
    if (!outage.test(line)) return false;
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

/** Whether this process has not heard of the cluster for the time-out of a request. */
export function isStranded({ coordinator, shards }: WaitContext): boolean {
  if (shards === null || isInUse(shards)) return coordinator.isStranded;
  // A process that only forwards has no leader, but asks shard 0 for the users every second.
  return shards.users.failingMs >= coordinator.requestTimeoutMs;
}

/** Whether the writes that run in this process must wait for a leader now. */
export function lacksLeader({ coordinator, shards }: WaitContext): boolean {
  return (shards === null || isInUse(shards)) && coordinator.leader === null;
}

/** No client depends on a group that is not in use, and a new one has no leader at first. */
function isInUse({ isServing, index, count }: NonNullable<WaitContext['shards']>): boolean {
  return isServing && index < count;
}
