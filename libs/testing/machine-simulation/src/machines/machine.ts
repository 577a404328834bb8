import { parseConfig } from '@kiwi/cluster-config';
import type { Configuration } from '@kiwi/cluster-config';
import { settleData } from '@kiwi/data-directory';
import type { Cancel } from '@kiwi/kernel';
import { SeededRandom } from '@kiwi/kernel/testing';
import { parameterRules, runNode, Supervisor } from '@kiwi/kiwi-server/processes';
import { allShards } from '@kiwi/sharding';
import { SimulatedDisk } from '../disk/simulated-disk.ts';
import { processAgesOf } from '../plan/ages.ts';
import type { ProcessAges } from '../plan/ages.ts';
import type { Settings } from '../plan/plan.ts';
import { MachineClock } from '../time/machine-clock.ts';
import { Violation } from '../violation.ts';
import { ForcedExit, processWorld, randomnessOf } from './process-world.ts';
import { forkShard, processorTime } from './shard-process.ts';
import { SimulatedProcess } from './simulated-process.ts';
import type { Surroundings } from './surroundings.ts';

/** The time after which the service manager starts a program that has ended by itself. */
const restartMs = 1_000;

/** A computer that runs `kiwi serve` under a service manager. */
export class Machine {
  readonly id: number;
  readonly name: string;
  readonly port = 7379;
  readonly clock: MachineClock;
  readonly disk: SimulatedDisk;
  /** A change of the host or of the settings takes effect at the next start. */
  host: string;
  readonly settings: Settings;
  /** The memory and the heap that its processes plan with from their next start on. */
  memoryBytes = 16 * 2 ** 30;
  heapLimitBytes = 4 * 2 ** 30;
  /** A fault that stops or starts the machine sets this, so that no other one interferes. */
  isReserved = false;
  readonly #surroundings: Surroundings;
  readonly #random: SeededRandom;
  readonly #budgetRandom: SeededRandom;
  readonly #processes = new Set<SimulatedProcess>();
  readonly #tolerated = new Set<(error: unknown) => boolean>();
  #main: SimulatedProcess | null = null;
  #isWanted = false;
  #starts = 0;
  #hasHadShards = false;
  #processCount: number;
  #parsed: { readonly line: string; readonly configuration: Configuration } | null = null;

  constructor(
    id: number,
    host: string,
    settings: Settings,
    surroundings: Surroundings,
    random: SeededRandom,
  ) {
    this.id = id;
    this.name = `m${id}`;
    this.host = host;
    this.settings = settings;
    this.#processCount = Number(settings['cluster-shards']);
    this.#surroundings = surroundings;
    this.#random = random;
    this.#budgetRandom = new SeededRandom((surroundings.plan.disk?.seed ?? 0) + id);
    this.clock = new MachineClock(surroundings.scheduler);
    this.disk = new SimulatedDisk(surroundings.scheduler, random.fork());
  }

  /** The address of its first process. */
  get address(): string {
    return `${this.host}:${this.port}`;
  }

