import { dataCommands } from '@kiwi/commands';
import { noPeers } from '@kiwi/coordinator';
import { onSharedTimer, pause, stoppableClock } from '@kiwi/kernel';
import type { Cancel, Clock, Logger } from '@kiwi/kernel';
import { slotCount } from '@kiwi/keyspace';
import type { Keyspace } from '@kiwi/keyspace';
import type { MemoryCapacity, Coordinator } from '@kiwi/coordinator';
import { protectedModeText } from './access/access-control.ts';
import type { UserFile } from './access/configured-users.ts';
import { ClusterParameters, parameterLogOf } from './cluster-parameters.ts';
import { serveClientTopics } from './commands/connection/serve-client-topics.ts';
import { adoptEdits } from './commands/server/cluster-config.ts';
import { serveRewrite } from './commands/server/config-rewrite.ts';
import { serveParameters } from './commands/server/config.ts';
import { withSessionFieldsets } from './commands/connection/fieldset-commands.ts';
import { sessionCommands } from './commands/session-commands.ts';
import type { Connection } from './connection/connection.ts';
import { InProcessConnection } from './connection/in-process-connection.ts';
import type { InProcessClient, InProcessLine } from './connection/in-process-connection.ts';
import { SocketConnection } from './connection/socket-connection.ts';
import type { ClientSocket } from './connection/socket-connection.ts';
import { createAccessControl } from './create-access-control.ts';
import { environmentOf } from './environment/server-environment.ts';
import type { ServerEnvironment } from './environment/server-environment.ts';
import type { Extension } from './extension.ts';
import { limitReached, PendingConnections } from './listener/pending-connections.ts';
import { ServerMemory } from './memory/server-memory.ts';
import type { DiskSettingsOf } from './memory/server-memory.ts';
import type { NodeView } from './node-view.ts';
import { KeyspaceNotifications } from './notifications/keyspace-notifications.ts';
import { serveSettings } from './commands/server/compare-settings.ts';
import { withoutCheckpoints } from './persistence-view.ts';
import type { PersistenceView } from './persistence-view.ts';
import { clientIds } from './processes/client-ids.ts';
import type { MemberLinks } from './processes/member-processes.ts';
import { MemberProcesses } from './processes/member-processes.ts';
import { memberOf, noPubSubPeers } from './pubsub/member.ts';
import type { PubSubPeers } from './pubsub/member.ts';
import { PubSub } from './pubsub/pubsub.ts';
import { Backlog } from './replication/backlog.ts';
import type { SavedBacklog } from './replication/backlog.ts';
import type { FullSyncSource } from './replication/downstream-replica.ts';
import { DownstreamReplicas } from './replication/downstream-replicas.ts';
import { SentinelMaster } from './sentinel/sentinel-master.ts';
import { ServerShutdown } from './server-shutdown.ts';
import type { ShutdownOptions } from './server-shutdown.ts';
import { auditCall, isAudited } from './session/audited-calls.ts';
import type { CallWatches } from './session/call-watches.ts';
import { ClientEviction } from './session/client-eviction.ts';
import type { PortKind } from './session/client.ts';
import { CommandRegistry } from './session/command-registry.ts';
import type { ServerContext } from './session/server-context.ts';
import type { Audit } from './session/server-services.ts';
import type { SessionCommand } from './session/session-command.ts';
import { SessionRegistry } from './session/session-registry.ts';
import { isStranded } from './session/session-wait.ts';
import { Session } from './session/session.ts';
import type { Shards } from './session/shards.ts';
import type { ConfigFile, ServerSettings } from './settings.ts';
import { CommandObserver } from './statistics/command-observer.ts';
import { ScriptCalls } from './statistics/script-calls.ts';
import { ServerStatistics } from './statistics/server-statistics.ts';
import { TrackingTable } from './tracking/tracking-table.ts';

/** Takes the data of the Redis that REPLICAOF names into the log; see `@kiwi/redis-following`. */
export interface Follower {
  start(): void;
  stop(): void;
}

