import { spawn } from 'node:child_process';
import { closeSync, mkdirSync, openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { endProcess, isRunning } from '../../cluster/end-process.mjs';
import { startNode } from '../../cluster/kiwi-node.mjs';
import { newestRedis } from './environment.mjs';
import { processorSecondsOf, residentMemory } from './processes.mjs';
import { infoField, request } from './request.mjs';

/** A restart may replay hundreds of megabytes. */
const startTimeoutMs = 300_000;
/** Time limit for a stop, which writes a checkpoint. */
const stopTimeoutMs = 120_000;

/**
 * A server process that writes its output to a file, because reading pipes would cost time during a
 * run.
 */
export class Server {
  port;
  directory;
  #start;
  #file;
  #child = null;

  /** @param start starts the process with the given `stdio` */
  constructor(port, directory, start) {
    this.port = port;
    this.directory = directory;
    this.#start = start;
    mkdirSync(directory, { recursive: true });
    this.#file = join(directory, `output-${port}.log`);
  }

  /** Creates a standalone Kiwi node with its data in `directory`/data. */
  static kiwi(port, directory, flags = [], launch = {}) {
    return Server.node(
      port,
      directory,
      [`--server-port=${port}`, `--cluster-data-dir=${join(directory, 'data')}`, ...flags],
      launch,
    );
  }

  /**
   * Creates a Kiwi node with exactly these flags.
   *
   * @param launch `checkout` and `tuned` of `startNode`, and further `variables` of the environment
   */
  static node(port, directory, flags, { variables, ...launch } = {}) {
    // Excludes Kiwi settings that the user may have exported.
    const plain = Object.entries(process.env).filter(([name]) => !name.startsWith('KIWI_'));
    const env = { ...Object.fromEntries(plain), ...variables };
    return new Server(port, directory, (stdio) =>
      startNode(['--log-level=warn', ...flags], { stdio, env, ...launch }),
    );
  }

  /** Creates the newest redis-server, which like Kiwi has every write on disk before it replies. */
  static durableRedis(port, directory, flags = []) {
    const durable = ['--save', '', '--appendonly', 'yes', '--appendfsync', 'always'];
    return Server.program(newestRedis().program, port, directory, [...durable, ...flags]);
  }

  /** Creates a Kvrocks that also has every write on disk before it replies. */
  static kvrocks(port, directory, flags = []) {
    const durable = ['--rocksdb.write_options.sync', 'yes'];
    return Server.program('kvrocks', port, directory, [...durable, ...flags]);
  }

  /** Creates a server that takes the flags of redis-server for its address and directory. */
  static program(name, port, directory, flags) {
    const args = ['--port', `${port}`, '--bind', '127.0.0.1', '--dir', directory, ...flags];
    return new Server(port, directory, (stdio) => spawn(name, args, { stdio, detached: true }));
  }

  get pid() {
    return this.#child.pid;
  }

  launch() {
    const descriptor = openSync(this.#file, 'a');
    const child = this.#start(['ignore', descriptor, descriptor]);
    closeSync(descriptor);
    const killAtExit = () => child.kill('SIGKILL');
    process.on('exit', killAtExit);
    child.once('exit', () => process.off('exit', killAtExit));
    child.once('error', () => undefined);
    this.#child = child;
  }

  /**
   * Starts the process. Resolves with the milliseconds until it answered `command` without an
   * error. Rejects if the first line of that answer is not the `expected` one.
   */
  async start(command = ['SET', 'ready', '1'], expected = null) {
    const begin = performance.now();
    this.launch();
    return this.serving(command, begin, expected);
  }

  async serving(command = ['SET', 'ready', '1'], begin = performance.now(), expected = null) {
    while (performance.now() - begin < startTimeoutMs) {
      if (!isRunning(this.#child)) throw new Error(`The server ended:\n${this.lastLines()}`);
      const reply = await request(this.port, command, 5_000);
      if (reply !== null && !reply.startsWith('-')) {
        if (expected === null || reply === expected) return performance.now() - begin;
        throw new Error(`${command.join(' ')} was answered with ${reply} instead of ${expected}.`);
      }
      await new Promise((resume) => setTimeout(resume, 5));
    }
    throw new Error(`The server does not serve:\n${this.lastLines()}`);
  }

  /** SIGTERM. */
  async stop() {
    if (this.#child !== null) await endProcess(this.#child, stopTimeoutMs);
  }

  /** kill -9, also for the processes that the server has forked. */
  async kill() {
    if (this.#child === null || !isRunning(this.#child)) return;
    const gone = new Promise((resolve) => this.#child.once('exit', resolve));
    this.signal('SIGKILL');
    await gone;
  }

  /** Signals the server and the processes that it has forked. */
  signal(name) {
    if (!isRunning(this.#child)) throw new Error(`The server ended:\n${this.lastLines()}`);
    process.kill(-this.pid, name);
  }

  /** Current and highest resident memory in bytes. */
  memory() {
    if (!isRunning(this.#child)) throw new Error(`The server ended:\n${this.lastLines()}`);
    return residentMemory(this.pid);
  }

  /** The processor time of all threads so far, and the bytes that passed the page cache. */
  usage() {
    const io = readFileSync(`/proc/${this.pid}/io`, 'utf8');
    const field = (name) => Number(new RegExp(`^${name}: (\\d+)`, 'm').exec(io)[1]);
    return {
      processorSeconds: processorSecondsOf([this.pid]),
      readBytes: field('read_bytes'),
      writtenBytes: field('write_bytes'),
    };
  }

  /** Whether the server writes a checkpoint or rewrites its log. */
  async isSaving() {
    const names = ['rdb_bgsave_in_progress', 'aof_rewrite_in_progress'];
    return (await Promise.all(names.map((name) => infoField(this.port, name)))).includes('1');
  }

  lastLines() {
    return readFileSync(this.#file, 'utf8').trimEnd().split('\n').slice(-20).join('\n');
  }
}
