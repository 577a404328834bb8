import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { reservedCodeBytes } from '@kiwi/process-limits/system-limits';
import { serverProgram, startChild } from './child-process.ts';
import type { ClusterStatus } from './members.ts';
import { ServerProcess } from './server-process.ts';
import { waitUntil } from './wait-until.ts';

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

/** A Kiwi server for a test. */
export class KiwiProcess extends ServerProcess {
  /** One for each shard. */
  readonly ports: readonly number[];
  /** The `main.js` that the next start runs. */
  program = serverProgram;
  /** Further variables of its environment. */
  variables: Readonly<Record<string, string>> = {};
  readonly #flags: readonly string[];

  constructor(port: number, flags: readonly string[]) {
    super(port);
    this.ports = Array.from({ length: shardCountOf(flags) }, (_, shard) => port + shard);
    this.#flags = flags;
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
    // The output closes when the processes of all shards have ended, too.
    this.adopt(child, this.ports.length === 1 ? 'exit' : 'close');
  }

  /** Starts the process and waits until it serves. */
  async start(): Promise<void> {
    this.launch();
    await this.ready();
  }

  /** Waits until the node answers reads: it has a leader and has caught up. */
  async ready(timeoutMs?: number): Promise<void> {
    let answer = '';
    const what = (): string => `node on port ${this.port} is ready\n${this.output}\n${answer}`;
    const isReady = async (): Promise<boolean> => {
      if (!this.running) throw new Error(`the process ended:\n${this.output}`);
      for (const port of this.ports) {
        const response = await fetch(`http://127.0.0.1:${port}/readyz`);
        answer = `The last answer, at port ${port}: ${await response.text()}`;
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

  override signal(name: NodeJS.Signals): void {
    // A supervisor cannot pass these on.
    const shards = ['SIGKILL', 'SIGSTOP', 'SIGCONT'].includes(name) ? this.#shardPids() : [];
    for (const pid of shards) {
      try {
        process.kill(pid, name);
      } catch {
        // It has just ended.
      }
    }
    super.signal(name);
  }

  #shardPids(): number[] {
    if (this.ports.length === 1 || !this.running) return [];
    const children =
      process.platform === 'linux'
        ? readFileSync(`/proc/${this.pid}/task/${this.pid}/children`, 'utf8')
        : spawnSync('pgrep', ['-P', String(this.pid)], { encoding: 'utf8' }).stdout;
    return children.split(/\s/).filter(Boolean).map(Number);
  }
}
