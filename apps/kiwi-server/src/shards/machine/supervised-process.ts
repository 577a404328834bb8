import type { Logger } from '@kiwi/kernel';
import type { ProcessMessage, SupervisorMessage } from '@kiwi/shard-node';
import type { ShardProcess, SupervisorWorld } from './supervisor-world.ts';

/** The delay before a restart doubles while the process keeps ending early. */
const restartMinMs = 100;
const restartMaxMs = 10_000;

/** The process of one shard, as its supervisor sees it. It is started again when it ends. */
export class SupervisedProcess {
  /** Resolves with whether the first run got as far as listening. If not, there is no second. */
  readonly started: Promise<boolean>;
  readonly #shard: number;
  readonly #world: SupervisorWorld;
  readonly #logger: Logger;
  readonly #onMessage: (message: ProcessMessage) => void;
  #settleStart: (isListening: boolean) => void = () => undefined;
  #child: ShardProcess | null = null;
  #isGreeted = false;
  #hasListened = false;
  #isStopping = false;
  #restartMs = restartMinMs;
  #ended: Promise<void> = Promise.resolve();

  constructor(
    shard: number,
    world: SupervisorWorld,
    logger: Logger,
    onMessage: (message: ProcessMessage) => void,
  ) {
    this.#shard = shard;
    this.#world = world;
    this.#logger = logger;
    this.#onMessage = onMessage;
    this.started = new Promise((resolve) => (this.#settleStart = resolve));
    this.#start();
  }

  /** A message to a process that is not running is dropped. Its next start tells it everything. */
  send(message: SupervisorMessage): void {
    if (this.#isGreeted) this.#child?.send(message, () => undefined);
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
    const startedMs = this.#world.clock.now();
    child.on('message', (message: ProcessMessage) => {
      this.#isGreeted = true;
      this.#hasListened ||= message.type === 'listening';
      if (this.#hasListened) this.#settleStart(true);
      this.#onMessage(message);
    });
    this.#ended = new Promise<string>((resolve) => {
      child.once('exit', (code, signal) => resolve(signal ?? `exit code ${code}`));
      child.on('error', ({ message }) => resolve(message));
    }).then((reason) => this.#restart(reason, this.#world.clock.now() - startedMs));
  }

  #restart(reason: string, ranMs: number): void {
    this.#child = null;
    this.#isGreeted = false;
    this.#settleStart(false);
    if (this.#isStopping || !this.#hasListened) return;
    const restartInMs = ranMs > restartMaxMs ? restartMinMs : this.#restartMs;
    this.#restartMs = Math.min(2 * restartInMs, restartMaxMs);
    this.#logger.error('shard_process_ended', { shard: this.#shard, reason, restartInMs });
    this.#world.clock.schedule(restartInMs, () => this.#start());
  }
}
