import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { dataCommands, notEveryMember } from '@kiwi/commands';
import { revision } from '@kiwi/keyspace';
import type { Revision } from '@kiwi/keyspace';
import { plainReply } from '@kiwi/resp-protocol/testing';
import type { RespClient } from '@kiwi/resp-protocol/testing';
import { featureOfRevision } from '@kiwi/state-machine';
import { MemoryServer } from '../testing/memory-server.ts';

const syntaxError = 'ERR syntax error';
const polygon = 'BYPOLYGON 3 0 0 1 0 0 1';

/** Calls with a later option, and the error that the first revision has for them. */
const laterOptions: readonly (readonly [call: string, error: string])[] = [
  ...[
    ...['IFEQ', 'IFNE', 'IFDEQ', 'IFDNE'].map((name) => `SET s v ${name} 0123456789abcdef`),
    ...['DIFF', 'DIFF1', 'ANDOR', 'ONE'].map((name) => `BITOP ${name} k s s`),
    ...['ZUNION', 'ZINTER', 'ZUNIONSTORE k', 'ZINTERSTORE k'].map(
      (to) => `${to} 1 z AGGREGATE COUNT`,
    ),
    ...[
      'BITCOUNT s 1',
      'ZSCAN z 0 NOSCORES',
      `GEOSEARCH z ${polygon}`,
      `GEOSEARCHSTORE k z ${polygon}`,
    ],
    ...['XTRIM x MAXLEN 1 ACKED', 'XREADGROUP GROUP g c CLAIM 1 STREAMS x >'],
  ].map((call) => [call, syntaxError] as const),
  ['HSETEX h NX FIELDS 1 f v', 'ERR unknown argument: NX'],
  ['HSETEX h FIELDS 1 f v KEEPTTL', "ERR wrong number of arguments for 'hsetex' command"],
  ['XADD x DELREF * f v', 'ERR Invalid stream ID specified as stream command argument'],
];

describe('Commands and options of a later revision', () => {
  let server: MemoryServer;
  let client: RespClient;

  const errorOf = async (...args: string[]) => {
    const reply = await client.command(...args);
    return reply.type === 'error' ? reply.line : null;
  };
  const errorInScript = async (args: readonly string[]) => {
    const script = "local r = redis.pcall(unpack(ARGV)) return type(r) == 'table' and r.err";
    return plainReply(await client.command('EVAL', script, '0', ...args));
  };
  /** @param isSupported whether all members support the next revision */
  const switchTo = (current: Revision, isSupported = current === revision.second) => {
    const { keyspace, coordinator } = server.redis.context;
    keyspace.revision = current;
    const next = featureOfRevision((current + 1) as Revision);
    coordinator.logFeatures.isSupported = (feature) => feature !== next || isSupported;
  };

  beforeAll(async () => {
    server = await MemoryServer.start();
    client = await server.connect();
    for (const line of ['SET s v', 'ZADD z 1 a', 'XGROUP CREATE x g 0 MKSTREAM']) {
      await client.command(...line.split(' '));
    }
  });
  afterAll(async () => {
    await client.close();
    await server.stop();
  });

  const calls = dataCommands
    .filter((command) => command.revision !== undefined)
    .flatMap((command) => command.subcommands ?? [command])
    .map(({ name, arity, revision: needed = revision.first }) => {
      const words = name.split('|');
      const args = Array.from({ length: Math.abs(arity) }, (_, i) => words[i] ?? '1');
      return { name, args, needed };
    });

  it.each(calls)('$name waits for all members and for the switch', async ({ args, needed }) => {
    const unknown = 'ERR Unknown Redis command called from script';
    for (const isSupported of [false, true]) {
      switchTo((needed - 1) as Revision, isSupported);
      expect(await errorOf(...args)).toBe(notEveryMember);
      expect(await errorInScript(args)).toBe(unknown);
    }
    switchTo(needed, true);
    expect(await errorOf(...args)).not.toBe(notEveryMember);
    expect(await errorInScript(args)).not.toBe(unknown);
  });

  it.each(laterOptions)('%s waits for all members', async (call, error) => {
    const args = call.split(' ');
    switchTo(revision.first);
    expect(await errorOf(...args)).toBe(notEveryMember);
    expect(await errorInScript(args)).toBe(error);
    switchTo(revision.second);
    expect(await errorOf(...args)).toBeNull();
    expect(await errorInScript(args)).toBeNull();
  });

  it.each([
    'SET ifeq ifne GET',
    'ZSCAN z 0 MATCH noscores',
    'ZUNION 2 aggregate count',
    'HSETEX nx FIELDS 1 nx xx',
    'GEOSEARCH bypolygon FROMMEMBER bypolygon BYRADIUS 1 m',
  ])('%s does not wait, because the word is no option', async (call) => {
    switchTo(revision.first);
    expect(await errorOf(...call.split(' '))).toBeNull();
  });
});
