import type { Keyspace } from '@kiwi/keyspace';
import type { RespClient } from '@kiwi/resp-protocol/testing';
import { CommandRunner } from '@kiwi/commands/testing';
import type { DataCommand } from '@kiwi/commands';
import { followedRelease } from './releases.ts';

/**
 * Something that answers commands: redis-server, a Kiwi server, or Kiwi's handlers without a
 * server.
 */
export interface Subject {
  /**
   * The release of Redis that answers. Undefined for another server or the release that Kiwi
   * follows.
   */
  readonly release?: string;
  /**
   * Runs a command and returns the exact bytes of its reply (latin1). Commands run in call order.
   */
  raw(args: readonly string[]): Promise<string>;
}

/** A server behind a client connection. Call `useProtocol` first. */
export class ClientSubject implements Subject {
  readonly release: string;
  readonly #client: RespClient;

  constructor(client: RespClient, release: string = followedRelease) {
    this.#client = client;
    this.release = release;
  }

  async useProtocol(protocol: 2 | 3): Promise<void> {
    await this.#client.command('HELLO', String(protocol));
  }

  async raw(args: readonly string[]): Promise<string> {
    return (await this.#client.raw(args)).toString('latin1');
  }
}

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
