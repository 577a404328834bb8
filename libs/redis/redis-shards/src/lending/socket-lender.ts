import type { Logger } from '@kiwi/kernel';
import type { LentClient, LoanMessage, Siblings } from '../loan-protocol.ts';

/** After a socket has got lost on its way, none is lent for this many ticks. */
const restTicks = 600;
/** A client counts as busy in the period of its streak, and in the next one. */
const periodTicks = 10;

type Ending = Extract<LoanMessage, { type: 'declined' | 'returned' | 'closed' }>;

/** A client whose socket another process has. */
export interface Loan {
  readonly shard: number;
  readonly client: LentClient;
  /** Whether this process needs the socket back. */
  isWanted(): boolean;
  ended(ending: Ending): void;
}

/** The loans of a machine's first process; see `loan-protocol.ts`. */
export class SocketLender {
  readonly siblings: Siblings;
  readonly #busyClientsMin: number;
  readonly #logger: Logger;
  readonly #loans = new Map<number, Loan>();
  readonly #recalled = new Set<number>();
  readonly #reportedFailures = new Set<string>();
  #lastLoan: number;
  #turn = 0;
  #restTicksLeft = 0;
  #ticks = 0;
  /** The ids of the clients that have been busy here in this period. */
  readonly #busy = new Set<number>();
  #formerBusyCount = 0;

  /** @param startedMs keeps a late message for an earlier run from naming a loan of this one */
  constructor(siblings: Siblings, busyClientsMin: number, logger: Logger, startedMs: number) {
    this.siblings = siblings;
    this.#busyClientsMin = busyClientsMin;
    this.#logger = logger;
    this.#lastLoan = Math.floor(startedMs) * 1000;
  }

  /** Counts a client as busy, and returns whether there are enough of those to spread them. */
  isCrowdedWith(clientId: number): boolean {
    this.#busy.add(clientId);
    return this.#busyCount >= this.#busyClientsMin;
  }

  get #busyCount(): number {
    return Math.max(this.#busy.size, this.#formerBusyCount) + this.#loans.size;
  }

  /** Gives the processes a busy client each in turn, beginning with this one. */
  nextShard(): number {
    return this.#turn++ % this.siblings.count;
  }

  mayLendTo(shard: number): boolean {
    return this.#restTicksLeft === 0 && this.siblings.isUp(shard);
  }

  /** Returns the number of the loan. */
  lend(loan: Loan, handle: object, input: Buffer): number {
    const number = ++this.#lastLoan;
    this.#loans.set(number, loan);
    this.siblings.send(loan.shard, { type: 'socket', loan: number }, handle);
    this.siblings.send(loan.shard, { type: 'lend', loan: number, client: loan.client, input });
    return number;
  }

  /** The session of a loan has closed. */
  close(number: number): void {
    const loan = this.#loans.get(number);
    if (loan !== undefined) this.siblings.send(loan.shard, { type: 'close', loan: number });
  }

  /** Says once for each reason that clients stay in this process. */
  cannotLend(reason: string): void {
    if (this.#reportedFailures.has(reason)) return;
    this.#reportedFailures.add(reason);
    this.#logger.info('sockets_not_lent', { reason });
  }

  received(message: LoanMessage): void {
    if (message.type === 'traffic') {
      for (const [number, traffic] of message.loans) {
        const loan = this.#loans.get(number);
        if (loan !== undefined) Object.assign(loan.client.traffic, traffic);
      }
    } else if (message.type === 'declined' && message.failure !== undefined) {
      this.cannotLend(message.failure);
      this.#restTicksLeft = restTicks;
      this.#end(message);
    } else if (isEnding(message)) this.#end(message);
  }

  processEnded(shard: number): void {
    for (const [number, loan] of this.#loans) {
      if (loan.shard === shard) this.#end({ type: 'closed', loan: number });
    }
  }

  /** Call it ten times a second. */
  tick(): void {
    if (this.#restTicksLeft > 0) this.#restTicksLeft--;
    if (++this.#ticks % periodTicks === 0) {
      this.#formerBusyCount = this.#busy.size;
      this.#busy.clear();
    }
    const areFew = this.#busyCount < this.#busyClientsMin / 2;
    for (const [number, loan] of this.#loans) {
      if (this.#recalled.has(number) || !(areFew || loan.isWanted())) continue;
      this.#recalled.add(number);
      this.siblings.send(loan.shard, { type: 'recall', loan: number });
    }
  }

  #end(ending: Ending): void {
    const loan = this.#loans.get(ending.loan);
    this.#loans.delete(ending.loan);
    this.#recalled.delete(ending.loan);
    loan?.ended(ending);
  }
}

function isEnding(message: LoanMessage): message is Ending {
  return message.type === 'declined' || message.type === 'returned' || message.type === 'closed';
}
