import type { Condition, NodeStatus } from '@kiwi/admin-api';
import type { Backup } from '@kiwi/backup';
import type { Configuration } from '@kiwi/cluster-config';
import { FootprintFile, Founding, markNewDirectory, openData } from '@kiwi/data-directory';
import type { DirectoryOrigin } from '@kiwi/data-directory';
import { logLookups } from '@kiwi/discovery';
import { release, stoppableClock, withTimeout } from '@kiwi/kernel';
import type { Logger, StorageError } from '@kiwi/kernel';
import { NodePorts, reportProtection } from '@kiwi/listener';
import {
  fetchBeforeStart,
  findCluster,
  hasGivenUpData,
  initialState,
  MemberLifecycle,
  startDespiteDamage,
} from '@kiwi/membership';
import { footprintOf } from '@kiwi/memory';
import { startupLines } from '@kiwi/node-status';
import { budgetShare, reportLimits } from '@kiwi/process-limits';
import type { ShardNode } from '@kiwi/shard-node';
import { ApplyWatchdog } from '../watchdog/apply-watchdog.ts';
import { assemble } from './assemble.ts';
import type { NodeInput } from './node-context.ts';
import type { NodeComponents } from './assemble.ts';
import { stopParts } from './shutdown-order.ts';
import type { Phase } from './shutdown-order.ts';
import { realWorld } from './world.ts';
import type { World } from './world.ts';

/** Time for pending replies when the node stops. */
const drainTimeoutMs = 5_000;
/** The same after Raft has failed. Only other shards can still reply then. */
const failedDrainTimeoutMs = 250;
/** Time for another member to take over from a stopping leader. */
const handOverTimeoutMs = 1_000;
/** Time to copy the last writes to the backup. */
const backupTimeoutMs = 2_000;
/** Time for a checkpoint when the node stops. It saves the next start the replay of the log. */
const checkpointTimeoutMs = 8_000;

/** The world of one node. It ends with the node, or with the last of its successors. */
type OwnWorld = World & { readonly end: () => void };

function ownWorld(outside: World, logger: Logger): OwnWorld {
  const clock = stoppableClock(outside.clock);
  const stops = [clock.stop, logLookups(outside.network.names, logger)];
  return { ...outside, clock, end: () => stops.forEach((stop) => stop()) };
}

/** A running node. */
export class KiwiServer {
  /** Says when the node must be stopped, started again or replaced. */
  readonly lifecycle: MemberLifecycle;
  /** Resolves when all stored data is in memory. */
  loaded: Promise<void> = Promise.resolve();
  readonly #configuration: Configuration;
  readonly #world: OwnWorld;
  readonly #components: NodeComponents;
  readonly #logger: Logger;
  readonly #ports: NodePorts;
  readonly #watchdog: ApplyWatchdog;
  #footprint: FootprintFile | null = null;
  #port = 0;
  #ended: Promise<void> | null = null;

  private constructor(
    { configuration, world, logger, lifecycle }: NodeInput & { readonly world: OwnWorld },
    components: NodeComponents,
    ports = new NodePorts(configuration, components, logger.child({ component: 'ports' }), world),
  ) {
    this.#configuration = configuration;
    this.#world = world;
    this.#components = components;
    this.#ports = ports;
    this.#logger = logger;
    const { position } = components.coordinator.stateMachine.executor;
    this.#watchdog = new ApplyWatchdog(position, configuration.dataDirectory, logger);
    this.lifecycle = lifecycle;
    components.raft.on('failed', ({ error }) => lifecycle.dispatch({ type: 'failed', error }));
  }

  /**
   * Opens the data, listens and joins the cluster. Replaces damaged data with that of the other
   * members, as far as `startDespiteDamage` allows it.
   *
   * @throws KiwiError when it cannot start
   */
  static async start(
    configuration: Configuration,
    logger: Logger,
    world: World = realWorld(),
    shard: ShardNode | null = null,
  ): Promise<KiwiServer> {
    const start = (found: StorageError | null) =>
      KiwiServer.#startOnce(configuration, logger, world, shard, found);
    return startDespiteDamage(start, configuration, logger, world);
  }

