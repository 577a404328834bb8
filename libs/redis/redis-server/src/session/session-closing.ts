import type { Connection } from '../connection/connection.ts';
import { lacksLeader } from './outage.ts';
import { clearState } from './session-reset.ts';
import type { Session } from './session.ts';

/** How long a client may be idle before it has read its last replies. */
export const lastReplyMs = 10_000;

/** The end of a session: its last replies, and the release of everything that it holds. */
export class SessionClosing {
  /** Whether the session accepts no more commands. */
  hasBegun = false;
  /** Whether the connection is closed. No further output counts as sent. */
  isClosed = false;
  /** Whether the client reads no more. Its commands still run, and their replies are dropped. */
  isBroken = false;
  readonly #session: Session;
  readonly #connection: Connection;
  #isSendingLastReplies = false;

  constructor(session: Session, connection: Connection) {
    this.#session = session;
    this.#connection = connection;
  }

  /** Closes the connection of an ending session once every command has its reply. */
  finishIfAnswered(): void {
    if (!this.hasBegun || this.isClosed) return;
    const { gate, output, unanswered } = this.#session;
    if (gate.barrier === 'laterReply' || unanswered > 0) return;
    output.flush();
    // Close both sides at once, because the client may never end its own.
    if (output.isEmpty) this.#connection.end();
    // A client that never reads its last replies must not keep the connection forever.
    if (!this.#isSendingLastReplies) this.#connection.closeWhenStalled(lastReplyMs);
    this.#isSendingLastReplies = true;
  }

  /** See `Closing` in `@kiwi/coordinator`. */
  hasLeft(args: readonly string[] = []): boolean {
    const { gate, destination } = this.#session;
    const hasLeftHere = this.isClosed || this.isBroken || gate.hasClientEnded;
    return hasLeftHere || destination.hasLeft?.(args) === true;
  }

  withdrawn(): void {
    const { destination, pipeline } = this.#session;
    if (destination.isShared !== true) pipeline.refuseRest();
  }

  /** The client sends nothing more. If it has given up, it may send its commands again. */
  clientLeft(): void {
    const { context, destination, pipeline, unanswered } = this.#session;
    if (lacksLeader(context)) pipeline.refuseRest();
    if (unanswered > 0) destination.clientLeft?.();
  }

  connectionBroke(): void {
    const session = this.#session;
    if (this.isClosed || this.isBroken) return;
    this.isBroken = true;
    if (session.waitsForClient || session.downstream !== null) return session.destroy();
    session.output.discard();
    this.clientLeft();
  }

  connectionClosed(): void {
    const session = this.#session;
    const { coordinator, sessions, downstreamReplicas } = session.context;
    this.isClosed = true;
    this.hasBegun = true;
    session.input.closed();
    session.access.closed();
    session.wait.closed();
    session.output.discard();
    if (session.postponed !== null) coordinator.takePostponed(session);
    clearState(session);
    sessions.pause.forget(session);
    if (session.downstream !== null) downstreamReplicas.remove(session.downstream);
    if (session.isBlocked) coordinator.unblock(session, () => undefined);
    session.destination.close?.();
    sessions.remove(session);
  }
}
