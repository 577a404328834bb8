import { dataCommands } from '@kiwi/commands';
import { noPeers } from '@kiwi/coordinator';
import { stoppableClock } from '@kiwi/kernel';
import { slotCount } from '@kiwi/keyspace';
import { ClusterParameters, parameterLogOf } from './cluster-parameters.ts';
import { withSessionFieldsets } from './commands/connection/fieldset-commands.ts';
import { sessionCommands } from './commands/session-commands.ts';
import { createAccessControl } from './create-access-control.ts';
import { environmentOf } from './environment/server-environment.ts';
import { PendingConnections } from './listener/pending-connections.ts';
import { ServerMemory } from './memory/server-memory.ts';
import { KeyspaceNotifications } from './notifications/keyspace-notifications.ts';
import { observeCommands } from './observe-commands.ts';
import { withoutCheckpoints } from './persistence-view.ts';
import { clientIds } from './processes/client-ids.ts';
import { MemberProcesses } from './processes/member-processes.ts';
import { memberOf, noPubSubPeers } from './pubsub/member.ts';
import { PubSub } from './pubsub/pubsub.ts';
import { Backlog } from './replication/backlog.ts';
import { DownstreamReplicas } from './replication/downstream-replicas.ts';
import { SentinelMaster } from './sentinel/sentinel-master.ts';
import type { RedisServerOptions } from './server-options.ts';
import { ServerShutdown } from './server-shutdown.ts';
import { ClientEviction } from './session/client-eviction.ts';
import { CommandRegistry } from './session/command-registry.ts';
import type { ServerContext } from './session/server-context.ts';
import type { Audit } from './session/audit.ts';
import { SessionRegistry } from './session/session-registry.ts';
import { Session } from './session/session.ts';
import { ServerStatistics } from './statistics/server-statistics.ts';
import { TrackingTable } from './tracking/tracking-table.ts';

const ignore = (): void => undefined;
const noAudit: Audit = {
  authenticationFailed: ignore,
  parameterSet: ignore,
  clientKilled: ignore,
  commandSent: ignore,
};

const switchNoticeMs = 2_000;

type Options = Omit<RedisServerOptions, 'predecessor'>;

/** Creates the services of a server, or takes them over from its predecessor, and connects them. */
export function createServerContext(
  options: Options,
  predecessor: ServerContext | null,
): ServerContext {
  const { shards = null, keyspace, coordinator, settings, logger } = options;
  const { stateMachine } = coordinator;
  const environment = environmentOf(options);
  const { random, process } = environment;
  const clock = predecessor?.clock ?? stoppableClock(environment.clock);
  const { now, wallClock, atEndOfTurn } = clock;
  const statistics = predecessor?.statistics ?? new ServerStatistics(process, wallClock, settings);
  const { startedMs } = statistics;
  const parameters =
    predecessor?.parameters ??
    new ClusterParameters(
      shards?.users.parameters ?? parameterLogOf(coordinator),
      settings,
      options.parametersRecord ?? null,
      logger,
    );
  const links = options.memberLinks ?? noPeers;
  const members = new MemberProcesses(links, options.node, clock, shards?.peers.handlers);
  const processes = shards?.peers ?? members;
  const ids =
    shards || options.hasClusterWideIds ? clientIds(processes.self, wallClock()) : undefined;
  const sessions = predecessor?.sessions ?? new SessionRegistry(clock, processes, ids);
  const backlog = new Backlog();
  const persistence = options.persistence ?? withoutCheckpoints(startedMs);
  const commands = new CommandRegistry(
    [...dataCommands.map(withSessionFieldsets), ...(stateMachine.scripts?.commands ?? [])],
    [...sessionCommands, ...(options.extension?.commands ?? [])],
  );

  const watches = options.watches ?? null;
  if (shards !== null) statistics.slotMicroseconds ??= new Float64Array(slotCount);
  const observer = observeCommands({
    coordinator,
    keyspace,
    commands,
    settings,
    statistics,
    watches,
    now,
  });
  const hasCaughtUp = () => context.access.catchUp.isDone;
  const member = memberOf(coordinator, options.pubSubPeers ?? noPubSubPeers, shards, hasCaughtUp);
  predecessor?.pubsub.moveTo(member, logger);
  const pubsub = predecessor?.pubsub ?? new PubSub(member, atEndOfTurn, logger);
  coordinator.stateMachine.revocations.onChanged(() => pubsub.revocationsChanged());
  const isTooLarge = () => coordinator.memory.ledger.accounts.tracking.remaining() < 0;
  const tracking = new TrackingTable(keyspace, settings, queueMicrotask, isTooLarge);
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
  const sentinelMaster = new SentinelMaster({
    node: options.node,
    pubsub,
    settings,
    later: (task) => void clock.schedule(switchNoticeMs, task),
  });
  const context: ServerContext = {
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
    access: createAccessControl(options, commands.table, sessions, { clock, process }, predecessor),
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
    subscriptions: new DisposableStack(),
    audit: options.audit ?? { ...noAudit },
  };
  predecessor?.subscriptions.dispose();
  followUsersAndParameters(context);
  followCoordinator(context);
  const extension = options.extension?.create(context, predecessor?.extension ?? null) ?? null;
  memory.accounts.indexes.measureWith(
    () => extension?.bytes ?? 0,
    () => extension?.heapBytes ?? 0,
  );
  Object.assign(context, { extension });

  return context;
}

/** With shards, the copies of both outlast a server, so its successor ends these subscriptions. */
function followUsersAndParameters(context: ServerContext): void {
  const { coordinator, shards, access, sessions, parameters, subscriptions } = context;
  const users = shards?.users.copy ?? coordinator.stateMachine.users;
  subscriptions.defer(
    users.onChanged(() => {
      access.configured.clusterChanged();
      for (const session of sessions) session.access.usersChanged();
    }),
  );
  subscriptions.defer(
    parameters.log.copy.onChanged(() => {
      parameters.enforce();
      // The next command of the log must notify. The limits of memory follow at their next tick.
      context.notifications.refresh();
    }),
  );
}

/** Tells the services of the server what the log and the leader do. */
function followCoordinator(context: ServerContext): void {
  const { coordinator, settings, pubsub, tracking, sentinelMaster } = context;
  const { stateMachine } = coordinator;
  stateMachine.executor.useEncodingLimits(settings);
  coordinator.subscribers.allChanged();
  coordinator.onStateReplaced(() => pubsub.missed());
  coordinator.onLeader(() => pubsub.census.leaderChanged());
  stateMachine.onPublished((publication) => {
    const { running } = coordinator;
    const sender = running instanceof Session ? running.publisher : null;
    pubsub.deliverLogged(publication, sender);
  });
  coordinator.onLeaderLost(() => tracking.invalidateAll());
  stateMachine.slots.onReleased((range) => tracking.slotsLeft(range));
  coordinator.onLeader(() => sentinelMaster.leaderChanged());
  stateMachine.scripts?.onDenied((denial) => {
    // Every node runs the script, but only one is connected to its client.
    const { running } = coordinator;
    if (running instanceof Session) running.access.scriptDenied(denial);
  });
}
