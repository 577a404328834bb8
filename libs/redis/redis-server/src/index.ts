export { checkAccessSettings } from './create-access-control.ts';
export { clusterDetectingClients } from './commands/cluster/discovery.ts';
export { protectedModeText } from './access/access-control.ts';
export { catchesUpSoon, mayCatchUp } from './session/lagging.ts';
export { reachReadPoint, adoptUsers, OwnRequest } from './access/catch-up.ts';
export type { UserFile } from './access/user-file.ts';
export { serveClientTopics } from './commands/connection/serve-client-topics.ts';
export { prepareTracking } from './commands/connection/client-tracking.ts';
export { unblockedError } from './commands/connection/client-unblock.ts';
export { digestOf as dataDigestOf } from './commands/debug/data-digest.ts';
export { container, helpCommand } from './commands/definitions.ts';
export { humanBytes, memoryFields, percent, ratio } from './commands/memory/memory-info.ts';
export { countedShareOf } from './commands/pubsub/counted-share.ts';
export { pairsOf, sectionText } from './commands/reply-fields.ts';
export type { InfoFields } from './commands/reply-fields.ts';
export { parameterLogOf } from './cluster-parameters.ts';
export {
  logParameters,
  resetStatistics,
  setParameters,
  spreadParameters,
} from './commands/server/config.ts';
export { searchConfig } from './commands/server/search-config.ts';
export { infoText, sectionsNamed } from './commands/server/info.ts';
export { clientFields } from './commands/server/server-info.ts';
export { slowCallsWanted, writeSlowCalls } from './commands/server/slowlog.ts';
export {
  commandStatistics,
  errorStatistics,
  slowFigures,
  statsFields,
} from './commands/server/stats-info.ts';
export { sessionCommands } from './commands/session-commands.ts';
export { ConnectionMap } from './connection/connection-map.ts';
export { endpoint } from './connection/connection.ts';
export type { Connection, ConnectionListener } from './connection/connection.ts';
export { bypassStream } from './connection/bypass-stream.ts';
export { SocketConnection } from './connection/socket-connection.ts';
export type { ClientSocket } from './connection/socket-connection.ts';
export { encodedReply } from './encoded-reply.ts';
export { realProcess } from './environment/process-view.ts';
export type { ProcessView } from './environment/process-view.ts';
export { environmentOf } from './environment/server-environment.ts';
export type { ServerEnvironment } from './environment/server-environment.ts';
export type { Extension, IndexStatus } from './extension.ts';
export { silentMsMax } from './listener/pending-connections.ts';
export { PortMultiplexer } from './listener/port-multiplexer.ts';
export type { ConnectionHandler, PortHandlers, Protocol } from './listener/port-multiplexer.ts';
export { storageFigures } from './memory/server-memory.ts';
export type { ClusterControl, MemberView, NodeView } from './node-view.ts';
export { innerCall, parseOnce, withOnce } from './once/once-arguments.ts';
export type { LoadingProgress, PersistenceView } from './persistence-view.ts';
export { clusterWideId, ownersOf, serialsMax } from './processes/client-ids.ts';
export { askProcesses, noClient, totalOf } from './processes/ask-processes.ts';
export type { Answers } from './processes/ask-processes.ts';
export { askExtension, killClients } from './processes/client-topics.ts';
export type { PubSubPeers } from './pubsub/member.ts';
export { Publisher } from './pubsub/order/publisher.ts';
export { decodePositions, shardOfRoute, splitStamp, withStamp } from './pubsub/order/stamp.ts';
export type { Stamp } from './pubsub/order/stamp.ts';
export { subscriptionKinds } from './pubsub/subscriptions.ts';
export type { PubSubMessage, SubscriptionKind } from './pubsub/subscriptions.ts';
export { Queue } from './queue.ts';
export { RedisServer } from './redis-server.ts';
export type { Follower, RedisServerOptions } from './server-options.ts';
export { refusedCommands } from './refused-commands.ts';
export type { SavedBacklog } from './replication/backlog.ts';
export { sendSignsOfLife } from './replication/downstream-replica.ts';
export type { FullSync } from './replication/downstream-replica.ts';
export type { CallWatch, CallWatches } from './session/call-watches.ts';
export type { CountedShare, PortKind } from './session/client.ts';
export { movedTo } from './session/cluster-view.ts';
export type { RegisteredCommand } from './session/command-registry.ts';
export { CommandResolver } from './session/command-resolver.ts';
export { here, later, refused } from './session/destination.ts';
export type { Destination } from './session/destination.ts';
export { replyAfterWork } from './session/later-work.ts';
export { LocalDestination } from './session/local-destination.ts';
export { changesSomething, keptCallOf, ownFrame } from './session/logged-call.ts';
export { ownListing } from './session/own-listing.ts';
export type { UnencodedCall } from './session/logged-call.ts';
export { queuedGuardOf } from './session/exec-conditions.ts';
export { onceTransaction } from './session/once-calls.ts';
export type { ServerContext, Services } from './session/server-context.ts';
export { executeSessionCommand } from './session/session-command.ts';
export type { SessionCommand } from './session/session-command.ts';
export { SessionPublisher } from './session/session-publisher.ts';
export { SessionSubscriptions } from './session/session-subscriptions.ts';
export { SessionTracking } from './session/session-tracking.ts';
export { isOutageError } from './session/outage.ts';
export { SessionWait, shuttingDown } from './session/session-wait.ts';
export type { UnblockReason } from './session/later-reply.ts';
export { lastReplyMs } from './session/session-closing.ts';
export { Session } from './session/session.ts';
export type { Routing, Shards, SharedUsers } from './session/shards.ts';
export { selectedDatabase } from './session/transaction-queue.ts';
export type { QueuedCommand, TransactionQueue } from './session/transaction-queue.ts';
export { configuredSettings, defaultSettings, parameterRules } from './settings.ts';
export type { ConfigChange, ConfigFile, ServerSettings } from './settings.ts';
export type { Origin } from './statistics/script-calls.ts';
export type { ScriptWatch } from './statistics/script-watch.ts';
export type { SlowCall } from './statistics/slow-log.ts';
export type { TrackingOptions } from './tracking/tracking-table.ts';
export { compareSettings } from './commands/server/compare-settings.ts';
