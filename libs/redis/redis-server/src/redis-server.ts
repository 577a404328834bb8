import type { ServerFacts } from '@kiwi/coordinator';
import { keepAlive, pause } from '@kiwi/kernel';
import type { Cancel, Clock } from '@kiwi/kernel';
import { protectedModeText } from './access/access-control.ts';
import { serveClientTopics } from './commands/connection/serve-client-topics.ts';
import { serveSettings } from './commands/server/compare-settings.ts';
import { serveRewrite } from './commands/server/config-rewrite.ts';
import { serveParameters } from './commands/server/config.ts';
import type { Connection } from './connection/connection.ts';
import { InProcessConnection } from './connection/in-process-connection.ts';
import type { InProcessClient, InProcessLine } from './connection/in-process-connection.ts';
import { SocketConnection } from './connection/socket-connection.ts';
import type { ClientSocket } from './connection/socket-connection.ts';
import { createServerContext } from './create-server-context.ts';
import { closeClients, finishJobs } from './drain-clients.ts';
import { environmentOf } from './environment/server-environment.ts';
import { limitReached } from './listener/pending-connections.ts';
import type { SavedBacklog } from './replication/backlog.ts';
import { startServerCron } from './server-cron.ts';
import type { Follower, RedisServerOptions } from './server-options.ts';
import type { CallWatches } from './session/call-watches.ts';
import type { PortKind } from './session/client.ts';
import type { ServerContext } from './session/server-context.ts';
import { moveSession } from './session/session-reset.ts';
import { Session } from './session/session.ts';
import type { Shards } from './session/shards.ts';

/** How long a new client waits for the first copy of the users, and how often it looks. */
const usersWaitMs = 5_000;
const usersLookMs = 50;
const usersUnknown = 'LOADING This node has not reached shard 0 yet';
/** The Redis protocol of a node: accepts connections and runs their sessions. */
export class RedisServer {
  readonly context: ServerContext;
  /** For `CoordinatorOptions.server`. */
  readonly facts: ServerFacts;
  readonly #follower: Follower | null;
  readonly #watches: CallWatches | null;
  /** Unlike `context.clock`, it goes on after the server has stopped. */
  readonly #clock: Clock;
  #stopCron: Cancel | null = null;
  /** It gets the clients that were still waiting for their admission at the `handOver`. */
  #successor: RedisServer | null = null;

  /** Callbacks keep `options`. With the predecessor in it, no former server would be freed. */
  constructor({ predecessor, ...options }: RedisServerOptions) {
    this.#clock = environmentOf(options).clock;
    this.#watches = options.watches ?? null;
    this.context = createServerContext(options, predecessor ?? null);
    this.facts = factsOf(this.context);
    if (this.context.shards === null) serveClientTopics(this.context.members, this.context);
    serveParameters(this.context);
    serveRewrite(this.context);
    serveSettings(this.context);
    this.#follower = options.followerFor?.(this.context) ?? null;
  }

  start(): void {
    this.#stopCron = startServerCron(this.context, this.#watches);
    this.#follower?.start();
    void this.context.access.configured.start();
  }

  /**
   * Adds a RESP connection, either over TCP or over the Unix socket at this path. The listener must
   * allow half-open sockets, because a client may end its side first.
   */
  attach(
    socket: ClientSocket,
    unixSocket: string | null = null,
    portKind: PortKind = 'main',
  ): void {
    if (this.#successor !== null) return this.#successor.attach(socket, unixSocket, portKind);
    const { access, settings, pendingConnections, shards } = this.context;
    if (shards?.users.areKnown === false)
      return void this.#attachLater(socket, shards, () =>
        this.attach(socket, unixSocket, portKind),
      );
    const hasPlace = pendingConnections.leave(socket);
    const isAdmitted = unixSocket !== null || access.admits(socket.remoteAddress);
    const refusal = this.#accept(isAdmitted, hasPlace);
    if (refusal !== null) return pendingConnections.refuse(socket, refusal);
    socket.setNoDelay(true);
    keepAlive(socket, settings.tcpKeepaliveS);
    this.#serve(new SocketConnection(socket, unixSocket), unixSocket, portKind);
  }

