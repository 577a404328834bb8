import { Worker } from 'node:worker_threads';
import type { Plan } from '../options.ts';
import { unpackError } from './messages.ts';
import type { Order, Report, Result } from './messages.ts';

interface Pending {
  resolve(result: Result): void;
  reject(error: unknown): void;
}

/**
 * The program's side of the thread in which its nodes run. A thread has its own timers and `Date`,
 * so no tool that fakes those of the program can reach them. For the same reason, this class must
 * use no timer.
 */
export class ThreadClient {
  static #current: ThreadClient | null = null;

  readonly #worker: Worker;
  readonly #pending = new Map<number, Pending>();
  /** The receivers of the logs, by cluster. */
  readonly #printers = new Map<number, (line: string) => void>();
  #lastId = 0;
  #failure: Error | null = null;

  /** All nodes share a thread, because a new one has to load the code again. */
  static get shared(): ThreadClient {
    return (this.#current ??= new ThreadClient());
  }

  private constructor() {
    this.#worker = new Worker(new URL('./nodes-thread.js', import.meta.url), {
      // Flags such as --import and --input-type are meant for the program.
      execArgv: [],
      workerData: [...process.execArgv],
      // Otherwise Node.js adds listeners to the streams of the program.
      stdout: true,
      stderr: true,
    });
    this.#worker.on('message', (report: Report) => this.#receive(report));
    this.#worker.on('error', (error: Error) => this.#end(error));
    this.#worker.on('exit', () => this.#end(new Error('The thread of the Kiwi nodes has ended.')));
  }

  /** Starts the nodes of a plan. Resolves with them, and with the id of their cluster. */
  async start({ log = false, ...plan }: Plan): Promise<{ cluster: number; nodes: Result }> {
    const starting = this.request({ action: 'start', plan, logs: log !== false });
    const cluster = this.#lastId;
    if (log !== false) this.#printers.set(cluster, log === true ? printLine : log);
    try {
      return { cluster, nodes: await starting };
    } catch (error) {
      this.#printers.delete(cluster);
      throw error;
    }
  }

  async close(cluster: number): Promise<void> {
    await this.request({ action: 'close', cluster }).finally(() => this.#printers.delete(cluster));
  }

  request(order: Order): Promise<Result> {
    return new Promise((resolve, reject) => {
      if (this.#failure !== null) throw this.#failure;
      const id = this.#lastId + 1;
      this.#worker.postMessage({ ...order, id });
      this.#lastId = id;
      this.#pending.set(id, { resolve, reject });
      this.#worker.ref();
    });
  }

  #receive(report: Report): void {
    if (report.kind === 'log') return this.#print(report.cluster, report.line);
    if (report.kind === 'done' || report.kind === 'failed') {
      const pending = this.#pending.get(report.id);
      this.#pending.delete(report.id);
      if (report.kind === 'done') pending?.resolve(report.result);
      else pending?.reject(unpackError(report.error));
      return;
    }
    // A request that is on its way gives the thread new work.
    if (report.id !== this.#lastId) return;
    if (report.kind === 'idle') return this.#worker.unref();
    ThreadClient.#current = null;
    void this.#worker.terminate();
  }

  #print(cluster: number, line: string): void {
    try {
      this.#printers.get(cluster)?.(line);
    } catch {
      // A faulty receiver of the log must not end the program.
    }
  }

  /** The nodes have ended with their thread. Later ones get another. */
  #end(error: Error): void {
    this.#failure ??= error;
    if (ThreadClient.#current === this) ThreadClient.#current = null;
    for (const pending of this.#pending.values()) pending.reject(this.#failure);
    this.#pending.clear();
  }
}

function printLine(line: string): void {
  process.stdout.write(`${line}\n`);
}