  /** The addresses of its processes, by shard. */
  get addresses(): string[] {
    return allShards(this.#processCount).map((shard) => `${this.host}:${this.port + shard}`);
  }

  /** How many processes serve clients, as of its last start. */
  get processCount(): number {
    return this.#processCount;
  }

  get hasSupervisor(): boolean {
    return this.#processCount > 1 || this.#hasHadShards;
  }

  /** Whether it has been started and not stopped. It may be starting, paused or cut off. */
  get isUp(): boolean {
    return this.#isWanted;
  }

  get processAges(): ProcessAges {
    return processAgesOf(this.#surroundings.plan.ages, this.#starts);
  }

  /** The processes that have not ended, with the supervisor if there is one. */
  get processes(): SimulatedProcess[] {
    return [...this.#processes];
  }

  get argv(): string[] {
    const own = { 'node-id': this.id, 'server-binding': this.host, 'server-port': this.port };
    return Object.entries({ ...own, ...this.settings }).map(
      ([name, value]) => `--${name}=${value}`,
    );
  }

  get configuration(): Configuration {
    const { argv } = this;
    const line = argv.join(' ');
    if (this.#parsed?.line !== line)
      this.#parsed = { line, configuration: parseConfig({ env: {}, argv, parameterRules }) };
    return this.#parsed.configuration;
  }

  /** Starts the program, unless it runs. It listens a little later. */
  start(): void {
    this.#isWanted = true;
    if (this.#main !== null) return;
    this.#starts++;
    const { disk } = this.#surroundings.plan;
    const budget = disk && this.#budgetRandom.pick(disk.budgets);
    if (budget !== null) this.settings['storage-memory-bytes'] = budget;
    this.#note(budget === null ? 'starts' : `starts with a budget of ${budget}`);
    const { configuration } = this;
    this.#processCount = configuration.cluster.shards;
    const { hasSupervisor } = this;
    this.#hasHadShards = hasSupervisor;
    const main = this.#spawn(hasSupervisor ? null : 0);
    this.#main = main;
    main.run(this.#startUpMs(), async () => {
      const world = { disk: this.disk.attach(main.loop), clock: this.clock.attach(main.loop) };
      await settleData(configuration, world, main.logger);
      if (hasSupervisor) await this.#supervise(main, configuration);
      else await runNode(configuration, main.logger, this.#worldOf(main));
    });
    main.loop.onEnd(() => {
      // The service manager ends the children of a program before it starts the next.
      for (const process of this.processes) process.loop.end();
      this.#main = null;
      if (!this.#isWanted) return;
      this.#surroundings.scheduler.after(restartMs, () => this.#isWanted && this.start());
    });
  }

  /** Sends SIGTERM, and resolves when the program has ended. */
  async stop(): Promise<void> {
    this.#isWanted = false;
    const main = this.#main;
    if (main === null) return;
    this.#note('gets SIGTERM');
    main.terminate();
    await new Promise<void>((resolve) => main.loop.onEnd(resolve));
  }

  /** Kills all its processes. The operating system keeps what they have written. */
  kill(): void {
    this.#note('is killed');
    this.#endProcesses();
  }

  /** Ends everything at once. What was not synced may be lost. */
  losePower(): void {
    this.#note('loses power');
    this.#surroundings.network.losePower(this.host);
    this.#endProcesses();
    this.disk.losePower();
  }

  /**
   * Allows its processes to end with such errors, until the result is called. The service manager
   * or the supervisor starts them again. Any other error is a violation.
   */
  tolerateExits(isExpected: (error: unknown) => boolean): Cancel {
    this.#tolerated.add(isExpected);
    return () => void this.#tolerated.delete(isExpected);
  }

  /** Ends the run, unless a process had a reason to end with this error. */
  judgeExit(process: SimulatedProcess, error: unknown): void {
    // A stop may take too long under faults, and the process then ends by design.
    if (error instanceof ForcedExit) return;
    if ([...this.#tolerated].some((isExpected) => isExpected(error))) return;
    const reason = error instanceof Error ? error.stack : String(error);
    this.#surroundings.scheduler.abort(new Violation('no crash', `${process.name}: ${reason}`));
  }

  async #supervise(main: SimulatedProcess, configuration: Configuration): Promise<void> {
    const supervisor = await Supervisor.open(configuration, main.logger, {
      clock: this.clock.attach(main.loop, this.processAges.uptimeMs),
      random: randomnessOf(this.#random.fork()),
      disk: this.disk.attach(main.loop),
      argv: this.argv,
      memory: this,
      startShard: (shard) => {
        const child = this.#spawn(shard);
        return forkShard(main, child, this.#startUpMs(), () => this.#worldOf(child));
      },
      sockets: { discard: () => undefined },
      processorTime,
      stopSignal: () => main.stopSignal,
      reportReady: () => undefined,
    });
    await supervisor.run().catch((error: unknown) => {
      // The end of that shard's process has been judged, or a fault has caused it.
      if ((error as { code?: string }).code !== 'KIWI_SHARD_NOT_STARTED') throw error;
    });
  }

  #spawn(shard: number | null): SimulatedProcess {
    const process = new SimulatedProcess(this, shard, this.#surroundings);
    this.#processes.add(process);
    process.loop.onEnd(() => this.#processes.delete(process));
    return process;
  }

  #worldOf(process: SimulatedProcess) {
    return processWorld(process, this.#random.fork(), this.#surroundings);
  }

  #startUpMs(): number {
    return this.#random.between(5, 150);
  }

  #endProcesses(): void {
    this.#isWanted = false;
    this.#main?.loop.end();
  }

  #note(text: string): void {
    this.#surroundings.note(this.name, text);
  }
}
