import type { Logger } from '@kiwi/kernel';
import type { HangWatch } from '@kiwi/process-limits';
import type { MemoryClaims, ProcessMessage, SupervisorMessage } from '@kiwi/shard-node';
import type { SendHandle, ShardProcess, SupervisorWorld } from './supervisor-world.ts';

/** The delay before a restart doubles while the process keeps ending early. */
const restartMinMs = 100;
const restartMaxMs = 10_000;

export interface ProcessListener {
  readonly received: (message: ProcessMessage, handle?: object) => void;
  /** A run has ended. No message about its loans follows. */
  readonly ended: () => void;
}

/** The process of one shard, as its supervisor sees it. It is replaced when it ends or hangs. */
export class SupervisedProcess {
  /** Resolves with whether the first run got as far as listening. If not, there is no second. */
  readonly started: Promise<boolean>;
  /** Its last claim to memory, which stays while a successor loads the same data. */
  claim: MemoryClaims[number] = null;
  readonly #shard: number;
  readonly #world: SupervisorWorld;
  readonly #logger: Logger;
  readonly #watch: HangWatch;
  readonly #listener: ProcessListener;
  /** The handles that wait to be sent. Each keeps a client's connection open. */
  readonly #handles = new Set<object>();
  #settleStart: (isListening: boolean) => void = () => undefined;
  #child: ShardProcess | null = null;
  #isGreeted = false;
  #hasListened = false;
  #isPinged = false;
  #state: 'works' | 'hangs' | 'killed' = 'works';
  #replacements = 0;
  #isStopping = false;
  #hasFinishedJobs = false;
  #restartMs = restartMinMs;
  #ended: Promise<void> = Promise.resolve();

  constructor(
    shard: number,
    world: SupervisorWorld,
    logger: Logger,
    watch: HangWatch,
    listener: ProcessListener,
  ) {
    this.#shard = shard;
    this.#world = world;
    this.#logger = logger;
    this.#watch = watch;
    this.#listener = listener;
    this.started = new Promise((resolve) => (this.#settleStart = resolve));
    this.#start();
  }

  /** A process in the middle of a call to a dead disk may outlast even SIGKILL. */
  get isHanging(): boolean {
    return this.#state !== 'works';
  }

  get isFinishingJobs(): boolean {
    return this.#isStopping && this.#child !== null && !this.#hasFinishedJobs;
  }

  /** Call it once per `lookMs`. It kills a process that has hung for too long. */
  look(): void {
    const child = this.#child;
    if (child === null || this.#state === 'killed') return;
    const verdict = this.#watch.look(() => this.#world.processorTime(child));
    if (verdict === 'works' || verdict === 'hangs') {
      this.#state = verdict;
      return;
    }
    this.#state = 'killed';
    this.#replacements++;
    this.#logger.error('shard_process_hangs', { shard: this.#shard, reason: verdict });
    child.kill('SIGKILL');
  }

  /** Asks for a sign of life, unless the process still owes one. */
  ping(hanging: readonly number[], claims: MemoryClaims): void {
    if (this.#isPinged) return;
    this.#isPinged = true;
    this.send({ type: 'ping', hangs: { hanging, replacements: this.#replacements }, claims });
  }

  /**
   * A message to a process that is not running is dropped, and the result is false. Its next start
   * tells it everything. The handle is closed here in any case.
   */
  send(message: SupervisorMessage, handle?: object): boolean {
    const child = this.#isGreeted ? this.#child : null;
    if (handle !== undefined) this.#handles.add(handle);
    if (child === null) this.#discard(handle);
    else child.send(message, handle as SendHandle, () => this.#discard(handle));
    return child !== null;
  }

  release(): void {
    if (this.#hasFinishedJobs) this.send({ type: 'release' });
  }

  stop(): Promise<void> {
    this.#isStopping = true;
    this.#child?.kill('SIGTERM');
    return this.#ended;
  }

  #start(): void {
    if (this.#isStopping) return;
    const child = this.#world.startShard(this.#shard);
    this.#child = child;
    this.#watch.answered();
    const startedMs = this.#world.clock.now();
    child.on('message', (message: ProcessMessage, handle?: object) => {
      // The lender has closed this run's connections, and must not take this for news of the next.
      if (message.type === 'loan' && this.#child !== child) return this.#drop(handle);
      this.#isGreeted = true;
      this.#isPinged = false;
      this.#watch.answered();
      if (message.type === 'pong') this.claim = message.claim ?? this.claim;
      this.#hasFinishedJobs ||= message.type === 'jobsFinished';
      this.#hasListened ||= message.type === 'listening';
      if (this.#hasListened) this.#settleStart(true);
      this.#listener.received(message, handle);
    });
    this.#ended = new Promise<string>((resolve) => {
      child.once('exit', (code, signal) => resolve(signal ?? `exit code ${code}`));
      child.on('error', ({ message }) => resolve(message));
    }).then((reason) => this.#restart(reason, this.#world.clock.now() - startedMs));
  }

  #discard(handle: object | undefined): void {
    if (handle !== undefined && this.#handles.delete(handle)) this.#drop(handle);
  }

  #drop(handle: object | undefined): void {
    if (handle !== undefined) this.#world.sockets.discard(handle);
  }

  #restart(reason: string, ranMs: number): void {
    this.#child = null;
    for (const handle of this.#handles) this.#discard(handle);
    this.#listener.ended();
    this.#isGreeted = this.#hasFinishedJobs = false;
    this.#state = 'works';
    this.#settleStart(false);
    if (this.#isStopping || !this.#hasListened) return;
    const restartInMs = ranMs > restartMaxMs ? restartMinMs : this.#restartMs;
    this.#restartMs = Math.min(2 * restartInMs, restartMaxMs);
    this.#logger.error('shard_process_ended', { shard: this.#shard, reason, restartInMs });
    this.#world.clock.schedule(restartInMs, () => this.#start());
  }
}
