import { mayReadKey } from '@kiwi/access-control';
import type { User } from '@kiwi/access-control';
import { keysOf } from '@kiwi/commands';
import type { DataCommand } from '@kiwi/commands';
import { NameSet } from '@kiwi/datatypes';
import { databaseCount } from '@kiwi/keyspace';
import type { ReadTracker, CoordinatorClient } from '@kiwi/coordinator';
import { encodedReply } from '../encoded-reply.ts';
import type { Redirect, Redirects } from '../processes/redirects.ts';
import type { Reader, TrackingOptions, TrackingTable } from '../tracking/tracking-table.ts';
import type { Services } from './server-context.ts';
import type { SessionOutput } from './session-output.ts';
import type { SessionReply } from './session-reply.ts';

interface TrackingClient extends CoordinatorClient {
  readonly context: Services<'tracking' | 'coordinator'> & {
    readonly sessions: {
      readonly redirects: Redirects;
      get(id: number): TrackingClient | undefined;
    };
  };
  readonly access: Readonly<{
    user: User;
    version: number;
    isFree: boolean;
    isAuthenticated: boolean;
    mayListen(): boolean;
  }>;
  readonly isEnding: boolean;
  readonly reply: SessionReply;
  readonly output: Pick<SessionOutput, 'push'>;
  readonly subscriptions: { readonly isActive: boolean };
  readonly tracking: SessionTracking | null;
}

/** The channel for invalidations in RESP2. */
const invalidationChannel = '__redis__:invalidate';
/** When more keys than this wait for a reply, the client is told to drop all of its keys. */
const heldKeysMax = 10_000;

/** The state of CLIENT TRACKING ON for one connection: which invalidations it gets, and how. */
export class SessionTracking implements Reader, ReadTracker {
  options: TrackingOptions;
  /** Whether CLIENT CACHING was called for the next command or transaction. */
  isCachingGiven = false;
  /** Whether the connection that receives the redirected invalidations has closed. */
  isRedirectionBroken = false;
  /** It is null after `stop`. */
  #activeSession: TrackingClient | null;
  readonly #table: TrackingTable;
  /** The invalidations that wait for the latest reply that holds any. Null stands for all keys. */
  #held: { keys: string[] | null } | null = null;
  /** It is null unless a client of another process receives the invalidations. */
  #distant: Redirect | null = null;
  /** The client has cached no key from before this version of its permissions. */
  #accessVersion: number;

  constructor(session: TrackingClient, options: TrackingOptions) {
    this.#activeSession = session;
    this.#table = session.context.tracking;
    this.#accessVersion = session.access.version;
    this.options = { ...options, prefixes: null };
  }

  get isActive(): boolean {
    return this.#activeSession !== null;
  }

  /** CLIENT TRACKING ON. Adds the prefixes to the connection's existing ones. */
  start(options: TrackingOptions): void {
    const prefixes =
      options.prefixes && withPrefixes(this.options.prefixes ?? [], options.prefixes);
    this.options = { ...options, prefixes };
    this.isRedirectionBroken = false;
    this.#redirectTo(this.session.context.sessions.redirects.to(options.redirect));
    this.#table.add(this);
  }

  /** Lets go of the connection, because the table may list this reader for a long time yet. */
  stop(): void {
    this.#activeSession = null;
    this.#redirectTo(null);
    this.#table.remove(this);
  }

  get isRunning(): boolean {
    return this.isActive && this.session.context.coordinator.running === this.session;
  }

  remember(command: DataCommand, args: readonly string[]): void {
    const { prefixes, choice } = this.options;
    if (!this.isActive || prefixes !== null || !command.flags.includes('readonly')) return;
    // The keys of a script are tracked by the commands that it calls.
    if (command.group === 'scripting') return;
    if (choice !== 'all' && this.isCachingGiven !== (choice === 'optIn')) return;
    for (const key of keysOf(command, args)) this.#table.remember(key, this);
  }

  ended(): void {
    this.isCachingGiven = false;
  }

  /** Keeps the invalidations from now on until the returned function is called. */
  holdInvalidations(): () => void {
    const held: { keys: string[] | null } = (this.#held = { keys: [] });
    const session = this.session;
    return () => {
      if (this.#held === held) this.#held = null;
      // The session has another tracking if its shard has moved away meanwhile.
      const { tracking } = session;
      if (tracking !== null && held.keys?.length !== 0) tracking.notify(held.keys);
    };
  }

  admits(key: string, databases: number): boolean {
    if (!this.isActive) return false;
    const { isFree, isAuthenticated, user, version } = this.session.access;
    if (isFree) return true;
    for (let db = 0; isAuthenticated && db < databaseCount; db++)
      if ((databases & (1 << db)) !== 0 && mayReadKey(user, db, key)) return true;
    // The client may have cached the key while it was allowed to read it.
    if (version !== this.#accessVersion) this.invalidate(null);
    this.#accessVersion = version;
    return false;
  }

  invalidate(keys: readonly string[] | null): void {
    const held = this.#held;
    if (held === null) this.notify(keys);
    else if (keys === null || (held.keys?.length ?? 0) + keys.length > heldKeysMax)
      held.keys = null;
    else held.keys?.push(...keys);
  }

  protected notify(keys: readonly string[] | null): void {
    if (!this.isActive) return;
    const {
      session,
      options: { redirect },
    } = this;
    if (redirect === 0) return pushInvalidation(session, keys, false);
    if (this.#distant !== null) {
      return this.#distant.invalidate(keys, (isDelivered) => {
        if (!isDelivered && this.isActive && this.options.redirect === redirect) this.#broken();
      });
    }
    const target = session.context.sessions.get(redirect);
    if (target === undefined || target.isEnding) this.#broken();
    else pushInvalidation(target, keys, true);
  }

  protected get session(): TrackingClient {
    return this.#activeSession as TrackingClient;
  }

  #redirectTo(distant: Redirect | null): void {
    if (this.#distant !== null) this.#distant.users--;
    if (distant !== null) distant.users++;
    this.#distant = distant;
  }

  #broken(): void {
    this.isRedirectionBroken = true;
    if (this.session.reply.protocol === 2) return;
    const message = encodedReply(3, (encoder) => {
      encoder.push(2);
      encoder.bulk('tracking-redir-broken');
      encoder.integer(this.options.redirect);
    });
    this.session.output.push(message);
  }
}

export function pushInvalidation(
  target: TrackingClient,
  keys: readonly string[] | null,
  isRedirected: boolean,
): void {
  const { protocol } = target.reply;
  // In RESP2, a connection may redirect to itself and then subscribe.
  if (protocol === 2 && !(isRedirected && target.subscriptions.isActive)) return;
  const head = protocol === 2 ? ['message', invalidationChannel] : ['invalidate'];
  const message = encodedReply(protocol, (encoder) => {
    encoder.push(head.length + 1);
    for (const word of head) encoder.bulk(word);
    if (keys === null) return encoder.null();
    encoder.array(keys.length);
    for (const key of keys) encoder.bulk(key);
  });
  target.output.push(message);
}

/** Adds prefixes. No prefix at all means all keys. They are sorted, as in Redis. */
function withPrefixes(present: readonly string[], added: readonly string[]): readonly string[] {
  return [...new NameSet([...present, ...(added.length === 0 ? [''] : added)])].sort();
}
