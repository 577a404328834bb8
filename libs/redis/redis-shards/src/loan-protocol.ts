/**
 * The first process of a machine lends the sockets of busy clients to the other processes, so that
 * one address can use all cores. The session stays where it is, and so do its id, its limits and
 * everything that other clients can ask about it. The borrower runs only commands that need nothing
 * but their keys, and returns the socket before any other.
 *
 * Invariants:
 *
 * - One process at a time reads and writes a socket.
 * - A socket changes hands only when all its commands are answered and their replies are sent. The
 *   input that has been read and not run goes with it.
 * - The lost writes of a client go with it too, so that they are fenced before its next command.
 * - If the borrower ends, nobody knows what it has read, and so the connection is closed.
 */
import type { ClientSocket, Session } from '@kiwi/redis-server';
import type { Fence } from '@kiwi/state-machine';

type Traffic = Session['traffic'];

/** A place that may still hold a write which the client has given up. */
export interface LostWrite {
  readonly shard: number;
  readonly fence: Fence;
}

/** What a borrower needs to know about a client. */
export interface LentClient {
  readonly id: number;
  readonly attributes: Pick<
    Session['attributes'],
    'db' | 'name' | 'readOnly' | 'noTouch' | 'noEvict'
  >;
  readonly userName: string;
  /** The user in the form of `describedUser`. The borrower's copy must be the same. */
  readonly user: string;
  readonly protocol: 2 | 3;
  readonly traffic: Traffic;
}

/** The messages between two processes arrive in order. `loan` is unique in its lender's run. */
export type LoanMessage =
  /** It carries the handle of a socket. Node.js drops such a message if the handle is lost. */
  | { readonly type: 'socket'; readonly loan: number }
  | {
      readonly type: 'lend';
      readonly loan: number;
      readonly client: LentClient;
      readonly input: Uint8Array;
    }
  /** The borrower is to return the socket, or to close it. */
  | { readonly type: 'recall' | 'close'; readonly loan: number }
  /** The borrower has not touched the socket. `failure` says why no socket can be passed. */
  | { readonly type: 'declined'; readonly loan: number; readonly failure?: string }
  | {
      readonly type: 'returned';
      readonly loan: number;
      readonly input: Uint8Array;
      readonly traffic: Traffic;
      readonly lostWrites: readonly LostWrite[];
    }
  | { readonly type: 'closed'; readonly loan: number }
  /** What CLIENT LIST shows of each loan's client. */
  | { readonly type: 'traffic'; readonly loans: readonly (readonly [number, Traffic])[] };

/** How the processes of a machine share a socket. */
export interface SocketSharing {
  /**
   * Stops reading a paused socket until it is resumed, and passes on what its stream holds. Returns
   * a handle for another process, or null if the socket cannot be shared, as with TLS.
   */
  suspend(socket: ClientSocket): object | null;
  /** Returns a paused socket. To destroy it closes only this process's descriptor. */
  open(handle: object): ClientSocket;
  /** Closes a handle that this process has received and not opened. */
  discard(handle: object): void;
}

/** The way to the other processes of this machine. The application implements it. */
export interface Siblings {
  readonly sockets: SocketSharing;
  /** The number of processes, with this one. */
  readonly count: number;
  /** Whether nothing says that the process of this shard is dead or hangs. */
  isUp(shard: number): boolean;
  send(shard: number, message: LoanMessage, handle?: object): void;
}

/** The part of a router that moves its client's socket between processes. */
export interface SocketMover {
  /** See `Destination.loanEnded`. A loan counts as a command without a reply. */
  readonly loanEnded: Promise<void> | null;
  movesBefore: NonNullable<Session['destination']['movesBefore']>;
  /** The session has sent replies. */
  progressed(): void;
  closed(): void;
}

/** Whether the client has all its replies, so that another process may write the next. */
export function isQuiet(session: Session): boolean {
  session.flush();
  return session.unanswered === 0 && session.output.isEmpty && session.outputBufferBytes === 0;
}
