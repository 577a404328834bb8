import { RespClient } from '@kiwi/resp-protocol/testing';
import { sleep } from '@kiwi/test-cluster';

/** Errors that mean that the command was not executed and is safe to retry. */
const retriable = /^(CLUSTERDOWN|TRYAGAIN|LOADING|UNAVAILABLE) /;

/** One connection that increments a counter, one command at a time, and counts the outcomes. */
export class IncrementLoad {
  readonly key: string;
  acknowledged = 0;
  /** Number of outcomes that the server reported as unknown. */
  unknown = 0;
  /** All other errors, including broken connections. */
  readonly failures: string[] = [];
  /** The longest time between a command and its reply. */
  longestMs = 0;
  readonly #port: number;
  #stopped = false;
  #done: Promise<void> = Promise.resolve();

  constructor(port: number, key: string) {
    this.#port = port;
    this.key = key;
  }

  start(): this {
    this.#done = this.#run();
    return this;
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    await this.#done;
  }

  async #run(): Promise<void> {
    const client = await RespClient.connect({ port: this.#port });
    try {
      while (!this.#stopped) {
        const before = performance.now();
        const reply = await client.command('INCR', this.key);
        this.longestMs = Math.max(this.longestMs, performance.now() - before);
        if (reply.type !== 'error') this.acknowledged++;
        else if (reply.line.startsWith('INDETERMINATE ')) this.unknown++;
        else if (!retriable.test(reply.line)) this.failures.push(reply.line);
        // Leave some CPU time for the servers.
        await sleep(1);
      }
    } catch (error) {
      this.failures.push(String(error));
    } finally {
      await client.close();
    }
  }
}
