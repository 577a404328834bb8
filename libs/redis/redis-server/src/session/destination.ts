import type { RewindableReply } from '@kiwi/state-machine';
import type { RegisteredCommand } from './command-registry.ts';
import type { TransactionQueue } from './transaction-queue.ts';

/** Where a command goes. Apart from the three below, only its destination understands a route. */
export type Route = number | object;
/** The command runs on this node. */
export const here = -1;
/** The command must come again when the session's barrier has fallen. */
export const later = -2;
/** The command has got its error, or needs no reply. */
export const refused = -3;

/** Where the commands of a session run: all on this node (`LocalDestination`), or in shards. */
export interface Destination {
  /** Whether this node has the feeds of all commands, so that it can check permissions at once. */
  readonly hasAllFeeds: boolean;
  /** The number of commands without a reply. */
  readonly unanswered: number;
  /** Whether it takes no command before some are answered. `PendingLimit` guards this node. */
  isFull(): boolean;
  /** Whether the client finds the nodes itself, as with Redis Cluster. */
  redirects(): boolean;
  /** Whether a follower in mode `redirect` may send this call to its leader. */
  mayRedirect(command: RegisteredCommand, args: readonly string[], db: number): boolean;
  place(command: RegisteredCommand, args: readonly string[]): Route;
  /** Returns the call in a form that means the same wherever it runs, usually `args` itself. */
  portableCall(command: RegisteredCommand, args: string[], route: Route): string[];
  /** The session's parser holds the frame of the command. */
  execute(command: RegisteredCommand, args: string[], route: Route): void;
  /** Answers a command that was not admitted. */
  reject(command: RegisteredCommand, line: string): void;
  watch(watcher: number, keys: readonly string[]): void;
  unwatch(watcher: number | null): void;
  /** Submits a transaction whose EXEC runs on this node. That ends its watch. */
  commit(queue: TransactionQueue, watcher: number | null): void;
  /** Writes a reply as soon as the earlier ones are written. */
  answer(write: () => void): void;
  /** Holds the session's next command until all earlier ones are answered. */
  holdUntilAnswered(): void;
  /** Takes a question of the client's `Inbox`. Returns false if nobody can answer it. */
  askToReach(route: string, position: number): boolean;

  // Only a destination that reaches beyond this node has the rest.

  /** It is null unless another process has the client's socket, and resolves when that ends. */
  readonly loanEnded?: Promise<void> | null;
  /** Whether the socket goes to another process before this call. It then sets the barrier. */
  movesBefore?(command: RegisteredCommand, args: readonly string[]): boolean;
  /** Writes the replies whose turn has come. */
  deliver?(): void;
  /** Takes the completed replies from the session, if earlier ones are still to come. */
  divert?(): void;
  /** Goes on with the replies that the client can take by now. */
  resume?(): void;
  /** Tells the shards that the client has left, so that they withdraw what waits for a leader. */
  clientLeft?(): void;
  /** Gives the client's new stamp to the proxies that send it messages. */
  stampChanged?(): void;
  /** For a proxy: whether the client that has sent this call has left its own process. */
  hasLeft?(args: readonly string[]): boolean;
  /** For a proxy: whether it serves many clients. */
  readonly isShared?: boolean;
  /** Drops the client's calls and state. */
  close?(): void;
  /**
   * Ends a wait elsewhere with this reply, and resolves with whether that came before any other
   * end. Returns null when there is no such wait.
   */
  unblock?(ending: (reply: RewindableReply) => void): Promise<boolean> | null;
}
