import type { RespClient } from '@kiwi/resp-protocol/testing';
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
