import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';

/** Node.js gives look-ups half of these threads. */
const threads = 128;
const idleMs = 30_000;

/** It is text, so that it survives every bundler. A plain exit would wait for its look-ups. */
const program = `
process.on('disconnect', () => process.kill(process.pid, 'SIGKILL'));
process.on('message', ({ id, name }) =>
  require('node:dns').lookup(name, { all: true }, (error, found) =>
    process.send({ id, code: error?.code, addresses: found?.map(({ address }) => address) })));
`;

interface Reply {
  readonly id: number;
  readonly code?: string;
  readonly addresses?: readonly string[];
}

/** A child process that asks the system's resolver for many names at once. It ends when idle. */
export class LookupProcess {
  readonly #waiting = new Map<number, (reply: Reply | null) => void>();
  #child: ChildProcess | null = null;
  #idleTimer: NodeJS.Timeout | undefined;
  #lastId = 0;

  get isRunning(): boolean {
    return this.#child !== null;
  }

  /** Resolves with null if the process cannot start, or ends without an answer. */
  async addresses(name: string): Promise<readonly string[] | null> {
    const child = (this.#child ??= this.#start());
    if (child === null) return null;
    const id = ++this.#lastId;
    clearTimeout(this.#idleTimer);
    child.ref();
    const reply = await new Promise<Reply | null>((resolve) => {
      this.#waiting.set(id, resolve);
      child.send({ id, name });
    });
    if (reply === null) return null;
    if (reply.addresses !== undefined) return reply.addresses;
    throw Object.assign(new Error(reply.code), { code: reply.code });
  }

  #start(): ChildProcess | null {
    try {
      const child = spawn(process.execPath, ['-e', program], {
        stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
        env: {
          ...process.env,
          UV_THREADPOOL_SIZE: String(threads),
          NODE_OPTIONS: '',
          NODE_EXTRA_CA_CERTS: '',
          ELECTRON_RUN_AS_NODE: '1',
        },
        windowsHide: true,
      });
      child.on('error', () => this.#end(child)).on('exit', () => this.#end(child));
      child.on('message', (reply: Reply) => this.#answered(child, reply));
      child.channel?.unref();
      return child.connected ? child : null;
    } catch {
      return null;
    }
  }

  #answered(child: ChildProcess, reply: Reply): void {
    this.#waiting.get(reply.id)?.(reply);
    this.#waiting.delete(reply.id);
    if (this.#waiting.size > 0) return;
    child.unref();
    this.#idleTimer = setTimeout(() => this.#end(child), idleMs).unref();
  }

  #end(child: ChildProcess): void {
    if (child !== this.#child) return;
    this.#child = null;
    child.kill('SIGKILL');
    for (const resolve of this.#waiting.values()) resolve(null);
    this.#waiting.clear();
  }
}
