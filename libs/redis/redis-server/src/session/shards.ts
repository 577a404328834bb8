/** What sessions need in a cluster with several shards. `@kiwi/redis-shards` implements it. */
import type { Forwarder } from '@kiwi/coordinator';
import type { RequestParser } from '@kiwi/resp-protocol';
import type { ClusterMap, PinnedList, Shard } from '@kiwi/sharding';
import type { RewindableReply, Ticket } from '@kiwi/state-machine';
import type { ClusterUsers } from '../access/configured-users.ts';
import type { Stamp } from '../pubsub/order/stamp.ts';
import type { RegisteredCommand } from './command-registry.ts';
import type { Session } from './session.ts';

/** The shard of this process, and what it knows of the others. */
export interface Shards extends Shard {
  readonly machine: number;
  /** The process serves no client unless the logs of the shards have the same list. */
  readonly pinnedDatabases: PinnedList;
  readonly map: ClusterMap;
  /** Whether this process is a voter of its shard and has the data. Otherwise it only forwards. */
  readonly isServing: boolean;
  readonly users: SharedUsers;
  readonly routing: Routing;
}

/** The users of the cluster are in the log of shard 0. Every process has a copy. */
export interface SharedUsers extends ClusterUsers {
  /** For how long every attempt to fetch them has failed. It is 0 after a success. */
  readonly failingMs: number;
  /** Fetches every change up to now. Resolves with an error line or null. */
  refresh(): Promise<string | null>;
  /** Makes all processes that can be reached fetch them. */
  refreshEverywhere(): Promise<void>;
}

export interface Routing {
  /** The sessions in this shard for clients of other processes. */
  readonly guests: readonly Session[];
  routerFor(session: Session): Router;
  /** Returns a source of client ids that no other process uses. It repeats them after a while. */
  clientIds(startedMs: number): () => number;
  /** The process stops, so all guests must go on elsewhere. */
  close(): void;
}

/** A command runs in this process or in another one, must come again, or has got an error. */
export type Placement = 'here' | 'away' | 'later' | 'refused';

/** Takes the commands of one client to their shards. */
export interface Router {
  /** CLUSTER FORWARD sets it. Then the client is served as in mode `proxy`. */
  forwardsAll: boolean;
  /** Whether the client finds the shards itself, as with Redis Cluster. */
  readonly redirects: boolean;
  /** Whether the command that was placed last uses pinned databases. */
  readonly isPlacedAsPinned: boolean;
  /** The messages that wait for the confirmation of a subscription, or null. */
  readonly heldMessages: string[] | null;
  /** The replies that other processes owe, and those that must come after them. */
  readonly order: {
    readonly length: number;
    readonly isFull: boolean;
    add(write: () => void): void;
    /** Writes the replies whose turn has come. */
    deliver(): void;
  };
  /** Hears which keys this process watches for the client. */
  readonly transactions: { watching(keys: readonly string[]): void; unwatch(): void };
  /** It sets the session's barrier for a command that must come again later. */
  place(command: RegisteredCommand, args: readonly string[]): Placement;
  /** An EVAL to run instead of an EVALSHA whose shard may lack the script, or null. */
  withScript(command: RegisteredCommand, args: readonly string[]): string[] | null;
  /** Sends the command that was placed `away`. `parser` holds its frame. */
  send(command: RegisteredCommand, args: string[], parser: RequestParser): void;
  /**
   * Ends a wait in another process with this reply, and resolves with whether that came before any
   * other end. Returns null when there is no such wait.
   */
  unblock(ending: (reply: RewindableReply) => void): Promise<boolean> | null;
  /** Runs CLIENT UNBLOCK and replies, if the id is of another process. Returns whether it is. */
  unblockDistant(id: string, reason: string): boolean;
  /**
   * Passes a question of the client's `Inbox` to its guest. Returns false if none can answer, and
   * null if the route's messages come from the member in this process.
   */
  askToReach(route: string, position: number): boolean | null;
  /** The client's guests must get its state again. */
  stateChanged(): void;
  /** Lets the shards go on whose replies the client can take by now. */
  resume(): void;
  /** Drops the client's guests and calls. */
  close(): void;
}

/** The subscriptions that PUBSUB reports: all, none, or those whose names belong to this shard. */
export type CountedShare = 'all' | 'none' | number;

/** The link from a session in this shard to the process of its client. */
export interface Guest {
  /** It is null if the client's process runs a release that answers no probes. */
  readonly forwarder: Forwarder | null;
  readonly countedShare: CountedShare;
  /** The ticket of the next write. It is null when the sender will never repeat that write. */
  readonly ticket: Ticket | null;
  /** Takes what is no reply to the client's process. */
  readonly messages: {
    push(encoded: string): void;
    deliver(encoded: string, stamp: Stamp | null): void;
    invalidate(keys: readonly string[] | null): void;
    /** A message of the client has got this position. */
    published(route: string, position: number): void;
  };
  /** Handles a request of the client's process that is no command. Returns false for others. */
  handle(args: readonly string[]): boolean;
  /** Returns the ticket of the present command, if it has one. */
  takeTicket(): Ticket | null;
  /** Submits a write or a transaction so that it runs only once, whichever members submit it. */
  writeOnce(
    ticket: Ticket,
    calls: readonly (readonly string[])[],
    transaction?: { readonly watcher: number | null },
  ): void;
  /** Tells the client's process how to continue a wait at another member. */
  waitBegan(args: readonly string[]): void;
  /** Call it when operations have been answered. */
  settled(): void;
}
