import type { CoordinatorClient } from '@kiwi/coordinator';
import type { PendingLimit } from './pending-limit.ts';
import type { Services } from './server-context.ts';
import type { SessionOutput } from './session-output.ts';
import type { SessionReply } from './session-reply.ts';

interface GatedClient extends Pick<CoordinatorClient, 'pending' | 'postponed' | 'isHeldBack'> {
  readonly context: Services<'coordinator'>;
  readonly reply: Pick<SessionReply, 'mode'>;
  readonly destination: { isFull(): boolean };
  readonly isEnding: boolean;
}

/** What an earlier command of the client must finish before the next one runs. */
export type Barrier =
  /** It runs only after the replies before it, and may change how later commands are understood. */
  | 'order'
  /** It waits for a key, like BLPOP. */
  | 'blockingCommand'
  /** It has run and will reply later. */
  | 'laterReply'
  /** All earlier commands must have their replies, because they may run in other shards. */
  | 'shards'
  /** Another process will run it, once the client has all earlier replies. */
  | 'socketMoves'
  /** Another process reads the socket. */
  | 'socketLent'
  /** It would wait at a node that stops, and gets no reply before the connection closes. */
  | 'shutdown'
  /** It has written more documents than the search indexes have taken. */
  | 'indexing'
  /** It adds data, and eviction is behind. */
  | 'eviction'
  /** It adds data, and expired data take the memory for it. */
  | 'expiry'
  /** CLIENT PAUSE holds it. */
  | 'clientPause';

/** Why the next command of a client does not run yet. */
export type HeldBy =
  | Barrier
  /** The reply that CLIENT REPLY SKIP drops is not complete. */
  | 'skippedReply'
  /** The connection accepts no more commands. */
  | 'closing'
  /** Too many of its operations are in flight. */
  | 'pendingLimit'
  /** One of its large commands is being uploaded to the log. */
  | 'upload'
  /** The client must read earlier replies first. */
  | 'unreadReplies'
  /** The node has too much to do. */
  | 'overload';

/**
 * The one place that decides whether the next command of a client may run. Whatever changes an
 * answer calls `SessionInput.process` afterwards.
 */
export class InputGate {
  /** What later commands must wait for. */
  barrier: Barrier | null = null;
  /** The client has ended its side. Its earlier commands still run. */
  hasClientEnded = false;
  private readonly session: GatedClient;
  private readonly output: SessionOutput;
  private readonly pendingLimit: PendingLimit;

  constructor(session: GatedClient, output: SessionOutput, pendingLimit: PendingLimit) {
    this.session = session;
    this.output = output;
    this.pendingLimit = pendingLimit;
  }

  /** It is null when the next command may run. */
  get heldBy(): HeldBy | null {
    const session = this.session;
    const { pending } = session;
    if (this.barrier !== null) return this.barrier;
    if (session.reply.mode === 'skipping') return 'skippedReply';
    if (session.isEnding) return 'closing';
    if (this.pendingLimit.isReached(pending) || session.destination.isFull()) return 'pendingLimit';
    if (session.isHeldBack) return 'upload';
    if (this.output.isDraining || session.postponed !== null) return 'unreadReplies';
    return pending > 0 && session.context.coordinator.overloaded ? 'overload' : null;
  }
}
