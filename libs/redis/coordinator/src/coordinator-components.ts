import { silentLogger, stoppableClock } from '@kiwi/kernel';
import { cutPressure } from '@kiwi/keyspace';
import type { MemoryGuard } from '@kiwi/memory';
import { digestStep, KiwiStateMachine } from '@kiwi/state-machine';
import type {
  Applier,
  LocalBatches,
  LocalScripting,
  NodeMemory,
  StateView,
} from '@kiwi/state-machine';
import { BatchWindow } from './batching/batch-window.ts';
import { OpenBatches } from './batching/open-batches.ts';
import { Clocks } from './clock/clocks.ts';
import { Consensus } from './cluster/consensus.ts';
import { Distance } from './cluster/distance.ts';
import { LogFeatures } from './cluster/log-features.ts';
import { ReplicationProgress } from './cluster/replication-progress.ts';
import { Standbys } from './cluster/standbys.ts';
import { StateComparison } from './comparison/state-comparison.ts';
import { FlowControl } from './disk/flow-control.ts';
import { ClusterNaming } from './duties/cluster-naming.ts';
import { CommandSkipping } from './duties/command-skipping.ts';
import { ExpiryCleanup } from './duties/expiry-cleanup.ts';
import { FeatureEnabling } from './duties/feature-enabling.ts';
import { MemberForgetting } from './duties/member-forgetting.ts';
import { LeaderLink } from './lanes/leader-link.ts';
import type { LeaderLinkHost } from './lanes/leader-link.ts';
import { ReadLane } from './lanes/read-lane.ts';
import type { ReadLaneHost } from './lanes/read-lane.ts';
import { RollCall } from './lanes/roll-call.ts';
import type { RollCallHost } from './lanes/roll-call.ts';
import { WriteLane } from './lanes/write-lane.ts';
import { guardOfNode, memoryOfReads } from './memory/guard-of-node.ts';
import { AnsweredClients } from './operations/answered-clients.ts';
import { OperationRunner } from './operations/operation-runner.ts';
import { defaultLimits } from './coordinator-options.ts';
import type { CoordinatorOptions } from './coordinator-options.ts';
import { CoordinatorStatistics } from './coordinator-statistics.ts';
import { LongReads } from './scripts/long-reads.ts';
import type { LongReadsHost } from './scripts/long-reads.ts';
import { LongScripts } from './scripts/long-scripts.ts';
import { ScriptsInFlight } from './scripts/scripts-in-flight.ts';
import { SubscriberLogging } from './scripts/subscriber-logging.ts';
import { Fences } from './submitting/fences.ts';
import { FollowedLog } from './submitting/followed-log.ts';
import { LargeCommands } from './submitting/large-commands.ts';
import { LogSubmitter } from './submitting/log-submitter.ts';
import { Transactions } from './submitting/transactions.ts';
import { Turn } from './turn.ts';
import { HandOvers } from './blocking/hand-overs.ts';
import { TimeOuts } from './blocking/time-outs.ts';
import { WaitingCommands } from './blocking/waiting-commands.ts';

/** What all components may use. */
type Foundation = ReturnType<typeof foundationOf>;

export type CoordinatorComponents = ReturnType<typeof partsOf>;

/** What the components need of their coordinator. */
interface Owner extends Pick<LongReadsHost, 'write'> {
  /** Answers this node's batches when they are applied. */
  readonly local: LocalBatches;
  /** Runs at the end of each turn of the event loop in which there was work. */
  readonly endOfTurn: () => void;
}

/** How the lanes call the components that are built on them. */
type LaneCallbacks = Pick<LeaderLinkHost, 'beforeAppend' | 'aroundScripts'> &
  Pick<ReadLaneHost, 'onTickWanted' | 'onLongRead'> &
  Pick<RollCallHost, 'forwarderOf'>;

/**
 * Builds the components of a coordinator from the bottom up: each one gets the components that it
 * uses, and callbacks for those above it.
 */
