import type { Socket } from 'node:net';
import { NameSet } from '@kiwi/datatypes';
import { operationError } from '@kiwi/kernel';
import { connect } from '@kiwi/redis-client';
import type { ServerAddress } from '@kiwi/redis-client';
import { encodeCommand, ReplyDecoder } from '@kiwi/resp-protocol';
import type { Reply } from '@kiwi/resp-protocol';

const keysMax = 10_000_000;
/** Servers may close a connection that sends nothing. */
const pingEveryMs = 1_000;
const unansweredPingsMax = 60;

/**
 * The names of the keys that change on a server, by CLIENT TRACKING. Keyspace notifications would
 * miss FLUSHALL, and depend on a setting that managed services do not let a client check.
 */
export class ChangedKeys {
  readonly #socket: Socket;
  readonly #decoder = new ReplyDecoder();
  readonly #waiting: (() => void)[] = [];
  readonly #pings: NodeJS.Timeout;
  #keys = new NameSet();
  #fault: string | null = null;

  private constructor(socket: Socket) {
    this.#socket = socket;
    socket.on('data', (bytes: Buffer) => this.#receive(bytes));
    socket.on('error', (error) => this.#fail(error.message));
    socket.on('close', () => this.#fail('it closed the connection'));
    this.#pings = setInterval(() => {
      if (this.#waiting.length > unansweredPingsMax) this.#fail('it does not answer');
      // `take` reports a fault.
      else this.#ask('PING').catch(() => undefined);
    }, pingEveryMs);
  }

  static async watch(address: ServerAddress): Promise<ChangedKeys> {
    const changes = new ChangedKeys(await connect(address));
    await changes.#ask('HELLO', '3');
    await changes.#ask('CLIENT', 'TRACKING', 'ON', 'BCAST');
    return changes;
  }

  /** All keys that have changed between the last call and this one, in any database. */
  async take(): Promise<string[]> {
    // Redis sends the changes of a turn after its replies, so they may follow the first PONG.
    await this.#ask('PING');
    await this.#ask('PING');
    const keys = [...this.#keys];
    this.#keys = new NameSet();
    return keys;
  }

  close(): void {
    this.#fail('the import has ended');
  }

  async #ask(...args: readonly string[]): Promise<void> {
    if (this.#fault === null) {
      this.#socket.write(encodeCommand(args));
      await new Promise<void>((resolve) => this.#waiting.push(resolve));
    }
    if (this.#fault !== null) throw operationError(`Cannot follow the source: ${this.#fault}.`);
  }

  #receive(bytes: Buffer): void {
    this.#decoder.feed(bytes);
    for (let reply = this.#decoder.next(); reply !== null; reply = this.#decoder.next()) {
      if (reply.type === 'push') this.#changed(reply.items[1]);
      else if (reply.type !== 'error') this.#waiting.shift()?.();
      else
        this.#fail(
          `--follow needs HELLO and CLIENT TRACKING of Redis 6 (${reply.line.split(',')[0]})`,
        );
    }
  }

  #changed(keys: Reply | undefined): void {
    if (keys?.type === 'null') this.#fail('it was flushed. Kiwi still has the deleted keys');
    if (keys?.type !== 'array') return;
    for (const key of keys.items) if (key.type === 'bulk') this.#keys.add(key.value);
    if (this.#keys.size > keysMax) this.#fail('its keys change faster than they are copied');
  }

  #fail(fault: string): void {
    this.#fault ??= fault;
    clearInterval(this.#pings);
    this.#socket.destroy();
    for (const wake of this.#waiting.splice(0)) wake();
  }
}
