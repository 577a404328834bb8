import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { DetachedServer, kiwiCommand, sleep } from '@kiwi/test-cluster';
import { newestRedis } from './environment.ts';
import { processorSecondsOf, residentMemory } from './processes.ts';
import { infoField, request } from './request.ts';

/** How a node is started: its checkout and its environment. */
export type Launch = NonNullable<Parameters<typeof kiwiCommand>[1]>;

/** A restart may replay hundreds of megabytes. */
const startTimeoutMs = 300_000;
/** Time limit for a stop, which writes a checkpoint. */
const stopTimeoutMs = 120_000;

/** A server under measurement. Its output goes to a file in its directory. */
export class Server extends DetachedServer {
  readonly directory: string;

  constructor(port: number, directory: string, command: ReturnType<typeof kiwiCommand>) {
    super(port, command, join(directory, `output-${port}.log`));
    this.directory = directory;
    mkdirSync(directory, { recursive: true });
  }

  /** Creates a standalone Kiwi node with its data in `directory`/data. */
  static kiwi(port: number, directory: string, flags: string[] = [], build: Launch = {}) {
    const own = [`--server-port=${port}`, `--cluster-data-dir=${join(directory, 'data')}`];
    return Server.node(port, directory, [...own, ...flags], build);
  }

  /** Creates a Kiwi node with exactly these flags. */
  static node(port: number, directory: string, flags: string[], build?: Launch) {
    return new Server(port, directory, kiwiCommand(['--log-level=warn', ...flags], build));
  }

  /** Creates the newest redis-server, which like Kiwi has every write on disk before it replies. */
  static durableRedis(port: number, directory: string, flags: string[] = []) {
    const durable = ['--save', '', '--appendonly', 'yes', '--appendfsync', 'always'];
    return Server.program(newestRedis().program, port, directory, [...durable, ...flags]);
  }

  /** Creates a Kvrocks that also has every write on disk before it replies. */
  static kvrocks(port: number, directory: string, flags: string[] = []) {
    const durable = ['--rocksdb.write_options.sync', 'yes'];
    return Server.program('kvrocks', port, directory, [...durable, ...flags]);
  }

  /** Creates a server that takes the flags of redis-server for its address and directory. */
  static program(name: string, port: number, directory: string, flags: string[]) {
    const args = ['--port', `${port}`, '--bind', '127.0.0.1', '--dir', directory, ...flags];
    return new Server(port, directory, { program: name, args });
  }

  /**
   * Starts the process. Resolves with the milliseconds until it answered `command` without an
   * error. Rejects if the first line of that answer is not the `expected` one.
   */
  async start(command = ['SET', 'ready', '1'], expected: string | null = null) {
    const begin = performance.now();
    this.launch();
    return this.serving(command, begin, expected);
  }

  async serving(
    command = ['SET', 'ready', '1'],
    begin = performance.now(),
    expected: string | null = null,
  ) {
    while (performance.now() - begin < startTimeoutMs) {
      const reply = await request(this.port, command, 5_000);
      this.requireRunning();
      if (reply !== null && !reply.startsWith('-')) {
        if (expected === null || reply === expected) return performance.now() - begin;
        throw new Error(`${command.join(' ')} was answered with ${reply} instead of ${expected}.`);
      }
      await sleep(5);
    }
    throw new Error(`The server does not serve:\n${this.lastLines()}`);
  }

  override stop() {
    return super.stop(stopTimeoutMs);
  }

  get processId() {
    if (this.pid === undefined) throw new Error(`The server on port ${this.port} has not started.`);
    return this.pid;
  }

  /** Current and highest resident memory in bytes. */
  memory() {
    this.requireRunning();
    return residentMemory(this.processId);
  }

  /** The CPU time of all threads so far, and the bytes that passed the page cache. */
  usage() {
    const io = readFileSync(`/proc/${this.processId}/io`, 'utf8');
    const field = (name: string) => Number(new RegExp(`^${name}: (\\d+)`, 'm').exec(io)?.[1]);
    return {
      processorSeconds: processorSecondsOf([this.processId]),
      readBytes: field('read_bytes'),
      writtenBytes: field('write_bytes'),
    };
  }

  /** Whether the server writes a checkpoint or rewrites its log. */
  async isSaving() {
    const names = ['rdb_bgsave_in_progress', 'aof_rewrite_in_progress'];
    return (await Promise.all(names.map((name) => infoField(this.port, name)))).includes('1');
  }
}