/** Each part of the environment is the real one by default. */
export interface RedisServerOptions extends Partial<ServerEnvironment> {
  readonly coordinator: Coordinator;
  readonly keyspace: Keyspace;
  readonly node: NodeView;
  /** Only a cluster with several shards has this. */
  readonly shards?: Shards | null;
  /**
   * The server of this process whose shard has moved away. This one shares everything about
   * clients with it, and gets them by its `handOver`. Both must have the same `settings`. This
   * one also goes on with its timers.
   */
  readonly predecessor?: ServerContext | null;
  /** Without it there are no checkpoints, and SAVE is rejected. */
  readonly persistence?: PersistenceView;
  /** The other nodes, for pub/sub. Default: none. */
  readonly pubSubPeers?: PubSubPeers;
  /** The way to the other members. Default: there are none. */
  readonly memberLinks?: MemberLinks;
  /** Whether the ids of clients name their node. By default, they count from 1 without shards. */
  readonly hasClusterWideIds?: boolean;
  /** CONFIG SET changes them. */
  readonly settings: ServerSettings;
  /** How much data this node can hold. Default: only `maxmemory` is a limit. */
  readonly memoryCapacity?: MemoryCapacity;
  /** Default: the keyspace keeps the settings that it has. */
  readonly diskSettingsOf?: DiskSettingsOf;
  readonly logger: Logger;
  /** CONFIG REWRITE writes to it, and is rejected without it. */
  readonly configFile?: ConfigFile;
  /** Creates the files for Redis replicas, which cannot begin to follow without it. */
  readonly fullSync?: FullSyncSource;
  /** What `saveBacklog` returned when this node stopped. */
  readonly savedBacklog?: SavedBacklog | null;
  /** The server reads its users from it at the start. ACL LOAD and ACL SAVE need it. */
  readonly userFile?: UserFile;
  /** Tells the next start whether the configured users have changed. */
  readonly usersRecord?: UserFile;
  /** The same for the configured values of cluster-wide parameters. */
  readonly parametersRecord?: UserFile;
  readonly audit?: Audit;
  readonly watches?: CallWatches | null;
  /** Without it, this node brings no data from a followed Redis. */
  readonly followerFor?: (context: ServerContext) => Follower;
  /** Without it, this node has no search. */
  readonly extension?: {
    readonly commands: readonly SessionCommand[];
    readonly create: (context: ServerContext, predecessor: Extension | null) => Extension;
  };
  /**
   * It is called at most once, for SHUTDOWN. The process should then stop as for a signal. Without
   * it, SHUTDOWN is rejected.
   */
  readonly onShutdown?: (options: ShutdownOptions) => void;
}

const ignore = (): void => undefined;
const noAudit: Audit = {
  authenticationFailed: ignore,
  parameterSet: ignore,
  clientKilled: ignore,
  commandSent: ignore,
};

/** How long a new client waits for the first copy of the users, and how often it looks. */
const usersWaitMs = 5_000;
const usersLookMs = 50;
const usersUnknown = 'LOADING This node has not reached shard 0 yet';
const idleSweepMs = 1_000;
const switchNoticeMs = 2_000;
/** Time for a worker that asks for its next job before it acknowledges the last, as Celery does. */
const prefetchMs = 2_000;

/** The Redis protocol of a node: accepts connections and runs their sessions. */
export class RedisServer {
  readonly context: ServerContext;
  readonly #follower: Follower | null;
  readonly #watches: CallWatches | null;
  /** Unlike `context.clock`, it goes on after the server has stopped. */
  readonly #clock: Clock;
  #cancelSweep: Cancel | null = null;
  /** It gets the clients that were still waiting for their admission at the `handOver`. */
  #successor: RedisServer | null = null;

