import { createServer } from 'node:net';
import type { AddressInfo } from 'node:net';
import { isDeepStrictEqual } from 'node:util';
import { afterEach, describe, expect, it } from '@jest/globals';
import {
  fieldsOf,
  followedRedis,
  newestRedis,
  newestValkey,
  OracleServer,
  visibleDataOf,
} from '@kiwi/redis-oracle';
import type { RedisProgram } from '@kiwi/redis-oracle';
import { until } from '@kiwi/redis-server/testing';
import { plainReply, RespClient } from '@kiwi/resp-protocol/testing';
import { needs } from '@kiwi/test-needs';
import { startFollower } from './testing/follower.ts';
import {
  clusterWrites,
  followedWrites,
  givenKeys,
  haltingWrites,
} from './testing/source-writes.ts';

const library = `#!lua name=library
redis.register_function('write', function(keys) return redis.call('APPEND', keys[1], 'x') end)`;

const cleanups: (() => Promise<unknown>)[] = [];
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
});

/** A server and a Kiwi that follows it. */
class Pair {
  /** The commands of the cases that had an effect on the server. */
  readonly calls: string[][] = [];
  /** The errors of the server, which explain why a case did not run. */
  readonly refusals = new Set<unknown>();
  readonly values = new Map([['""', '']]);
  readonly #source: RespClient;
  readonly #copy: RespClient;
  readonly #port: string;

  private constructor(source: RespClient, copy: RespClient, port: number) {
    this.#source = source;
    this.#copy = copy;
    this.#port = String(port);
  }

  static async start(program: RedisProgram, more: Record<string, string> = {}): Promise<Pair> {
    const options = { hz: '500', 'repl-diskless-sync': 'no', 'repl-ping-replica-period': '3600' };
    const redis = await OracleServer.start({ ...options, databases: '20', ...more }, program);
    const kiwi = await startFollower();
    const source = await RespClient.connect({ port: redis.port });
    const copy = await kiwi.connect();
    cleanups.push(
      () => Promise.all([redis.stop(), kiwi.stop()]),
      () => Promise.all([source.close(), copy.close()]),
    );
    return new Pair(source, copy, redis.port);
  }

