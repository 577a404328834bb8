import { Cluster, Redis } from 'ioredis';
import { createClient, createCluster, WatchError } from 'redis';

/**
 * A connection of a client library, as used by the scenarios. The library's own automatic behaviour
 * (reconnecting, following redirections, renewing subscriptions) stays active.
 */
export interface DriverConnection {
  call(...args: string[]): Promise<unknown>;
  /** Sends all commands in one write. Returns a reply for each. */
  pipeline(commands: readonly string[][]): Promise<unknown[]>;
  /** Runs MULTI, these commands and EXEC. Returns null when a watched key has changed. */
  transaction(commands: readonly string[][]): Promise<unknown[] | null>;
  subscribe(channel: string, listener: (message: string) => void): Promise<void>;
  close(): Promise<void>;
}

/** A client library in one of its modes. */
export interface Driver {
  readonly name: string;
  readonly isCluster: boolean;
  /** @param ports of the nodes; a plain client only uses the first one */
  connect(ports: readonly number[]): Promise<DriverConnection>;
}

type Client = Redis | Cluster;

const host = '127.0.0.1';

class IoredisConnection implements DriverConnection {
  readonly #client: Client;

  constructor(client: Client) {
    this.#client = client;
    // The scenarios check the results of their commands, and the library recovers on its own.
    client.on('error', () => undefined);
  }

  call(...[name = '', ...args]: string[]): Promise<unknown> {
    return this.#client.call(name, ...args);
  }

  async pipeline(commands: readonly string[][]): Promise<unknown[]> {
    return results(await this.#client.pipeline(asCalls(commands)).exec());
  }

  async transaction(commands: readonly string[][]): Promise<unknown[] | null> {
    const replies = await this.#client.multi(asCalls(commands)).exec();
    return replies === null ? null : results(replies);
  }

  async subscribe(channel: string, listener: (message: string) => void): Promise<void> {
    this.#client.on('message', (from: string, message: string) => {
      if (from === channel) listener(message);
    });
    await this.#client.subscribe(channel);
  }

  close(): Promise<void> {
    this.#client.disconnect();
    return Promise.resolve();
  }
}

function asCalls(commands: readonly string[][]): string[][] {
  return commands.map(([name = '', ...args]) => [name.toLowerCase(), ...args]);
}

function results(replies: [error: Error | null, result: unknown][] | null): unknown[] {
  return (replies ?? []).map(([error, result]) => {
    if (error !== null) throw error;
    return result;
  });
}

/** After a broken connection, it sends unanswered commands again, so a command may run twice. */
function ioredisDriver(protocol: 2 | 3): Driver {
  return {
    name: `ioredis, RESP${protocol}`,
    isCluster: false,
    async connect([port = 0]) {
      const client = new Redis({ protocol, host, port, lazyConnect: true });
      await client.connect();
      return new IoredisConnection(client);
    },
  };
}

function ioredisClusterDriver(protocol: 2 | 3): Driver {
  return {
    name: `ioredis as a cluster client, RESP${protocol}`,
    isCluster: true,
    async connect(ports) {
      const client = new Cluster(
        ports.map((port) => ({ host, port })),
        { redisOptions: { protocol } },
      );
      const connection = new IoredisConnection(client);
      // It gives its first question one second, and then tries again. `connect` would reject.
      await new Promise((resolve) => client.once('ready', resolve));
      return connection;
    },
  };
}

/** The key of a command used by the scenarios. */
function keyOf([name = '', ...args]: readonly string[]): string {
  if (name === 'XREADGROUP') return args[args.indexOf('STREAMS') + 1] ?? '';
  return (name === 'XGROUP' ? args[1] : args[0]) ?? '';
}

interface NodeRedisClient extends Pick<DriverConnection, 'subscribe'> {
  on(event: 'error', listener: () => void): unknown;
  connect(): Promise<unknown>;
  destroy(): void;
}

/** What both clients of node-redis do alike, once each can send a command and a transaction. */
async function nodeRedisConnection(
  client: NodeRedisClient,
  { call, transaction }: Pick<DriverConnection, 'call' | 'transaction'>,
): Promise<DriverConnection> {
  client.on('error', () => undefined);
  await client.connect();
  return {
    call,
    transaction,
    pipeline: (commands) => Promise.all(commands.map((command) => call(...command))),
    subscribe: (channel, listener) => client.subscribe(channel, listener),
    close: async () => client.destroy(),
  };
}

export function nodeRedisDriver(RESP: 2 | 3): Driver {
  // node-redis builds classes with all its commands for each new client, but not for a duplicate.
  const original = createClient({ RESP });
  return {
    name: `node-redis, RESP${RESP}`,
    isCluster: false,
    connect([port = 0]) {
      const client = original.duplicate({ socket: { host, port } });
      return nodeRedisConnection(client, {
        call: (...args) => client.sendCommand(args),
        transaction(commands) {
          const multi = client.multi();
          for (const command of commands) multi.addCommand(command);
          return multi.exec().catch((error: unknown) => {
            if (error instanceof WatchError) return null;
            throw error;
          });
        },
      });
    },
  };
}

function nodeRedisClusterDriver(RESP: 2 | 3): Driver {
  const original = createCluster({ RESP, rootNodes: [] });
  return {
    name: `node-redis as a cluster client, RESP${RESP}`,
    isCluster: true,
    connect(ports) {
      const rootNodes = ports.map((port) => ({ url: `redis://${host}:${port}` }));
      const client = original.duplicate({ rootNodes });
      return nodeRedisConnection(client, {
        call: (...args) => client.sendCommand(keyOf(args), false, args),
        transaction(commands) {
          const multi = client.multi();
          for (const command of commands) multi.addCommand(keyOf(command), false, command);
          return multi.exec();
        },
      });
    },
  };
}

/** Two libraries, each as a plain client and as a cluster client, in both protocols. */
export const allDrivers: readonly Driver[] = ([2, 3] as const).flatMap((protocol) => [
  ioredisDriver(protocol),
  ioredisClusterDriver(protocol),
  nodeRedisDriver(protocol),
  nodeRedisClusterDriver(protocol),
]);
