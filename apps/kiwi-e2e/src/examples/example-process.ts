import { fileURLToPath } from 'node:url';
import { startChild, waitUntil } from '@kiwi/test-cluster';
import type { RunningProgram } from '@kiwi/test-cluster';

const examples = fileURLToPath(new URL('../../../../examples/', import.meta.url));

/** A program of `examples/` in its own process. */
export class ExampleProcess {
  readonly #child: RunningProgram;
  readonly #exit: Promise<number | null>;
  #output = '';

  /** @param port of the Kiwi node that it uses */
  constructor(script: string, port: number, options: { args?: string[]; env?: object } = {}) {
    const env = {
      ...process.env,
      NODE_OPTIONS: '',
      KIWI_URL: `redis://127.0.0.1:${port}`,
      PORT: '0',
    };
    this.#child = startChild(process.execPath, [examples + script, ...(options.args ?? [])], {
      env: { ...env, ...options.env },
    });
    this.#exit = new Promise((resolve) => this.#child.once('exit', (code) => resolve(code)));
    const keep = (chunk: Buffer): void => void (this.#output += chunk.toString());
    this.#child.stdout.on('data', keep);
    this.#child.stderr.on('data', keep);
  }

  /** Everything it has printed. */
  get output(): string {
    return this.#output;
  }

  /** Waits for a matching line of output. Returns the pattern's group. */
  async printed(pattern: RegExp): Promise<string> {
    return waitUntil(
      () => `the example prints ${pattern}:\n${this.#output}`,
      () => pattern.exec(this.#output)?.[1] ?? null,
    );
  }

  /** The URL of its HTTP server. */
  async url(): Promise<string> {
    return `http://127.0.0.1:${await this.printed(/listening on (\d+)/)}/`;
  }

  exited(): Promise<number | null> {
    return this.#exit;
  }

  signal(signal: NodeJS.Signals): void {
    this.#child.kill(signal);
  }

  /** Ends it if it is running. */
  async end(signal: NodeJS.Signals = 'SIGKILL'): Promise<void> {
    this.#child.kill(signal);
    await this.#exit;
  }
}
