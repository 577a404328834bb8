import type { Session } from '../session/session.ts';

/** Any pipeline ends in an unfinished command now and then. Up to this size, it is not counted. */
const freeBytes = 16 * 1024;

/** Counts the arguments that a connection has sent of a command whose end is still missing. */
export class UnfinishedInput {
  readonly #session: Session;
  #bytes = 0;

  constructor(session: Session) {
    this.#session = session;
  }

  /** Ends the connection with an error if there is no memory for this much. */
  changed(bytes: number): void {
    const session = this.#session;
    const counted = bytes > freeBytes && !session.closed ? bytes : 0;
    if (counted === this.#bytes) return;
    const { clientState } = session.context.memory;
    const grownBytes = counted - this.#bytes;
    const refusal = session.closed ? null : clientState.refusalOf('transactions', grownBytes);
    clientState.held.transactions += grownBytes;
    this.#bytes = counted;
    // The command of a guest was accepted by the process of its client.
    if (refusal === null || session.guest !== null) return;
    session.answer(() => session.reply.error(refusal));
    session.end();
  }
}
