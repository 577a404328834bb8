import type { ChildProcess } from 'node:child_process';

/** A server on 127.0.0.1 that can be ended and launched again. Subclasses say how it starts. */
export abstract class ServerProcess {
  readonly port: number;
  #child: ChildProcess | null = null;
  #output = '';
  #listener: (text: string) => void = () => undefined;
  #exit: Promise<number | null> = Promise.resolve(null);

  constructor(port: number) {
    this.port = port;
  }

  /** What the process has printed lately, in all its runs. */
  get output(): string {
    return this.#output;
  }

  get pid(): number | undefined {
    return this.#child?.pid;
  }

  get running(): boolean {
    return this.pid !== undefined && this.#child?.exitCode === null && this.endedBy === null;
  }

  get endedBy(): NodeJS.Signals | null {
    return this.#child?.signalCode ?? null;
  }

  /** Receives all further output. There can be only one listener. */
  onOutput(listener: (text: string) => void): void {
    this.#listener = listener;
  }

  /** Closes the reading end of the process's output, so that its next line breaks the pipe. */
  closeOutput(): void {
    this.#child?.stdout?.destroy();
    this.#child?.stderr?.destroy();
  }

  /** Sends a signal without waiting, if the process is running. */
  signal(name: NodeJS.Signals): void {
    this.#child?.kill(name);
  }

  /** kill -9. */
  async kill(): Promise<void> {
    if (this.running) this.signal('SIGKILL');
    await this.#exit;
  }

  /** Sends SIGTERM, and kill -9 after `graceMs` if that is given. Resolves with the exit code. */
  async stop(graceMs?: number): Promise<number | null> {
    if (!this.running) return this.#child?.exitCode ?? null;
    this.#child?.kill('SIGTERM');
    const timer = graceMs === undefined ? undefined : setTimeout(() => void this.kill(), graceMs);
    return this.#exit.finally(() => clearTimeout(timer));
  }

  /** Waits for the process to end on its own. */
  exited(): Promise<number | null> {
    return this.#exit;
  }

  /** Makes `child` the current run, which lasts until its event `end`. */
  protected adopt(child: ChildProcess, end: 'exit' | 'close'): void {
    const keep = (chunk: Buffer | Error): void => {
      const text = chunk.toString();
      this.#output = (this.#output + text).slice(-200_000);
      this.#listener(text);
    };
    for (const stream of [child.stdout, child.stderr]) stream?.on('data', keep);
    child.on('error', keep);
    // A program that could not be started has no exit.
    this.#exit = new Promise((resolve) => child.once(child.pid ? end : 'close', resolve));
    this.#child = child;
  }
}