  /** Adds a client in this process. It has the same users and limits as any other. */
  connectInProcess(client: InProcessClient): InProcessLine {
    const { access, statistics, shards } = this.context;
    const connection = new InProcessConnection(client);
    const refusal =
      shards?.users.areKnown === false
        ? usersUnknown
        : this.#accept(access.admits(client.remote.host), false);
    if (refusal === null) {
      this.#serve(connection).attributes.coversAllShards = client.coversAllShards === true;
    } else {
      statistics.connectionsRejected++;
      connection.write(`-${refusal}\r\n`);
      connection.end();
    }
    return connection;
  }

  #serve(
    connection: Connection,
    unixSocket: string | null = null,
    portKind: PortKind = 'main',
  ): Session {
    const destinationOf = this.context.shards?.routing.destinationOf;
    const session = new Session(this.context, connection, { unixSocket, portKind, destinationOf });
    this.context.sessions.add(session);
    session.listen();
    return session;
  }

  /** Counts a new client. Returns an error line if it is not served. */
  #accept(isAdmitted: boolean, hasPlace: boolean): string | null {
    const { statistics, pendingConnections } = this.context;
    statistics.connectionsReceived++;
    if (!isAdmitted) return `DENIED ${protectedModeText}`;
    return !hasPlace && pendingConnections.isFull ? limitReached : null;
  }

  /** Nobody can be admitted before this process has learned the users from shard 0. */
  async #attachLater(socket: ClientSocket, { users }: Shards, attach: () => void): Promise<void> {
    const { clock, pendingConnections } = this.context;
    socket.on('error', () => socket.destroy());
    pendingConnections.hold(socket);
    for (let ms = 0; ms < usersWaitMs && !users.areKnown; ms += usersLookMs)
      await pause(clock, usersLookMs);
    if (socket.destroyed) return;
    if (users.areKnown) attach();
    else pendingConnections.refuse(socket, usersUnknown);
  }

  /** Stops, and leaves the connections to a server that has this one as its `predecessor`. */
  handOver(successor: RedisServer): void {
    this.#successor = successor;
    this.#stopTimers();
    this.context.extension?.stop();
    // The events were those of the member that has left.
    this.context.statistics.latency.reset([]);
    for (const session of this.context.sessions) moveSession(session, successor.context);
  }

  /** Records how long it took to make log entries durable, for LATENCY. */
  logWritten(ms: number): void {
    const { statistics, settings } = this.context;
    const threshold = settings.latencyMonitorThresholdMs;
    if (threshold > 0 && ms >= threshold) statistics.latency.note('log-fsync', ms);
  }

  /** Returns what the next incarnation needs as `savedBacklog`, or null if there is no stream. */
  saveBacklog(): SavedBacklog | null {
    return this.context.downstreamReplicas.save();
  }

  /**
   * Prepares for `stop`: hands out no more jobs, and serves everything else until each worker has
   * asked for its next job, or has had `jobMs` for its last one. Some workers survive a lost
   * connection only while they wait. A job may open new connections, so keep the ports open.
   *
   * @param areOthersDone is asked while no job is left here, about the machine's other processes
   */
  finishJobs(jobMs: number, areOthersDone = () => true): Promise<void> {
    return finishJobs(this.context, this.#clock, jobMs, areOthersDone);
  }

  /** Answers all received commands and closes all connections. No timer is left afterwards. */
  async stop(timeoutMs: number): Promise<void> {
    this.#stopTimers();
    this.context.access.configured.stop();
    await closeClients(this.context, this.#clock, timeoutMs);
    this.context.pendingConnections.close();
    this.context.extension?.stop();
    this.context.clock.stop();
  }

  #stopTimers(): void {
    this.#stopCron?.();
    this.#follower?.stop();
  }
}

function factsOf({ settings, extension, pubsub }: ServerContext): ServerFacts {
  return {
    get busyAfterMs() {
      return settings.busyReplyThresholdMs;
    },
    get lagMs() {
      return extension?.lagMs ?? 0;
    },
    subscribers: pubsub.census.forScripts,
  };
}