  /** Callbacks keep `options`. With the predecessor in it, no former server would be freed. */
  constructor({ predecessor, ...options }: RedisServerOptions) {
    const { shards = null, keyspace, coordinator, settings, logger } = options;
    const { stateMachine } = coordinator;
    const environment = environmentOf(options);
    const { random, process } = environment;
    this.#clock = environment.clock;
    const clock = predecessor?.clock ?? stoppableClock(environment.clock);
    const { now, wallClock, atEndOfTurn } = clock;
    const statistics =
      predecessor?.statistics ?? new ServerStatistics(process, wallClock, settings);
    const { startedMs } = statistics;
    const parameters =
      predecessor?.parameters ??
      new ClusterParameters(
        shards?.users.parameters ?? parameterLogOf(coordinator),
        settings,
        options.parametersRecord ?? null,
        logger,
      );
    parameters.log.copy.onChanged = () => {
      parameters.enforce();
      // The next command of the log must notify. The limits of memory follow at their next tick.
      this.context.notifications.refresh();
    };
    stateMachine.executor.useEncodingLimits(settings);
    const links = options.memberLinks ?? noPeers;
    const members = new MemberProcesses(links, options.node, clock, shards?.peers.handlers);
    const processes = shards?.peers ?? members;
    const ids =
      shards || options.hasClusterWideIds ? clientIds(processes.self, wallClock()) : undefined;
    const sessions = predecessor?.sessions ?? new SessionRegistry(clock, processes, ids);
    const backlog = new Backlog();
    const persistence = options.persistence ?? withoutCheckpoints(startedMs);
    coordinator.longScripts.busyAfterMs = () => settings.busyReplyThresholdMs;
    const commands = new CommandRegistry(
      [...dataCommands.map(withSessionFieldsets), ...(stateMachine.scripts?.commands ?? [])],
      [...sessionCommands, ...(options.extension?.commands ?? [])],
    );
    const watches = (this.#watches = options.watches ?? null);
    for (const command of commands.all) {
      for (const one of command.subcommands?.values() ?? [command])
        one.watch = watches?.watchOf(one) ?? null;
    }
    const { lookups } = keyspace;
    if (shards !== null) statistics.slotMicroseconds ??= new Float64Array(slotCount);
    const observer = new CommandObserver({ commands, settings, statistics, lookups, now });
    stateMachine.executor.observe(observer);
    stateMachine.scripts?.observe(
      new ScriptCalls({
        coordinator,
        commands,
        settings,
        statistics,
        lookups,
        watches,
        now,
        audit(name, args) {
          const { running } = coordinator;
          if (running instanceof Session && isAudited(name)) auditCall(running, name, args);
        },
      }),
    );
    const hasCaughtUp = () => this.context.access.catchUp.isDone;
    const member = memberOf(coordinator, options.pubSubPeers ?? noPubSubPeers, shards, hasCaughtUp);
    predecessor?.pubsub.moveTo(member, logger);
    const pubsub = predecessor?.pubsub ?? new PubSub(member, atEndOfTurn, logger);
    coordinator.subscribers.source = pubsub.census.forScripts;
    coordinator.subscribers.allChanged();
    coordinator.onStateReplaced = () => pubsub.missed();
    coordinator.onLeader(() => pubsub.census.leaderChanged());
    const tracking = new TrackingTable(keyspace, settings, queueMicrotask);
    const clients = () => [...sessions, ...(shards?.routing.sessions ?? [])];
    const evicting = { clients, memory: coordinator.memory, process, settings, statistics, logger };
    predecessor?.clientEviction.moveTo(evicting);
    const clientEviction = predecessor?.clientEviction ?? new ClientEviction(evicting);
    const memory = new ServerMemory({
      keyspace,
      coordinator,
      sessions,
      backlog,
      process,
      pubsub,
      tracking,
      logger,
      unread: clientEviction.unread,
      held: predecessor?.memory.held ?? { transactions: 0, watches: 0 },
      diskSettingsOf: options.diskSettingsOf ?? null,
    });
    memory.refreshBudget();
    coordinator.memory.limit(settings, options.memoryCapacity, clientEviction.enforce);
    stateMachine.onPublished = (publication) => {
      const { running } = coordinator;
      const sender = running instanceof Session ? running.publisher : null;
      pubsub.deliverLogged(publication, sender);
    };
    options.coordinator.onLeaderLost(() => tracking.invalidateAll());
    options.coordinator.stateMachine.slots.onReleased = (range) => tracking.slotsLeft(range);
    const sentinelMaster = new SentinelMaster({
      node: options.node,
      pubsub,
      settings,
      later: (task) => void clock.schedule(switchNoticeMs, task),
    });
    coordinator.onLeader(() => sentinelMaster.leaderChanged());
    if (stateMachine.scripts !== null) {
      stateMachine.scripts.liveSubscribers = pubsub.census.forScripts;
      stateMachine.scripts.onDenied = (denial) => {
        // Every node runs the script, but only one is connected to its client.
        const { running } = coordinator;
        if (running instanceof Session) running.access.scriptDenied(denial);
      };
    }
    this.context = {
      ...environment,
      extension: null,
      clock,
      coordinator,
      keyspace,
      node: options.node,
      members,
      shards,
      persistence,
      shutdown: new ServerShutdown({ persistence, stop: options.onShutdown ?? null, logger }),
      settings,
      logger,
      commands,
      sessions,
      pendingConnections:
        predecessor?.pendingConnections ??
        new PendingConnections({ settings, sessions, statistics, clock }),
      parameters,
      setParameters: predecessor?.setParameters ?? new Set(),
      configFile: options.configFile ?? null,
      access: createAccessControl(
        options,
        commands.table,
        sessions,
        { clock, process },
        predecessor,
      ),
      pubsub,
      sentinelMaster,
      notifications: new KeyspaceNotifications(keyspace, pubsub, settings),
      tracking,
      downstreamReplicas: new DownstreamReplicas({
        coordinator,
        backlog,
        statistics,
        settings,
        logger,
        clock,
        random,
        fullSync: options.fullSync ?? null,
        savedBacklog: options.savedBacklog ?? null,
      }),
      statistics,
      observer,
      memory,
      clientEviction,
      audit: options.audit ?? { ...noAudit },
    };
    const extension =
      options.extension?.create(this.context, predecessor?.extension ?? null) ?? null;
    memory.accounts.indexes.measureWith(
      () => extension?.bytes ?? 0,
      () => extension?.heapBytes ?? 0,
    );
    Object.assign(this.context, { extension });
    coordinator.flow.otherLagMs = () => extension?.lagMs ?? 0;
    if (shards === null) serveClientTopics(processes, this.context);
    serveParameters(this.context);
    serveRewrite(this.context);
    serveSettings(this.context);
    this.#follower = options.followerFor?.(this.context) ?? null;
  }

  start(): void {
    this.#cancelSweep = onSharedTimer(this.context.clock, idleSweepMs, () => {
      this.context.memory.logChanges();
      this.context.memory.refreshBudget();
      this.context.process.shrinkWhenIdle(this.context.coordinator.memory.ledger.usedBytes);
      this.context.statistics.rates.sample();
      this.context.pubsub.limitKept(this.context.memory.accounts.published.remaining());
      this.context.pubsub.tick();
      this.#watches?.tick();
      this.context.sessions.tick();
      this.context.extension?.tick();
      this.context.sentinelMaster.lookAtMembers();
      this.context.access.catchUp.begin();
      void adoptEdits(this.context);
      this.#closeIdle();
      if (isStranded(this.context)) this.#closeSubscribers();
      this.context.downstreamReplicas.tick();
      this.context.clientEviction.tick();
    });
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
    if (settings.tcpKeepaliveS > 0) socket.setKeepAlive(true, settings.tcpKeepaliveS * 1000);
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
    for (const session of this.context.sessions) session.moveTo(successor.context);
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
  async finishJobs(jobMs: number, areOthersDone = () => true): Promise<void> {
    const { sessions, shards } = this.context;
    const isAtWork = ({ waitsForClient, wait }: Session) =>
      this.#clock.now() < wait.servedMs + (waitsForClient ? prefetchMs : jobMs);
    const isBusy = (): boolean => {
      if ([...sessions].some((one) => one.wait.isForJob || isAtWork(one))) return true;
      const proxies =
        shards?.routing.sessions.filter((one) => !one.isBlocked && isAtWork(one)) ?? [];
      if (proxies.some((one) => shards?.routing.isRemote(one))) return true;
      // A stopping process keeps a worker's next request, so its proxy is at work until it ends.
      return !areOthersDone() || proxies.length > 0;
    };
    await this.#withdrawWaits(jobMs, isBusy);
  }

