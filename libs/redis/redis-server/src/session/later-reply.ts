import type { SessionReply } from './session-reply.ts';
import type { Session } from './session.ts';

/** CLIENT UNBLOCK ends a wait like a time-out or with an error. A node that stops ends it too. */
export type UnblockReason = 'timeout' | 'error' | 'shutdown';
export type Unblock = (reason: UnblockReason) => void;

/** The reply of a command that waits outside the log, such as WAIT. Later commands wait too. */
export class LaterReply {
  readonly #session: Session;
  /** Null without such a wait, or when it must not end early. */
  #unblock: Unblock | null = null;

  constructor(session: Session) {
    this.#session = session;
  }

  /** Whether the wait belongs to this client alone, so that it may end early. */
  get canBeUnblocked(): boolean {
    return this.#unblock !== null;
  }

  expect(reply: Promise<(reply: SessionReply) => void>, unblock: Unblock | null): void {
    const session = this.#session;
    const { statistics } = session.context;
    const command = statistics.running;
    session.gate.barrier = 'laterReply';
    this.#unblock = unblock;
    void reply.then((write) => {
      session.gate.barrier = null;
      this.#unblock = null;
      if (session.closed) return;
      // Errors count as failures of this command.
      statistics.running = command;
      write(session.reply);
      statistics.running = null;
      session.endSkipping();
      session.input.process();
      session.closing.finishIfAnswered();
    });
  }

  /** Ends the wait. Returns false when there is none. */
  unblock(reason: UnblockReason): boolean {
    const unblock = this.#unblock;
    this.#unblock = null;
    unblock?.(reason);
    return unblock !== null;
  }
}
