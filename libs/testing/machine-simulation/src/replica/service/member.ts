import { messageOf } from '@kiwi/kernel';
import type { LogFields } from '@kiwi/kernel';
import { openReplica } from '@kiwi/replica';
import type { MemberOptions } from '@kiwi/replica';
import { inWorld } from '@kiwi/replica/world';
import { isDiskError, SimulatedDisk } from '../../disk/simulated-disk.ts';
import { processAgesOf } from '../../plan/ages.ts';
import { EventLoop } from '../../time/event-loop.ts';
import { MachineClock } from '../../time/machine-clock.ts';
import { Violation } from '../../violation.ts';
import { journalMachine } from './journal.ts';
import type { Journal, Quirk } from './journal.ts';
import { memberWorld } from './member-world.ts';
import type { ReplicaStage } from './setup.ts';

/** Any other warning is a false alarm, unless the member expects it. */
const warningsOfFaults = /not ready yet|it pauses|a job has ended|waits for|EIO/;
const restartMs = 300;

/** A computer that runs one member under a service manager. */
export class Member {
  readonly name: string;
  readonly clock: MachineClock;
  readonly disk: SimulatedDisk;
  /** The content of its database, if the state is on disk. */
  readonly rows = new Map<string, Uint8Array>();
  /** Its warnings, and the errors with which it has stopped. */
  readonly complaints: string[] = [];
  expected: RegExp | null = null;
  /** A change of the host or of the program's version takes effect at the next start. */
  host: string;
  version = 1;
  /** Is added to the monotonic clock of its process. */
  uptimeMs = 0;
  /** The numbers of its next process's batches follow this one. */
  serialsFrom = 0;
  quirk: Quirk | null = null;
  /** The program that uses the replica. */
  readonly onReady: () => void;
  /** The event loop of its last process. */
  loop: EventLoop;
  readonly #stage: ReplicaStage;
  #replica: Journal | null = null;
  #isWanted = false;
  #starts = 0;

  constructor(stage: ReplicaStage, name: string, host: string, onReady: () => void) {
    this.#stage = stage;
    this.onReady = onReady;
    this.name = name;
    this.host = host;
    this.clock = new MachineClock(stage.scheduler);
    this.disk = new SimulatedDisk(stage.scheduler, stage.random.fork());
    this.loop = new EventLoop(stage.scheduler);
    this.loop.end();
  }

  get address(): string {
    return `${this.host}:7001`;
  }

  get isReady(): boolean {
    return this.#replica !== null;
  }

  get replica(): Journal {
    if (this.#replica === null) throw new Violation('liveness', `${this.name} is not ready`);
    return this.#replica;
  }

  start(): void {
    this.#isWanted = true;
    if (this.loop.state !== 'ended') return;
    const ages = processAgesOf(this.#stage.setup.ages, ++this.#starts);
    this.uptimeMs = ages.uptimeMs;
    this.serialsFrom = ages.serial;
    this.#stage.note(this.name, `starts version ${this.version} at ${this.host}`);
    this.run((options) => this.#serve(options)).catch((error: unknown) => {
      if (isDiskError(error)) this.#restartAfter(restartMs);
      else this.#complain('no crash', messageOf(error));
    });
  }

  /** Runs a program in a new process. It resolves with null if that is killed. */
  run<T>(program: (options: MemberOptions) => Promise<T>): Promise<T | null> {
    const loop = (this.loop = new EventLoop(this.#stage.scheduler));
    const { name: id, address } = this;
    const options = { id, address, directory: '/data', secret: 'secret-of-the-members' };
    const world = memberWorld(this.#stage, this, loop);
    loop.onEnd(() => (this.#replica = null));
    return this.inProcess(() => program(inWorld(world, options))).finally(() => loop.end());
  }

  /** Does the work when its process is not paused. It resolves with null if that ends first. */
  inProcess<T>(work: () => Promise<T>): Promise<T | null> {
    return new Promise((resolve, reject) => {
      this.loop.onEnd(() => resolve(null));
      this.loop.after(0, () => void work().then(resolve, reject));
    });
  }

  /** Kills it until the next `start`. */
  kill(): void {
    this.#stage.note(this.name, 'is killed');
    this.#isWanted = false;
    this.loop.end();
  }

  /** Closes the replica, if it is ready, and ends its process. */
  async stop(): Promise<void> {
    this.#isWanted = false;
    if (this.isReady) await this.inProcess(() => this.replica.close().catch(() => undefined));
    this.kill();
  }

  crash(losesPower: boolean, downMs: number): void {
    this.#stage.note(this.name, losesPower ? 'loses power' : 'crashes');
    if (losesPower) this.#stage.network.losePower(this.host);
    this.loop.end();
    if (losesPower) this.disk.losePower();
    this.#restartAfter(downMs);
  }

  wipe(): void {
    this.kill();
    this.#stage.note(this.name, 'gets an empty disk');
    this.disk.wipe();
    this.rows.clear();
  }

  warned(text: string): void {
    if (warningsOfFaults.test(text)) this.#stage.note(this.name, text);
    else this.#complain('no alarm', text);
  }

  #complain(promise: string, text: string): void {
    this.#stage.note(this.name, text);
    this.complaints.push(text);
    if (this.expected?.test(text)) return;
    this.#stage.scheduler.abort(new Violation(promise, `${this.name}: ${text}`));
  }

  #restartAfter(delayMs: number): void {
    this.#stage.scheduler.after(delayMs, () => this.#isWanted && this.start());
  }

  async #serve(options: MemberOptions): Promise<void> {
    const { setup, seeds, note } = this.#stage;
    const { electionTimeoutMs, timeoutMs, snapshotLogBytes } = setup;
    const { loop } = this;
    const log = (event: string, fields?: LogFields) =>
      note(this.name, `${event} ${JSON.stringify(fields)}`);
    const quirk: Quirk = (pages, mark, append) => this.quirk?.(pages, mark, append) ?? append();
    const replica = await openReplica({
      ...options,
      electionTimeoutMs,
      timeoutMs,
      snapshotLogBytes,
      join: seeds,
      machine: journalMachine(this.version, setup.isOnDisk, quirk),
      logger: { debug: () => undefined, info: log, warn: log, error: log },
    });
    if (loop.state === 'ended') return;
    note(this.name, 'is ready');
    this.#replica = replica;
    replica.whileLeading(() => note(this.name, 'leads'));
    this.onReady();
    await replica.closed;
  }
}
