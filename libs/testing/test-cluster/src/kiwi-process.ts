import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { reservedCodeBytes } from '@kiwi/process-limits/system-limits';
import { serverProgram, startChild } from './child-process.ts';
import type { RunningProgram } from './child-process.ts';
import { waitUntil } from './wait-until.ts';

export interface ClusterStatus {
  readonly node_id: number;
  readonly version: string;
  readonly role: string;
  readonly term: number;
  readonly leader_id: number | null;
  readonly commit_index: number;
  readonly last_applied: number;
}

export interface ProcessLimits {
  readonly openFilesMax?: number;
  /** Heap size for long-lived JavaScript objects. */
  readonly heapMebibytes?: number;
  /** The limit of `ulimit -d`. It needs `prlimit`. */
  readonly dataMebibytes?: number;
  /** Further flags for Node.js. */
  readonly engineFlags?: readonly string[];
}

export function shardCountOf(flags: readonly string[]): number {
  return Number(flags.find((flag) => flag.startsWith('--shards='))?.split('=')[1] ?? 1);
}

/** A Kiwi server in its own process, on 127.0.0.1. */
export class KiwiProcess {
  readonly port: number;
  /** One for each shard. */
  readonly ports: readonly number[];
  /** The `main.js` that the next start runs. */
  program = serverProgram;
  /** Further variables of its environment. */
  variables: Readonly<Record<string, string>> = {};
  readonly #flags: readonly string[];
  #child: RunningProgram | null = null;
  #output = '';
  #listener: (text: string) => void = () => undefined;
  #exit: Promise<number | null> = Promise.resolve(null);

  constructor(port: number, flags: readonly string[]) {
    this.port = port;
    this.ports = Array.from({ length: shardCountOf(flags) }, (_, shard) => port + shard);
    this.#flags = flags;
  }

  /** Everything that the process has printed, in all its runs. */
  get output(): string {
    return this.#output;
  }

  /** Receives all further output. There can be only one listener. */
  onOutput(listener: (text: string) => void): void {
    this.#listener = listener;
  }

  get pid(): number | undefined {
    return this.#child?.pid;
  }

  get running(): boolean {
    return this.#child !== null && this.#child.exitCode === null && this.#child.signalCode === null;
  }

  /**
   * Starts the process without waiting for it. The limits and the `extra` flags apply only to this
   * run.
   */
  launch(extra: readonly string[] = [], limits: ProcessLimits = {}): void {
    const { openFilesMax, heapMebibytes, dataMebibytes, engineFlags = [] } = limits;
    if (!existsSync(this.program))
      throw new Error(`${this.program} is missing: run "npm run build" first`);
    const flags = [...this.#flags, ...extra];
    const heap = heapMebibytes === undefined ? [] : [`--max-old-space-size=${heapMebibytes}`];
    const command = [process.execPath, ...heap, ...engineFlags, this.program, ...flags];
    if (openFilesMax !== undefined) command.unshift('prlimit', `--nofile=${openFilesMax}`);
    if (dataMebibytes !== undefined)
      command.unshift('prlimit', `--data=${dataMebibytes * 2 ** 20 + reservedCodeBytes()}`);
    const child = startChild(command[0] as string, command.slice(1), {
      // Node.js would parse the certificates of this machine at every start.
      env: {
        ...process.env,
        NODE_OPTIONS: process.env['TEST_NODE_OPTIONS'],
        NODE_EXTRA_CA_CERTS: undefined,
        ...this.variables,
      },
    });
    const keep = (chunk: Buffer): void => {
      const text = chunk.toString();
      this.#output = (this.#output + text).slice(-200_000);
      this.#listener(text);
    };
    child.stdout.on('data', keep);
    child.stderr.on('data', keep);
    // The output closes when the processes of all shards have ended, too.
    const end = this.ports.length === 1 ? 'exit' : 'close';
    this.#exit = new Promise((resolve) => child.once(end, (code: number | null) => resolve(code)));
    this.#child = child;
  }

  /** Starts the process and waits until it serves. */
  async start(): Promise<void> {
    this.launch();
    await this.ready();
  }

  /** Waits until the node answers reads: it has a leader and has caught up. */
  async ready(timeoutMs?: number): Promise<void> {
    const what = (): string => `node on port ${this.port} is ready\n${this.#output}`;
    const isReady = async (): Promise<boolean> => {
      if (!this.running) throw new Error(`the process ended:\n${this.#output}`);
      for (const port of this.ports) {
        const response = await fetch(`http://127.0.0.1:${port}/readyz`);
        await response.arrayBuffer();
        if (response.status !== 200) return false;
      }
      return true;
    };
    await waitUntil(what, isReady, timeoutMs);
  }

  async status(): Promise<ClusterStatus> {
    const response = await fetch(`http://127.0.0.1:${this.port}/cluster/status`);
    return (await response.json()) as ClusterStatus;
  }

  /** Sends a signal without waiting, if the process is running. */
  signal(name: NodeJS.Signals): void {
    // A supervisor cannot pass these on.
    const shards = ['SIGKILL', 'SIGSTOP', 'SIGCONT'].includes(name) ? this.#shardPids() : [];
    for (const pid of shards) {
      try {
        process.kill(pid, name);
      } catch {
        // It has just ended.
      }
    }
    this.#child?.kill(name);
  }

  #shardPids(): number[] {
    if (this.ports.length === 1 || !this.running) return [];
    const children =
      process.platform === 'linux'
        ? readFileSync(`/proc/${this.pid}/task/${this.pid}/children`, 'utf8')
        : spawnSync('pgrep', ['-P', String(this.pid)], { encoding: 'utf8' }).stdout;
    return children.split(/\s/).filter(Boolean).map(Number);
  }

  /** Closes the reading end of the process's output, so that its next line breaks the pipe. */
  closeOutput(): void {
    this.#child?.stdout?.destroy();
    this.#child?.stderr?.destroy();
  }

  /** kill -9. */
  async kill(): Promise<void> {
    this.signal('SIGKILL');
    await this.#exit;
  }

  /** Sends SIGTERM. Resolves with the exit code. */
  async stop(): Promise<number | null> {
    if (!this.running) return this.#child?.exitCode ?? null;
    this.#child?.kill('SIGTERM');
    return this.#exit;
  }

  /** Waits for the process to end on its own. */
  exited(): Promise<number | null> {
    return this.#exit;
  }
}
