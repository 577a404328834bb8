import type { Configuration } from '@kiwi/cluster-config';
import { lockData, openWithoutShards, settleData } from '@kiwi/data-directory';
import type { DirectoryLock } from '@kiwi/data-directory';
import type { Logger } from '@kiwi/kernel';
import type { MemberEnd } from '@kiwi/membership';
import { KiwiServer } from '../assembly/kiwi-server.ts';
import type { World } from '../assembly/world.ts';
import { host } from './configuration.ts';
import type { KiwiNode } from './types.ts';
import { closedError } from './options.ts';

/**
 * Does for a node what its process does otherwise: it outlives the runs of the server. Its
 * operations run one after another, in the order of the calls.
 */
export class EmbeddedNode {
  readonly endpoint: KiwiNode;
  readonly configuration: Configuration;
  readonly #logger: Logger;
  readonly #world: World;
  #server: KiwiServer | null = null;
  #lock: DirectoryLock | null = null;
  #last: Promise<unknown> = Promise.resolve();
  #closed: Promise<void> | null = null;
  #fault: unknown = null;

  constructor(configuration: Configuration, logger: Logger, world: World) {
    const { port, requirepass } = configuration.server;
    const scheme = configuration.tls.clients === 'required' ? 'rediss' : 'redis';
    const login = requirepass === '' ? '' : `:${encodeURIComponent(requirepass)}@`;
    const url = `${scheme}://${login}${host}:${port}`;
    this.endpoint = Object.freeze({ id: configuration.cluster.nodeId, url, host, port });
    this.configuration = configuration;
    this.#logger = logger;
    const crash = (error: unknown): void => this.#crash(error);
    this.#world = { ...world, process: { ...world.process, crash } };
  }

  /** Null while the node is down. */
  get server(): KiwiServer | null {
    return this.#server;
  }

  /** Starts the node and loads its data. A running node stops first. */
  restart(): Promise<void> {
    return this.#inTurn(async () => {
      await this.#take()?.stop('restart');
      if (this.#lock === null) await settleData(this.configuration, this.#world, this.#logger);
      this.#lock ??= await lockData(this.configuration, this.#world.disk, this.#logger);
      await openWithoutShards(this.configuration, this.#world.disk);
      const server = await KiwiServer.start(this.configuration, this.#logger, this.#world);
      this.#server = server;
      this.#follow(server).catch((error: unknown) => (this.#fault ??= error));
      const failure = failureOf(await Promise.race([server.loaded, server.lifecycle.ended]));
      if (failure !== null) throw failure;
      await server.loaded;
    });
  }

  kill(): Promise<void> {
    return this.#inTurn(async () => this.#take()?.kill());
  }

  close(): Promise<void> {
    return (this.#closed ??= this.#inTurn(async () => {
      await this.#take()?.stop('closed');
      if (this.#fault !== null) throw this.#fault;
    }));
  }

  /** @throws KiwiError after `close` */
  assertOpen(): void {
    if (this.#closed !== null) throw closedError();
  }

  /** Stops the server after SHUTDOWN or a fault, and restarts it after a founding or a repair. */
  async #follow(server: KiwiServer): Promise<void> {
    const end = await server.lifecycle.ended;
    this.#fault ??= failureOf(end);
    if (this.#server !== server || this.#closed !== null) return;
    if (end.action !== 'stop') return this.restart();
    await this.#inTurn(async () => {
      if (this.#server === server) await this.#take()?.stop(String(end.reason));
    });
  }

  /** Ends only the node, where a server would end its process. */
  #crash(error: unknown): void {
    this.#fault ??= error;
    this.#server?.kill().catch(() => undefined);
  }

  #take(): KiwiServer | null {
    const server = this.#server;
    this.#server = null;
    return server;
  }

  #unlockIfDown(): void {
    if (this.#server !== null) return;
    this.#lock?.release();
    this.#lock = null;
  }

  async #inTurn(operation: () => Promise<void>): Promise<void> {
    this.assertOpen();
    const done = this.#last.then(operation).finally(() => this.#unlockIfDown());
    this.#last = done.catch(() => undefined);
    await done;
  }
}

function failureOf(end: MemberEnd | void): Error | null {
  return end?.action === 'stop' && end.reason instanceof Error ? end.reason : null;
}