  /** Answers all received commands and closes all connections. No timer is left afterwards. */
  async stop(timeoutMs: number): Promise<void> {
    this.#stopTimers();
    const { sessions } = this.context;
    this.context.access.configured.stop();
    sessions.pause.unpause();
    sessions.redirects.stop();
    this.context.shards?.routing.close();
    for (const session of sessions) {
      // WAIT answers with the number of nodes that it has reached.
      session.unblock('shutdown');
      session.end();
    }
    // A client of another process would get an error, although its own node goes on.
    const isBusy = () => sessions.size + (this.context.shards?.routing.sessions.length ?? 0) > 0;
    await this.#withdrawWaits(timeoutMs, isBusy);
    for (const session of sessions) session.destroy();
    this.context.pendingConnections.close();
    this.context.extension?.stop();
    this.context.clock.stop();
  }

  /** A command that is on its way may begin to wait later, so it looks again and again. */
  async #withdrawWaits(timeoutMs: number, isBusy: () => boolean): Promise<void> {
    const { sessions } = this.context;
    sessions.isStopping = true;
    const deadline = this.#clock.now() + timeoutMs;
    while (isBusy() && this.#clock.now() < deadline) {
      for (const { wait, isEnding } of sessions) if (isEnding || wait.isForJob) wait.withdraw();
      await pause(this.#clock, 5);
    }
  }

  /** A new subscriber has as long as any request, so a client with one address rarely flaps. */
  #closeSubscribers(): void {
    const { sessions, clock, coordinator } = this.context;
    const newest = clock.wallClock() - coordinator.requestTimeoutMs;
    for (const session of sessions) {
      if (session.subscriptions.isActive && session.createdMs <= newest) session.end();
    }
  }

  #stopTimers(): void {
    this.#cancelSweep?.();
    this.#follower?.stop();
  }

  #closeIdle(): void {
    const { settings, sessions, pendingConnections } = this.context;
    pendingConnections.closeOverdue();
    if (settings.timeoutS === 0) return;
    const oldest = this.context.clock.wallClock() - settings.timeoutS * 1000;
    for (const session of sessions) {
      const waits = session.awaitsSomething || session.gate.barrier === 'laterReply';
      if (session.traffic.lastInputMs < oldest && !waits) session.destroy();
    }
  }
}
