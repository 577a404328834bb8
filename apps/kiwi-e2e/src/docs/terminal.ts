import { spawn } from 'node:child_process';
import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts, serverProgram, sleep, waitUntil } from '@kiwi/test-cluster';

/** The manual uses the ports from 7379 to 7399. Its Redis, at 10.0.0.5, gets the one before. */
export const redisPort = 7378;
const portCount = 22;

const kiwiScript = `#!/bin/sh
case "$*" in
  *--config*|*--cluster-members*|*--port*) ;;
  serve*) set -- "$@" --port "$DEFAULT_PORT" ;;
esac
exec "$NODE" "$PROGRAM" "$@"
`;

const profile = `exec 2>&1
set -o pipefail
trap 'outcome=failed' ERR
trap 'kill -9 -$$' EXIT
redis-cli() { command redis-cli -e "$@"; }
`;

/**
 * A bash session in an empty folder, for commands as the manual prints them. It replaces their
 * hosts and ports, including the default ones, with free ports of 127.0.0.1.
 */
export class Terminal {
  readonly #folder = mkdtempSync(join(tmpdir(), 'kiwi-manual-'));
  readonly #firstPort: number;
  readonly #shell: ChildProcessWithoutNullStreams;
  #output = '';

  static async open(): Promise<Terminal> {
    return new Terminal((await freePorts(1, portCount))[0] as number);
  }

  private constructor(firstPort: number) {
    this.#firstPort = firstPort;
    const bin = join(this.#folder, 'bin');
    mkdirSync(bin);
    writeFileSync(join(bin, 'kiwi'), kiwiScript, { mode: 0o755 });
    const env = {
      PATH: `${bin}:${process.env['PATH']}`,
      NODE: process.execPath,
      PROGRAM: serverProgram,
      DEFAULT_PORT: this.#local('7379'),
      KIWI_URL: this.#local('redis://127.0.0.1:7379'),
      KIWI_SERVER_CLUSTER_PORT: '0',
      KIWI_SERVER_REPLICA_PORT: '0',
      // A command outlasts a failover on a starved host.
      KIWI_SERVER_REQUEST_TIMEOUT_MS: '20000',
    };
    // The shell leads a process group, so that its background jobs can be killed with it.
    this.#shell = spawn('bash', ['--norc'], { cwd: this.#folder, env, detached: true });
    this.#shell.stdout.on('data', (chunk) => (this.#output += chunk));
    this.#shell.stdin.write(profile);
  }

  /** Returns the output. @throws Error with the output, if any of the commands fails */
  async run(commands: string): Promise<string> {
    this.#output = '';
    const group = `{\n${this.#local(commands)}\n} < /dev/null`;
    this.#shell.stdin.write(`outcome=ok\n${group}\necho "<outcome $outcome>"\n`);
    const transcript = () => `$ ${commands}\n${this.#output}`;
    const end = await waitUntil(transcript, () => /<outcome (\w+)>/.exec(this.#output));
    if (end[1] !== 'ok') throw new Error(transcript());
    return this.#output.slice(0, end.index).trim();
  }

  /** Repeats the commands until they succeed with such an output. */
  async until(commands: string, expected: RegExp): Promise<void> {
    await waitUntil(
      () => `${expected} from ${commands}\n${this.#output}`,
      // Each attempt starts programs, which take CPU time from the nodes.
      async () => expected.test(await sleep(200).then(() => this.run(commands))),
    );
  }

  async close(): Promise<void> {
    if (this.#shell.signalCode === null) {
      process.kill(-(this.#shell.pid as number), 'SIGKILL');
      await once(this.#shell, 'close');
    }
    rmSync(this.#folder, { recursive: true, maxRetries: 10 });
  }

  #local(commands: string): string {
    return commands
      .replaceAll('-h 10.0.0.5', `-p ${redisPort}`)
      .replaceAll(/(?<=10\.0\.0\.5[ :])6379/g, String(redisPort))
      .replaceAll(/10\.0\.0\.\d/g, '127.0.0.1')
      .replaceAll(/\b73[789]\d\b/g, (port) => String(this.#firstPort + Number(port) - redisPort));
  }
}
