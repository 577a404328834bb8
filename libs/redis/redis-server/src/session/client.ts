import type { User } from '@kiwi/access-control';
import type { CommandInfo } from '@kiwi/commands';
import type { ReplyEncoder } from '@kiwi/resp-protocol';
import { readOnlyReplica } from '@kiwi/state-machine';
import type { ServerSettings } from '../settings.ts';
import type { ServiceName, Services } from './server-context.ts';

/** The subscriptions that PUBSUB reports: all, none, or those whose names belong to this shard. */
export type CountedShare = 'all' | 'none' | number;

/** What a client has chosen for its connection, or has said about itself. */
export class ClientAttributes {
  db = 0;
  name = '';
  libraryName = '';
  libraryVersion = '';
  /**
   * READONLY sets it. In mode `redirect`, this node then serves reads instead of redirecting them
   * to the leader.
   */
  readOnly = false;
  noEvict = false;
  noTouch = false;
  /** CLIENT CAPA REDIRECT sets it. Only the filters of CLIENT read it. */
  followsRedirects = false;
  /** CLUSTER FORWARD sets it. With shards, the client is then served as in mode `proxy`. */
  coversAllShards = false;
  /** CLIENT SCOPE sets it. It is null if the scope follows from the kind of client. */
  scope: 'node' | 'cluster' | null = null;
  /** It is null if the share follows from the kind of client. */
  countedShare: CountedShare | null = null;

  /** Runs RESET. The client library stays the same, so its name and version are kept. */
  reset(): void {
    this.db = 0;
    this.name = '';
    this.scope = null;
    this.readOnly = this.noEvict = this.noTouch = false;
  }
}

/** What a command about the server gets of the connection that has sent it. */
export interface Client<Uses extends ServiceName = ServiceName> {
  readonly context: Services<Uses>;
  readonly reply: ReplyEncoder;
  readonly address: string;
  readonly localAddress: string;
  /** The path of the Unix socket. It is null for TCP. */
  readonly unixSocket: string | null;
  readonly portKind: PortKind;
  /** Whether it stands for a client of another process. */
  readonly isProxy: boolean;
  /** The mode in which this client is served. */
  readonly mode: ServerSettings['mode'];
  readonly db: number;
  readonly attributes: { readonly libraryName: string };
  readonly access: { readonly user: User };
  readonly transactions: { readonly isRunning: boolean };
  /**
   * Delays the reply of the running command. Later commands of the client wait. Only for commands
   * with `barrier`; `reply` must not reject.
   */
  replyLater(reply: Promise<(reply: ReplyEncoder) => void>): void;
}

/**
 * The kind of port that a client has connected to. Clients do not say what they expect of a server,
 * so each kind of client is sent to its own port.
 *
 * - `main` serves in the configured mode.
 * - `cluster` serves one shard, as in mode `redirect`.
 * - `replica` serves all keys, refuses writes, and calls itself a replica.
 */
export type PortKind = 'main' | 'cluster' | 'replica';

const scriptCalls: ReadonlySet<string> = new Set(['eval', 'evalsha', 'fcall']);

/** The error line of a replica for a command that writes, or null. */
export function refusalOfReplica({ flags }: CommandInfo): string | null {
  return flags.includes('write') ? readOnlyReplica : null;
}

/** A replica runs scripts, but does not let them write. Returns null for other commands. */
export function readingCall({ name }: CommandInfo, args: readonly string[]): string[] | null {
  return scriptCalls.has(name) ? [`${name}_ro`, ...args.slice(1)] : null;
}