  async ask(...args: string[]): Promise<unknown> {
    return plainReply(await this.#source.command(...args));
  }

  /** Runs a case. Returns `equal`, `fault`, how the data differ, or null if the server lacks it. */
  async outcomeOf(line: string): Promise<unknown> {
    await this.#run('FLUSHALL ; FUNCTION FLUSH');
    await this.#link();
    const given = [...new Set(line.split(' '))].flatMap((word) => givenKeys[word] ?? []);
    const isPrepared = given.length === 0 || (await this.#run(given.join(' ; '))) !== null;
    const before = await offsetOf(this.#source);
    const calls = isPrepared ? await this.#run(line) : null;
    const offset = await offsetOf(this.#source);
    const hasAll = async () => (await offsetOf(this.#copy)) === offset;
    await until(async () => (await hasAll()) || (await this.#isHalted()));
    if (calls === null) return null;
    if (offset === before) return 'no effect';
    this.calls.push(...calls);
    if (await this.#isHalted()) return (await hasAll()) ? 'a fault with equal offsets' : 'fault';
    const [expected, found] = await Promise.all(
      [this.#source, this.#copy].map((client) => visibleDataOf(client)),
    );
    return isDeepStrictEqual(expected, found) ? 'equal' : { expected, found };
  }

  /** Returns null if the server refuses a command. */
  async #run(line: string): Promise<string[][] | null> {
    const calls = line.split(' ; ').map((call) => call.trim().split(' '));
    const replies = await this.#source.pipeline(
      calls.map((call) => call.map((word) => this.values.get(word) ?? word)),
    );
    const refusal = replies.find(({ type }) => type === 'error');
    if (refusal !== undefined) this.refusals.add(JSON.stringify(refusal));
    return refusal === undefined ? calls : null;
  }

  async #isHalted(): Promise<boolean> {
    return /link_status:down.*link_fault:.*data_missing:1/s.test(await infoOf(this.#copy));
  }

  async #link(): Promise<void> {
    await this.#copy.command('REPLICAOF', '127.0.0.1', this.#port);
    await until(async () => (await infoOf(this.#copy)).includes('link_status:up'));
  }
}

const infoOf = async (client: RespClient) =>
  String(plainReply(await client.command('INFO', 'replication')));

const offsetOf = async (client: RespClient) =>
  /master_repl_offset:(\d+)/.exec(await infoOf(client))?.[1];

async function provideValues(pair: Pair, program: RedisProgram): Promise<void> {
  const target = await OracleServer.start({}, program);
  cleanups.push(() => target.stop());
  const client = await RespClient.connect({ port: target.port });
  await client.command('CONFIG', 'SET', 'requirepass', 'secret');
  await client.close();
  await pair.ask('SET', 's', 'value');
  await pair.ask('FUNCTION', 'LOAD', library);
  const later = Math.round(Date.now() / 1000) + 900;
  const values = {
    later,
    laterMs: 1000 * later,
    library,
    target: target.port,
    script: "redis.call('APPEND', KEYS[1], redis.call('TIME')[2])",
    dump: await pair.ask('DUMP', 's'),
    digest: await pair.ask('DIGEST', 's'),
    functions: await pair.ask('FUNCTION', 'DUMP'),
  };
  for (const [name, value] of Object.entries(values)) pair.values.set(`$${name}`, String(value));
}

async function clusterPair(program: RedisProgram): Promise<Pair> {
  const probe = createServer();
  await new Promise<void>((resolve) => probe.listen(0, '127.0.0.1', resolve));
  const { port } = probe.address() as AddressInfo;
  await new Promise((resolve) => probe.close(resolve));
  const pair = await Pair.start(program, {
    'cluster-enabled': 'yes',
    'cluster-port': String(port),
    'cluster-require-full-coverage': 'no',
  });
  await pair.ask('CLUSTER', 'ADDSLOTSRANGE', '0', '16383');
  pair.values.set('$slot', String(await pair.ask('CLUSTER', 'KEYSLOT', 's')));
  return pair;
}

/** Each write command of a server, alone and with each of its options: `SET`, `SET NX`. */
async function writesOf(pair: Pair): Promise<string[]> {
  type Info = [name: string, arity: number, flags: string[], ...unknown[]];
  const commands = (await pair.ask('COMMAND')) as Info[];
  const writes = commands
    .flatMap((command) => [command, ...(command[9] as Info[])])
    .filter(([, , flags]) => flags.includes('write'));
  const tokensOf = (docs: unknown): string[] => {
    const { token, arguments: inner = [] } = fieldsOf(docs);
    const own = typeof token === 'string' ? [token || '""'] : [];
    return [...own, ...(inner as unknown[]).flatMap(tokensOf)];
  };
  const listed = writes.map(async ([name]) => {
    const [, docs] = (await pair.ask('COMMAND', 'DOCS', name)) as unknown[];
    return [name, ...tokensOf(docs).map((token) => `${name} ${token}`)];
  });
  return (await Promise.all(listed)).flat().map((write) => write.toUpperCase());
}

/** What a call covers, in the form of `writesOf`. */
function coverageOf([name = '', ...words]: readonly string[]): string[] {
  return [name, `${name}|${words[0]}`].flatMap((command) => [
    command,
    ...words.map((word) => `${command} ${word}`),
  ]);
}

for (const [server, counts] of [
  [followedRedis, { equal: 98, fault: 1 }],
  [newestRedis, { equal: 169, fault: 5 }],
  [newestValkey, { equal: 137, fault: 1 }],
] as const) {
  needs(describe, server.program)(`A cluster that follows ${server.program}`, () => {
    it('has equal data after each write and option that it lists, but arrays and vectors', async () => {
      const [pair, node] = await Promise.all([Pair.start(server), clusterPair(server)]);
      await provideValues(pair, server);
      const outcomes = new Map<string, unknown>();
      for (const line of [...followedWrites, ...haltingWrites]) {
        outcomes.set(line, await pair.outcomeOf(line));
      }
      await until(async () => String(await node.ask('CLUSTER', 'INFO')).includes('state:ok'));
      for (const line of clusterWrites) outcomes.set(line, await node.outcomeOf(line));

      const ran = [...outcomes].filter(([, outcome]) => outcome !== null);
      const expectedOf = (line: string) => (haltingWrites.includes(line) ? 'fault' : 'equal');
      expect(ran.filter(([line, outcome]) => outcome !== expectedOf(line))).toEqual([]);
      const covered = new Set([...pair.calls, ...node.calls].flatMap(coverageOf));
      const missing = (await writesOf(pair)).filter((write) => !covered.has(write));
      expect(missing.length === 0 ? [] : [...missing, ...node.refusals]).toEqual([]);
      const countOf = (wanted: string) => ran.filter(([, outcome]) => outcome === wanted).length;
      expect({ equal: countOf('equal'), fault: countOf('fault') }).toEqual(counts);
    });
  });
}
