import type { Keyspace } from '@kiwi/keyspace';
import { CommandRunner } from '@kiwi/commands/testing';
import type { DataCommand } from '@kiwi/commands';
import type { Subject } from '@kiwi/redis-recording';

/**
 * Command handlers with their own keyspace. SELECT, which belongs to the session, is implemented
 * here.
 */
export class HandlerSubject implements Subject {
  readonly #runner: CommandRunner;
  readonly #protocol: 2 | 3;
  readonly #now: () => number;

  /** `now` is called before every command and returns Unix time in milliseconds. */
  constructor(commands: readonly DataCommand[], protocol: 2 | 3, now: () => number) {
    this.#runner = new CommandRunner(commands, now());
    this.#protocol = protocol;
    this.#now = now;
  }

  get keyspace(): Keyspace {
    return this.#runner.keyspace;
  }

  raw(args: readonly string[]): Promise<string> {
    if (args.length === 2 && args[0]?.toLowerCase() === 'select') {
      this.#runner.select(Number(args[1]));
      return Promise.resolve('+OK\r\n');
    }
    this.#runner.nowMs = this.#now();
    return Promise.resolve(this.#runner.raw(this.#protocol, ...args));
  }
}