  static async #startOnce(
    configuration: Configuration,
    logger: Logger,
    outside: World,
    shard: ShardNode | null,
    found: StorageError | null,
  ): Promise<KiwiServer> {
    const world = ownWorld(outside, logger);
    const data = await openData(
      configuration,
      world,
      logger,
      () => findCluster(configuration, logger, world),
      fetchBeforeStart(configuration, logger, world),
      found,
    ).catch((error: unknown) => {
      world.end();
      throw error;
    });
    let server: KiwiServer | null = null;
    try {
      // With shards, the supervisor has marked the directory of the whole machine.
      if (shard === null && data.isNew)
        await markNewDirectory(configuration.dataDirectory, world.disk);
      const founding = await Founding.open(configuration.dataDirectory, world);
      const lifecycle = new MemberLifecycle(
        initialState({ origin: data.origin, hasShards: shard !== null, isReplacement: false }),
      );
      const input = { configuration, world, logger, data, founding, lifecycle, shard };
      const components = await assemble(input, null);
      shard?.use(components);
      server = new KiwiServer(input, components);
      await server.#start(data.origin);
      return server;
    } catch (error) {
      if (server !== null) await server.#abandon();
      world.end();
      await data.checkpoints.close();
      await data.storage.close();
      throw error;
    }
  }

  /** The main port. It tells which one the system has chosen for port 0. */
  get port(): number {
    return this.#port;
  }

  /** The role, term and position of this node, as `kiwi status` shows them. */
  get status(): NodeStatus {
    return this.#components.adminView.status();
  }

  /** What the node consists of, for a simulator that compares members. */
  get components(): NodeComponents {
    return this.#components;
  }

  /** Whether the node can serve clients, as `/readyz` answers. */
  ready(): Promise<Condition> {
    return this.#components.adminView.ready();
  }

  /**
   * Replaces this member, which its shard has removed, by one without data. The ports and the
   * clients' connections stay open.
   */
  async replaceBy(configuration: Configuration): Promise<KiwiServer> {
    const old = this.#components;
    const world = this.#world;
    const logger = this.#logger;
    const data = await openData(configuration, world, logger, () =>
      findCluster(configuration, logger, world),
    );
    const founding = await Founding.open(configuration.dataDirectory, world);
    const lifecycle = new MemberLifecycle(
      initialState({ origin: data.origin, hasShards: true, isReplacement: true }),
    );
    const input = { configuration, world, logger, data, founding, lifecycle, shard: old.shard };
    const components = await assemble(input, old);
    const successor = new KiwiServer(input, components, this.#ports);
    successor.#port = this.#port;
    await successor.#startParts();
    await successor.loaded;
    old.redis.handOver(components.redis);
    components.shard?.use(components);
    this.#ports.serve(components);
    await this.#stopParts(['leadership', 'services', 'checkpoints', 'raft', 'peers']);
    // What the two share may still refer to the old data. FLUSHALL would read the closed files.
    for (const database of old.keyspace.slottedDatabases) database.empty();
    old.keyspace.feeds.clear();
    return successor;
  }

  /** Accepts no more connections, answers received commands, and closes the data. */
  stop(reason: string): Promise<void> {
    return (this.#ended ??= this.#stop(reason).finally(this.#world.end));
  }

  /**
   * Ends the node as the death of its process would. Clients get no further byte, and peers only
   * what was on its way. The node hands nothing over and saves nothing. When this resolves, a node
   * can start on the same ports and data. A node that is stopping completes that instead.
   */
  kill(): Promise<void> {
    return (this.#ended ??= this.#kill().finally(this.#world.end));
  }

  async #kill(): Promise<void> {
    const { raft, transport, shard } = this.#components;
    const closed = this.#ports.close();
    this.#ports.cut();
    shard?.transport.stop();
    await Promise.all([transport.stop(), raft.stop()]);
    await this.#abandon();
    await closed;
  }

  async #stop(reason: string): Promise<void> {
    const { redis, raft, audit, shutdown, backlogFile } = this.#components;
    this.#logger.info('stopping', { reason });
    const closed = this.#ports.close();
    const hasFailed = raft.status.failed !== null;
    const drainMs = hasFailed ? failedDrainTimeoutMs : drainTimeoutMs;
    await this.#stopParts(['leadership', 'clients', 'services'], drainMs);
    await this.#handOver();
    if (shutdown.save && !hasGivenUpData(this.lifecycle.state)) await this.#checkpoint();
    await this.#stopParts(['checkpoints', 'raft', 'peers']);
    const backlog = redis.saveBacklog();
    if (backlog !== null) {
      await backlogFile.save(backlog).catch((error: unknown) => {
        this.#logger.warn('replication_backlog_not_saved', { error });
      });
    }
    await this.#stopParts(['process']);
    this.#ports.cut();
    await closed;
    audit.record('node_stopped', { nodeId: String(this.#configuration.cluster.nodeId), reason });
  }

  #stopParts(phases: readonly Phase[], drainMs = 0, isOrderly = true): Promise<void> {
    const { admin, backup, shard } = this.#components;
    if (isOrderly && phases.includes('services')) this.#footprint?.refresh();
    const own = {
      watchdog: this.#watchdog,
      footprint: this.#footprint,
      admin: { stop: () => admin.close() },
      backup: isOrderly && backup !== null ? { stop: () => this.#completeBackup(backup) } : null,
      links: shard?.transport ?? null,
    };
    return stopParts({ ...this.#components, ...own }, phases, drainMs);
  }

  /** The next leader continues the backup, but a standalone node has none. */
  async #completeBackup(backup: Backup): Promise<void> {
    await withTimeout(this.#world.clock, backupTimeoutMs, backup.stop()).catch((error: unknown) =>
      this.#logger.warn('backup_incomplete', { error }),
    );
  }

  /** Transfers leadership, so that the others need not wait for an election time-out. */
  async #handOver(): Promise<void> {
    const { raft } = this.#components;
    const others = raft.membership.members.filter(({ role }) => role === 'voter').length - 1;
    if (raft.role !== 'leader' || others === 0) return;
    await withTimeout(this.#world.clock, handOverTimeoutMs, raft.transferLeadership()).catch(
      (error: unknown) => this.#logger.info('hand_over_failed', { error }),
    );
  }

  async #checkpoint(): Promise<void> {
    await withTimeout(
      this.#world.clock,
      checkpointTimeoutMs,
      this.#components.raft.snapshot(),
    ).catch((error: unknown) => this.#logger.warn('checkpoint_skipped', { error }));
  }

  /** Stops everything except Raft at once, after a failed start or a kill. */
  async #abandon(): Promise<void> {
    this.#components.backup?.abandon();
    const closed = this.#ports.close();
    await this.#stopParts(['leadership', 'clients', 'services', 'checkpoints', 'peers'], 0, false);
    // The links of a shard's process must survive a failed start, which may be repeated.
    this.#components.certificates?.stop();
    this.#ports.cut();
    await closed;
  }

  async #start(origin: DirectoryOrigin): Promise<void> {
    const { redis, coordinator, joiner, audit, shard } = this.#components;
    const { server, cluster } = this.#configuration;
    const { maxclients, storageMemoryBytes } = redis.context.settings;
    const memory = coordinator.memory.ledger.capacity;
    const bytes = redis.context.keyspace.diskSettings.memoryBytes;
    const wantedBytes = budgetShare(storageMemoryBytes ?? 0, shard);
    const limits = { maxclients, memory, budget: bytes === null ? null : { wantedBytes, bytes } };
    reportLimits(this.#logger, this.#configuration, limits, this.#world.process);
    const port = await this.#ports.open();
    this.#port = port;
    await this.#startParts();
    void this.loaded.then(() => reportProtection(this.#configuration, redis.context, this.#logger));
    const address = `${server.binding}:${port}`;
    audit.record('node_started', { nodeId: String(cluster.nodeId), version: release, address });
    // With shards, the machine as a whole says what it serves, and joins a cluster.
    if (shard !== null) return;
    for (const line of startupLines(this.#configuration, port)) this.#logger.info(line);
    // Otherwise the node is already a member and will hear from the leader.
    if (origin !== 'cleared') joiner.start(cluster.join);
  }

  async #startParts(): Promise<void> {
    const { redis, raft, backup, persistence, returning } = this.#components;
    redis.start();
    this.#startWatchdog();
    await raft.start();
    this.#components.diskWatch.start();
    this.#components.preference.start();
    this.#components.upgrade.start();
    this.#components.successor.start();
    backup?.start();
    this.loaded = persistence.started();
    this.#footprint = new FootprintFile(this.#configuration.dataDirectory, this.#world, () =>
      persistence.loading === null ? footprintOf(this.#components.coordinator.memory.ledger) : null,
    );
    if (this.#configuration.cluster.enabled) returning.start();
  }

  /** A process that only forwards applies nothing, so it saves the memory of the thread. */
  #startWatchdog(): void {
    const { startThread } = this.#world;
    const { raft, shard, adminView } = this.#components;
    if (startThread === null || !this.#world.process.isOwn) return;
    const start = (): void => {
      const thread = this.#watchdog.start(startThread);
      if (thread !== null) void this.#ports.answerProbesWhileBusy(thread, adminView);
    };
    if (shard === null) return start();
    // Entries come from a leader, or from the own log, whose members Raft reports at its start.
    raft.on('membership', () => raft.status.lastIndex > 0 && start());
    raft.on('leader', start);
  }
}
