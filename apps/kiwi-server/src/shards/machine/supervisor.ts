import type { Configuration, LogConfiguration } from '@kiwi/cluster-config';
import {
  checkMoreProcesses,
  joiningFile,
  openMachine,
  withMap,
  writeMachineFile,
} from '@kiwi/data-directory';
import type { MachineFile } from '@kiwi/data-directory';
import { ConfigError, onSharedTimer } from '@kiwi/kernel';
import type { Cancel, Logger, Randomness } from '@kiwi/kernel';
import { reportClusterPorts, startupLines } from '@kiwi/node-status';
import { HangWatch, lookMs, lessIoThreads, machineSize } from '@kiwi/process-limits';
import type { ProcessMessage } from '@kiwi/shard-node';
import { allShards, hasSameLayout, mergeMaps } from '@kiwi/sharding';
import type { ClusterMap } from '@kiwi/sharding';
import { SupervisedProcess } from './supervised-process.ts';
import { realSupervisorWorld } from './supervisor-world.ts';
import type { SupervisorWorld } from './supervisor-world.ts';

/** News that arrive within this time are passed on and saved together. */
const gatherMs = 10;
/** The same for news that only say how far slots have moved. */
const gatherSlotsMs = 500;

type LoanToPassOn = Extract<ProcessMessage, { type: 'loan' }>;

/**
 * `kiwi serve` with shards: runs one process for each, and passes the cluster map and lent sockets
 * between them.
 */
export class Supervisor {
  readonly #world: SupervisorWorld;
  readonly #logger: Logger;
  readonly #parameters = new Map<string, string>();
  readonly #loadedShards = new Set<number>();
  readonly #caughtUpShards = new Set<number>();
  #configuration: Configuration;
  #file: MachineFile;
  #processes: readonly SupervisedProcess[] = [];
  #requestShutdown: (reason: string) => void = () => undefined;
  #requestRejoin: (none: null) => void = () => undefined;
  /** While it is the present file, each look tries again to save it. */
  #unsaved: MachineFile | null = null;
  #due: { readonly waitMs: number; readonly cancel: Cancel } | null = null;
  #saved: Promise<void> = Promise.resolve();

  private constructor(
    configuration: Configuration,
    file: MachineFile,
    logger: Logger,
    world: SupervisorWorld,
  ) {
    this.#world = world;
    this.#configuration = withSecret(configuration, world.random);
    this.#file = file;
    this.#logger = logger;
  }

  /** @throws KiwiError when the data directory does not fit the configuration, or the memory */
  static async open(
    configuration: Configuration,
    logger: Logger,
    world = realSupervisorWorld(),
  ): Promise<Supervisor> {
    const { server, cluster, storage } = configuration;
    const facts = lessIoThreads(world.memory, server.ioThreads, cluster.shards);
    const size = machineSize(facts, storage.memoryBytes);
    await checkMoreProcesses(configuration, size, world.disk);
    const file = await openMachine(configuration, world, logger);
    return new Supervisor(configuration, file, logger, world);
  }

