import type { DataCommand } from '@kiwi/commands';
import type { RewindableReply } from '@kiwi/state-machine';
import type { Operation } from './operation.ts';

/** Records what a connection reads, for client-side caching. */
export interface ReadTracker {
  /** A command has run, and its keys are to be tracked. */
  remember(command: DataCommand, args: readonly string[]): void;
  /** A command, or a whole transaction, has ended. */
  ended(): void;
}

/** Another process, which has the real connection of a client and forwards its commands. */
export interface Forwarder {
  /** It is above 0, and the same for all clients that come over one link. */
  readonly id: number;
  /** That process's name for the client's last blocking command, by which it may put back. */
  readonly popName: string;
  /** Calls `answered` as soon as that process has shown that it is alive now, or never. */
  probe(answered: () => void): void;
  /** Calls `delivered` some time after that process has read the present reply, or never. */
  whenDelivered(delivered: () => void): void;
  /** Ends the client's wait without a reply. That process sends it again when it can. */
  dismiss(): void;
}

/** What a client does about its operations that were turned back. It is called inside `apply`. */
export interface TurnBacks {
  /** Whether one was turned back, and waits to be sent again. */
  readonly hasAny: boolean;
  /** The command has no effect and no reply. */
  command(args: readonly string[]): void;
  /** Takes an operation without data that comes after one that was turned back. */
  action(action: () => void): void;
}

/** The end of a connection, for writes that wait for a leader; see `withdrawAbandoned`. */
interface Closing {
  /** Whether the sender of this call has closed the connection, or its own side of it. */
  hasLeft(args: readonly string[]): boolean;
  /** One of its writes will not run, so its later commands must not run either. */
  withdrawn(): void;
}

/**
 * A connection, as the coordinator sees it. Replies are written to `reply` in the order in which
 * operations were submitted. The coordinator updates the three counters. The client initialises
 * them to 0 (false) and only reads them.
 */
export interface CoordinatorClient {
  readonly reply: RewindableReply;
  /** The number of submitted operations without a reply. */
  pending: number;
  /**
   * The number of those that wait for the log. While there are any, further operations queue behind
   * them.
   */
  pendingInLog: number;
  /** Whether a call of `settled` is due. */
  settling: boolean;
  /** It is null or undefined while tracking is off. */
  readonly tracking?: ReadTracker | null;
  /**
   * Reads deferred until the client has received more of its replies. Null when there are none. The
   * replica updates it; the client initialises it to null.
   */
  postponed?: Operation[] | null;
  /**
   * Whether one of its large commands is being uploaded to the log. Until `settled`, the client
   * must not submit anything else. The coordinator updates it; the client initialises it to false.
   * If undefined, its large commands become single entries, which delay all other clients.
   */
  isHeldBack?: boolean;
  /**
   * Whether the client has too many unread replies, so that its reads should be deferred. Default:
   * never.
   */
  isCongested?(): boolean;
  /**
   * Its blocking command has found nothing and waits in the replicated state. With `args`, it would
   * wait for the same at any later time.
   */
  waitBegan?(args: readonly string[]): void;
  /** Without it, the reply to a blocking pop counts as sent once it is written. */
  readonly wait?: { whenSent(settle: (isSent: boolean) => void): void };
  /** It is null or undefined for a client that is connected to this process. */
  readonly forwarder?: Forwarder | null;
  /**
   * What the messages of its next transaction or script come after, as the text of a KIWI.AFTER
   * frame. It is empty for a client that has never published, which needs no frame.
   */
  readonly publisher?: { readonly afterInLog: string };
  /**
   * The epoch of this shard in the table by which its commands are routed; see `SlotGate`. It does
   * not change while any of them is unanswered. It is undefined without shards.
   */
  readonly epoch?: number | undefined;
  /** Its user, as of the last check of a command; see `Revocations`. Default: `noStamp`. */
  readonly stamp?: string;
  /** Takes the operations that do not run here. It is null or undefined without shards. */
  readonly turnBacks?: TurnBacks | null;
  /** Whether the connection is closed, so that nobody waits for replies. */
  readonly closed?: boolean;
  /** Without it, its writes are never withdrawn. */
  readonly closing?: Closing;
  /** Sends its replies before `settled`. It is called outside `apply`, when none is pending. */
  flush?(): void;
  /**
   * It is called once per turn of the event loop in which replies were written. It flushes them and
   * may submit new operations.
   */
  settled(): void;
}