export function partsOf(options: CoordinatorOptions, { local, endOfTurn, write }: Owner) {
  const nodeMemory: NodeMemory = memoryOfReads((): MemoryGuard => memory);
  const localScripting: LocalScripting = {
    mayMoveToLog: (args) => longReads.mayMove(args),
    runningMs: () => longScripts.runningMs,
    liveSubscribers: () => options.server().subscribers,
  };
  const foundation = foundationOf(options, local, nodeMemory, localScripting, endOfTurn);
  const callbacks: LaneCallbacks = {
    beforeAppend: () => capacityLogging.beforeBatch(),
    aroundScripts: {
      prepare: () => foundation.clocks.pace.admits() && subscribers.beforeScript(),
      appended: (batch) => scriptsInFlight.appended(batch),
    },
    onTickWanted: (timestampMinMs) => openBatches.requestTick(timestampMinMs),
    onLongRead: (operation) => longReads.move(operation),
    forwarderOf: (id) => waitingCommands.blocked.forwarderOf(id),
  };
  const lanes = lanesOf({ ...foundation, ...callbacks });
  const window = new BatchWindow(foundation);
  const openBatches = new OpenBatches({ ...foundation, ...lanes, window });
  const log = new LogSubmitter({ ...foundation, openBatches });
  const expiry = new ExpiryCleanup({ ...foundation, ...lanes, openBatches });
  const batching = { ...foundation, ...lanes, window, openBatches, log, expiry };

  const largeCommands = new LargeCommands(batching);
  const transactions = new Transactions({ ...batching, largeCommands });
  const followed = new FollowedLog({ ...batching, largeCommands });
  const handOvers = new HandOvers(batching);
  const waitingCommands = new WaitingCommands({ ...batching, handOvers });
  const naming = new ClusterNaming(batching);
  const enabling = new FeatureEnabling(batching);
  const skipping = new CommandSkipping(batching);
  const { memory, capacityLogging } = guardOfNode(batching);
  const longScripts = new LongScripts({ ...batching, memory });
  const longReads = new LongReads({ ...batching, write });
  const fences = new Fences(batching);
  const commands = { fences, largeCommands, transactions, followed, waitingCommands, handOvers };
  const subscribers = new SubscriberLogging({ ...batching, enabling });
  const scriptsInFlight = new ScriptsInFlight(batching);
  const scripting = { longScripts, longReads, subscribers, scriptsInFlight };
  const features = { ...batching, ...commands, ...scripting, naming, enabling, skipping, memory };

  const forgetting = new MemberForgetting(batching);
  const timeOuts = new TimeOuts(features);
  const { scripts, users, catalog } = foundation.stateMachine;
  const comparison = new StateComparison({
    ...foundation,
    digestFrom: (from) => digestStep({ keyspace: options.keyspace, scripts, users, catalog }, from),
  });
  return { ...features, forgetting, timeOuts, comparison, capacityLogging };
}

function foundationOf(
  options: CoordinatorOptions,
  local: LocalBatches,
  memory: NodeMemory,
  scripting: LocalScripting,
  endOfTurn: () => void,
) {
  const { logger = silentLogger, logFeaturesOf = () => [], keyspace, commands, scripts } = options;
  const limits = { ...defaultLimits, ...options.limits };
  const run = { node: options.node, incarnation: options.incarnation };
  const statistics = new CoordinatorStatistics(keyspace);
  const machine = new KiwiStateMachine({
    keyspace,
    commands,
    ...(scripts !== undefined && { scripts }),
    scripting,
    local,
    memory,
    onEvicted: (keys) => (statistics.evictedKeys += keys),
    onFault: (command, error) => logger.error('command_failed', { command: command.name, error }),
  });
  const stateMachine: StateView = machine;
  const applier: Applier = machine;
  const consensus = new Consensus(String(options.node), options.isAtStandby);
  const logFeatures = new LogFeatures({
    node: consensus.node,
    membership: () => consensus.raft.membership,
    isEnabled: (feature) => stateMachine.features.has(feature),
    featuresOf: logFeaturesOf,
    hold: options.hold,
  });
  const turn = new Turn(options.atEndOfTurn, endOfTurn);
  const answered = new AnsweredClients(turn);
  const runner = new OperationRunner(answered, stateMachine);
  const clock = ownClockOf(options);
  const base = { ...options, clock, logger, limits, run, statistics, stateMachine, consensus };
  const shared = { ...base, outerClock: options.clock, logFeatures, turn, answered, runner };
  const progress = new ReplicationProgress(shared);
  const clocks = new Clocks(shared);
  const flow = new FlowControl({
    ...shared,
    clocks,
    cutPressure: () => cutPressure(keyspace.disk),
  });
  const distance = new Distance(shared);
  const standbys = new Standbys(shared);
  return { ...shared, applier, progress, clocks, flow, distance, standbys };
}

/** The timers of the components end when the coordinator stops. */
function ownClockOf({ clock, wallClock, atEndOfTurn }: CoordinatorOptions) {
  const now = clock.now.bind(clock);
  const schedule = clock.schedule.bind(clock);
  return stoppableClock({ now, schedule, wallClock, atEndOfTurn });
}

function lanesOf(foundation: Foundation & LaneCallbacks) {
  const link = new LeaderLink(foundation);
  const rollCall = new RollCall(foundation);
  const writes = new WriteLane({ ...foundation, link, rollCall });
  const reads = new ReadLane(foundation);
  return { link, rollCall, writes, reads };
}
