import type { Logger, LogFields } from '@kiwi/kernel';
import type { KiwiServer } from '@kiwi/kiwi-server/processes';
import { EventLoop } from '../time/event-loop.ts';
import type { Machine } from './machine.ts';
import type { LogRecord, Surroundings } from './surroundings.ts';

/** One run of a process of `kiwi serve`: a node, a supervisor, or the process of a shard. */
export class SimulatedProcess {
  readonly machine: Machine;
  /** Null for a supervisor. The only process of a machine with one shard has 0. */
  readonly shard: number | null;
  /** Its name in the trace, such as `m2` or `m2.1`. */
  readonly name: string;
  /** Pause it to stop the process, and end it to kill the process. */
  readonly loop: EventLoop;
  readonly logger: Logger;
  /** Resolves in the process when it has received SIGTERM. */
  readonly stopSignal: Promise<string>;
  /** Null while it does not listen. Only checks and faults may look inside. */
  server: KiwiServer | null = null;
  readonly #surroundings: Surroundings;
  #signal: (name: string) => void = () => undefined;

  constructor(machine: Machine, shard: number | null, surroundings: Surroundings) {
    this.machine = machine;
    this.shard = shard;
    const isOneOfMany = shard !== null && machine.hasSupervisor;
    this.name = isOneOfMany ? `${machine.name}.${shard}` : machine.name;
    this.loop = new EventLoop(surroundings.scheduler);
    this.#surroundings = surroundings;
    this.logger = this.#loggerWith({});
    this.stopSignal = new Promise((resolve) => (this.#signal = resolve));
  }

  /** Where clients reach it. */
  get address(): string {
    return `${this.machine.host}:${this.machine.port + (this.shard ?? 0)}`;
  }

  /** Runs the program after the time that Node.js needs to start. The process ends with it. */
  run(afterMs: number, program: () => Promise<void>): void {
    this.loop.after(afterMs, () => {
      program().then(
        () => this.exit(null),
        (error: unknown) => this.exit(error),
      );
    });
  }

  /** Sends SIGTERM. */
  terminate(): void {
    this.loop.after(0, () => this.#signal('SIGTERM'));
  }

  /** The process ends by itself, with an error or with null. */
  exit(error: unknown): void {
    if (this.loop.state === 'ended') return;
    this.#surroundings.note(this.name, error === null ? 'exits' : `exits with ${String(error)}`);
    if (error !== null) this.machine.judgeExit(this, error);
    this.loop.end();
  }

  #loggerWith(own: LogFields): Logger {
    const at =
      (level: LogRecord['level']) =>
      (event: string, fields?: LogFields): void => {
        this.#surroundings.log({ process: this, level, event, fields: { ...own, ...fields } });
        // A node may start again within its process.
        if (event === 'node_stopped') this.server = null;
      };
    return {
      debug: at('debug'),
      info: at('info'),
      warn: at('warn'),
      error: at('error'),
      child: (fields) => this.#loggerWith({ ...own, ...fields }),
    };
  }
}
