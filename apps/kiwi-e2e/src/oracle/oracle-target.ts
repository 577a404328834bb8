import {
  ClientSubject,
  OracleServer,
  decodeReply,
  itemsOf,
  newestValkey,
  referenceOf,
  randomDatabases,
  runPipelined,
  runScriptPipelined,
  stateOfKey,
} from '@kiwi/redis-oracle';
import type { Mismatch, RedisProgram, Script, Subject } from '@kiwi/redis-oracle';
import { RespClient } from '@kiwi/resp-protocol/testing';
import { testsClusterClient } from '@kiwi/test-cluster';
import { ClusterSubject } from './cluster-subject.ts';

/**
 * Maximum number of keys per database whose values are compared. Of all others, only the names are
 * compared.
 */
const comparedKeysMax = 50;

/** Receives every call with Redis's reply. */
export type CallObserver = (args: readonly string[], reply: string) => void;

/** A Kiwi server and its own reference servers, which run the same scripts. */
export class OracleTarget {
  readonly name: string;
  readonly #port: () => Promise<number>;
  readonly #observer: CallObserver;
  readonly #servers = new Map<RedisProgram, OracleServer>();

  /** @param port of the Kiwi server; called again for each script, because roles may change */
  constructor(name: string, port: () => Promise<number>, observer: CallObserver = () => undefined) {
    this.name = name;
    this.#port = port;
    this.#observer = observer;
  }

  async stop(): Promise<void> {
    for (const server of this.#servers.values()) await server.stop();
    this.#servers.clear();
  }

  /**
   * Runs a script on both with new connections, and compares the final content of the databases.
   * Returns the differences.
   */
  async run(script: Script, protocol: 2 | 3): Promise<Mismatch[]> {
    const reference = referenceOf(script);
    const server = this.#servers.get(reference) ?? (await OracleServer.start({}, reference));
    this.#servers.set(reference, server);
    const kiwi = await (testsClusterClient ? connectCluster : connect)(
      await this.#port(),
      protocol,
    );
    const redis = await connect(server.port, protocol, server.release);
    try {
      const expected = this.#observed(redis.subject);
      const mismatches = await runScriptPipelined(script, expected, kiwi.subject);
      // Valkey describes the same data otherwise, so its scripts read it themselves.
      return mismatches.length > 0 || endsConnection(script) || reference === newestValkey
        ? mismatches
        : await this.#compareState(expected, kiwi.subject);
    } finally {
      await Promise.all([redis.client.close(), kiwi.client.close()]);
    }
  }

  /** Reads Redis's final keys from both servers, in one pipeline. */
  async #compareState(expected: Subject, actual: Subject): Promise<Mismatch[]> {
    const found = randomDatabases.map(async (database): Promise<string[][]> => {
      const replies = [expected.raw(['SELECT', database]), expected.raw(['KEYS', '*'])];
      const keys = decodeReply((await Promise.all(replies))[1] ?? '');
      const names = itemsOf(keys)
        .map((key) => (key.type === 'bulk' ? key.value : ''))
        .sort();
      return [
        ['SELECT', database],
        ['KEYS', '*'],
        ...names.slice(0, comparedKeysMax).flatMap(stateOfKey),
      ];
    });
    return runPipelined((await Promise.all(found)).flat(), expected, actual);
  }

  #observed(subject: Subject): Subject {
    return {
      ...(subject.release !== undefined && { release: subject.release }),
      raw: async (args) => {
        const reply = await subject.raw(args);
        this.#observer(args, reply);
        return reply;
      },
    };
  }
}

async function connect(port: number, protocol: 2 | 3, release?: string) {
  const client = await RespClient.connect({ port });
  const subject = new ClientSubject(client, release);
  await subject.useProtocol(protocol);
  return { client, subject };
}

async function connectCluster(port: number, protocol: 2 | 3) {
  const subject = await ClusterSubject.connect(port);
  await subject.raw(['HELLO', String(protocol)]);
  return { client: subject, subject };
}

function endsConnection({ commands }: Script): boolean {
  return commands.some(([name]) => name?.toLowerCase() === 'quit');
}