  /** Serves until a signal or SHUTDOWN arrives. @throws KiwiError when a shard cannot start */
  async run(): Promise<void> {
    const shutdown = new Promise<string>((resolve) => (this.#requestShutdown = resolve));
    const stopped = Promise.race([this.#world.stopSignal(), shutdown]);
    const rejoin = new Promise<null>((resolve) => (this.#requestRejoin = resolve));
    this.#startProcesses();
    const stopLooking = onSharedTimer(this.#world.clock, lookMs, () => this.#look());
    try {
      await Promise.race([stopped, this.#started()]);
      if ((await Promise.race([stopped, rejoin])) === null)
        await this.#rejoin().then(() => Promise.race([stopped, this.#started()]));
      this.#logger.info('stopping', { reason: await stopped });
    } finally {
      await Promise.all(this.#processes.map((one) => one.stop()));
      // A process that hangs ignores SIGTERM, so the looks go on until here.
      stopLooking();
      if (this.#due !== null) this.#passOn();
      await this.#saved;
    }
  }

  useLogSettings(log: LogConfiguration): void {
    this.#configuration = { ...this.#configuration, log };
    for (const one of this.#processes) one.send({ type: 'log', log });
  }

  #startProcesses(): void {
    const { shards, busyTimeoutMs } = this.#configuration.cluster;
    const processes = allShards(shards).map((shard): SupervisedProcess => {
      const watch = new HangWatch(busyTimeoutMs);
      // A message can arrive after the end of its process.
      return new SupervisedProcess(shard, this.#world, this.#logger, watch, {
        received: (message, handle) =>
          this.#processes === processes && this.#received(shard, message, handle),
        ended: () => processes.forEach((one) => one.send({ type: 'processEnded', shard })),
      });
    });
    this.#processes = processes;
  }

  /** Starts over without a map. The processes must end first, because they would bring it back. */
  async #rejoin(): Promise<void> {
    this.#logger.warn('rejoining_with_shards');
    await Promise.all(this.#processes.map((one) => one.stop()));
    this.#file = joiningFile(this.#configuration);
    this.#passOn();
    this.#startProcesses();
  }

  async #started(): Promise<void> {
    await Promise.all(
      this.#processes.map(async ({ started }, shard) => {
        if (await started) return;
        const text = `shard ${shard} could not start; its reason is printed above`;
        throw new ConfigError('KIWI_SHARD_NOT_STARTED', text);
      }),
    );
    const { port } = this.#configuration.server;
    const count = this.#processes.length;
    for (const line of startupLines(this.#configuration, port)) this.#logger.info(line);
    if (count > 1)
      this.#logger.info(`Its ${count} shards listen on the ports ${port} to ${port + count - 1}.`);
    const groups = this.#file.map.shards.length;
    if (groups < count)
      this.#logger.info(
        `The cluster uses ${groups} of them, until you run "kiwi reshard ${count}".`,
      );
    reportClusterPorts(this.#configuration, this.#logger);
  }

  #loaded(shard: number): void {
    if (this.#loadedShards.add(shard).size < this.#processes.length) return;
    this.#world.reportReady(this.#logger);
  }

  #caughtUp(shard: number): void {
    if (this.#caughtUpShards.add(shard).size < this.#processes.length) return;
    for (const one of this.#processes) one.send({ type: 'started' });
  }

  #look(): void {
    if (this.#unsaved === this.#file) this.#passOn();
    for (const one of this.#processes) one.look();
    const hanging = this.#processes.flatMap(({ isHanging }, shard) => (isHanging ? [shard] : []));
    const claims = this.#processes.map(({ claim }) => claim);
    for (const one of this.#processes) one.ping(hanging, claims);
    this.#release();
  }

  /** Answers the processes that wait at their `JobBarrier`, unless another still has workers. */
  #release(): void {
    if (this.#processes.some(({ isFinishingJobs }) => isFinishingJobs)) return;
    for (const one of this.#processes) one.release();
  }

  /** The lender keeps a client whose borrower is not running. */
  #passLoanOn(from: number, { to, message }: LoanToPassOn, handle?: object): void {
    const isSent = this.#processes[to]?.send({ type: 'loan', message }, handle);
    if (isSent === true || message.type !== 'lend') return;
    const declined = { type: 'declined', loan: message.loan } as const;
    this.#processes[from]?.send({ type: 'loan', message: declined });
  }

  #received(shard: number, message: ProcessMessage, handle?: object): void {
    if (message.type === 'hello') {
      this.#processes[shard]?.send({
        type: 'start',
        shard,
        configuration: this.#configuration,
        argv: this.#world.argv,
        file: this.#file,
        parameters: [...this.#parameters].flat(),
      });
    } else if (message.type === 'map') this.#learn(message.map);
    else if (message.type === 'loan') this.#passLoanOn(shard, message, handle);
    else if (message.type === 'loaded') this.#loaded(shard);
    else if (message.type === 'caughtUp') this.#caughtUp(shard);
    else if (message.type === 'jobsFinished') this.#release();
    else if (message.type === 'rejoin') this.#requestRejoin(null);
    else if (message.type === 'shutdown') this.#requestShutdown('SHUTDOWN');
    else if (message.type === 'parameters') {
      for (let i = 0; i < message.parameters.length; i += 2) {
        const [name = '', value = ''] = message.parameters.slice(i);
        this.#parameters.set(name.toLowerCase(), value);
      }
    }
  }

  #learn(news: ClusterMap): void {
    const map = mergeMaps(this.#file.map, news);
    if (map === this.#file.map) return;
    const waitMs = hasSameLayout(this.#file.map, map) ? gatherSlotsMs : gatherMs;
    this.#file = withMap(this.#file, map);
    if (waitMs >= (this.#due?.waitMs ?? Infinity)) return;
    this.#due?.cancel();
    this.#due = { waitMs, cancel: this.#world.clock.schedule(waitMs, () => this.#passOn()) };
  }

  #passOn(): void {
    this.#due?.cancel();
    this.#due = null;
    const file = this.#file;
    for (const one of this.#processes) one.send({ type: 'map', map: file.map });
    this.#saved = this.#saved
      .then(async () => {
        if (file !== this.#file) return;
        await writeMachineFile(this.#configuration.dataDirectory, file, this.#world.disk);
        this.#unsaved = null;
      })
      .catch((error: unknown) => {
        if (this.#unsaved !== file) this.#logger.warn('cluster_map_not_saved', { error });
        this.#unsaved = file;
      });
  }
}

/** The processes of a standalone machine need a secret too, but nobody else needs to know it. */
function withSecret(configuration: Configuration, random: Randomness): Configuration {
  const { cluster } = configuration;
  if (cluster.secret !== '' || cluster.secretFile !== '') return configuration;
  return { ...configuration, cluster: { ...cluster, secret: random.bytes(24).toString('hex') } };
}
