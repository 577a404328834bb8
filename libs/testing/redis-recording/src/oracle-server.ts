import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { plainReply, RespClient } from '@kiwi/resp-protocol/testing';
import { findProgram } from '@kiwi/test-needs';
import { followedRedis } from './releases.ts';
import type { RedisProgram } from './releases.ts';
import { ClientSubject } from './subject.ts';

/** A busy machine may take many seconds to load the program. */
const startAttempts = 1200;
/** Another process may take a free port before the server binds it. */
const portsMax = 3;
const attemptPauseMs = 25;

/**
 * A real redis-server, whose replies Kiwi's are compared with. It listens on its own port on
 * 127.0.0.1, without persistence, in a folder that `stop` removes.
 */
export class OracleServer {
  readonly port: number;
  readonly release: string;
  readonly #process: ChildProcess;
  readonly #folder: string;
  readonly #clients: RespClient[] = [];

  private constructor(port: number, release: string, process: ChildProcess, folder: string) {
    this.port = port;
    this.release = release;
    this.#process = process;
    this.#folder = folder;
  }

  /**
   * Starts a server and waits until it answers.
   * @param more additional configuration options
   * @param redis default: the release that Kiwi follows
   * @throws Error when the server is not installed or does not start
   */
  static async start(
    more: Readonly<Record<string, string>> = {},
    { program, release }: RedisProgram = followedRedis,
  ): Promise<OracleServer> {
    if (findProgram(program) === null) throw new Error(`${program} is not installed`);
    for (let ports = 1; ; ports++) {
      const folder = await mkdtemp(join(tmpdir(), 'kiwi-oracle-'));
      const port = await freePort();
      const options = { port, bind: '127.0.0.1', save: '', appendonly: 'no', dir: folder, ...more };
      const args = Object.entries(options).flatMap(([name, value]) => [`--${name}`, String(value)]);
      const child = spawn(program, args, { stdio: ['ignore', 'pipe', 'ignore'] });
      let output = '';
      child.stdout.on('data', (chunk: Buffer) => (output = (output + String(chunk)).slice(-2000)));
      const server = new OracleServer(port, release, child, folder);
      try {
        await server.#waitUntilUp();
      } catch (cause) {
        if (output.includes('Address already in use') && ports < portsMax) continue;
        throw new Error(`redis-server does not start:\n${output}`, { cause });
      }
      if (await server.#waitUntilLoaded()) return server;
      await server.stop();
      if (ports === portsMax) throw new Error(`another server answers at port ${port}`);
    }
  }

  /** Opens a connection that speaks this protocol. `stop` closes it. */
  async connect(protocol: 2 | 3): Promise<ClientSubject> {
    const client = await RespClient.connect({ port: this.port });
    this.#clients.push(client);
    const subject = new ClientSubject(client, this.release);
    await subject.useProtocol(protocol);
    return subject;
  }

  /** Stops the server process and removes its folder. */
  async stop(): Promise<void> {
    await Promise.all(this.#clients.map((client) => client.close()));
    if (this.#process.exitCode === null && this.#process.signalCode === null) {
      const ended = new Promise((resolve) => this.#process.once('exit', resolve));
      this.#process.kill('SIGKILL');
      await ended;
    }
    await rm(this.#folder, { recursive: true, force: true });
  }

  /**
   * A server accepts connections while it still reads its file. Returns false if the one that
   * answers is another, which has taken the port first.
   */
  async #waitUntilLoaded(): Promise<boolean> {
    const client = this.#clients.at(-1) as RespClient;
    const info = async () => String(plainReply(await client.command('INFO')));
    while (/^loading:1/m.test(await info())) await pause(attemptPauseMs);
    const [, pid] = /^process_id:(\d+)/m.exec(await info()) ?? [];
    // A server with a password does not tell.
    return pid === undefined || Number(pid) === this.#process.pid;
  }

  async #waitUntilUp(): Promise<void> {
    for (let attempt = 1; ; attempt++) {
      try {
        await this.connect(2);
        return;
      } catch (error) {
        if (attempt === startAttempts || this.#process.exitCode !== null) {
          await this.stop();
          throw error;
        }
        await pause(attemptPauseMs);
      }
    }
  }
}

async function freePort(): Promise<number> {
  const probe = createServer();
  await new Promise<void>((resolve) => probe.listen(0, '127.0.0.1', resolve));
  const address = probe.address();
  await new Promise((resolve) => probe.close(resolve));
  if (address === null || typeof address === 'string') throw new Error('no port');
  return address.port;
}
