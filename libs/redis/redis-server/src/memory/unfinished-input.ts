import type { Socket } from 'node:net';
import type { Session } from '../session/session.ts';

/** Any pipeline ends in an unfinished command now and then. Up to this size, it is not counted. */
const freeBytes = 16 * 1024;

/** Counts the arguments that a connection has sent of a command whose end is still missing. */
export class UnfinishedInput {
  readonly #session: Session;
  #bytes = 0;

  constructor(session: Session, socket: Socket) {
    this.#session = session;
    socket.once('close', () => this.#hold(0));
  }

  /** Ends the connection with an error if there is no memory for this much. */
  changed(bytes: number): void {
    const session = this.#session;
    const counted = bytes > freeBytes && !session.closed ? bytes : 0;
    if (counted === this.#bytes) return;
    const { clientState } = session.context.memory;
    const refusal = clientState.refusalOf('transactions', counted - this.#bytes);
    this.#hold(counted);
    // The command of a guest was accepted by the process of its client.
    if (refusal === null || session.guest !== null) return;
    session.answer(() => session.reply.error(refusal));
    session.end();
  }

  #hold(bytes: number): void {
    this.#session.context.memory.clientState.held.transactions += bytes - this.#bytes;
    this.#bytes = bytes;
  }
}
