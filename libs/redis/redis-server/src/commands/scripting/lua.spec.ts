import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { realClock } from '@kiwi/kernel';
import {
  ClientSubject,
  describeMismatch,
  everyRedis,
  followedRedis,
  isAmong,
  luaCases,
  newestRedis,
  OracleServer,
  randomLuaCalls,
  randomScriptedCommands,
  recordScript,
  runAgainstRecording,
  runScriptPipelined,
} from '@kiwi/redis-oracle';
import type { Mismatch, Script } from '@kiwi/redis-oracle';
import { needs } from '@kiwi/test-needs';
import { MemoryServer } from '../../testing/memory-server.ts';
import { describeWithRecording, observing } from '../../testing/recorded-redis.ts';

const recordedSeed = 1;
const testSeed = Number(process.env['TEST_SEED'] ?? recordedSeed);
const recordedServers = [newestRedis, followedRedis];

/** The replies to these are the same in every run. */
const exactScripts = (seed: number): readonly Script[] => [
  ...luaCases,
  {
    name: 'Lua: read-only scripts do not publish',
    commands: ['publish', 'spublish'].flatMap((name) => [
      ['EVAL_RO', `return redis.pcall('${name}', 'c', 'm')`, '0'],
      ['EVAL', `#!lua flags=no-writes\nreturn redis.pcall('${name}', 'c', 'm')`, '0'],
    ]),
  },
  { name: 'random calls of libraries', commands: randomLuaCalls(seed, 500) },
];

const scriptedCommands = (seed: number): Script => ({
  name: 'random commands',
  commands: randomScriptedCommands(seed, 300),
  // Other releases answer some of the commands differently.
  releases: { since: '8.8' },
});

const casesFor = (release: string, all: readonly Script[]) =>
  all
    .filter(({ releases = {} }) => isAmong(release, releases))
    .flatMap((script) => ([2, 3] as const).map((protocol) => ({ ...script, protocol })));

async function expectNoMismatch(
  server: MemoryServer,
  protocol: 2 | 3,
  run: (kiwi: ClientSubject) => Promise<Mismatch[]>,
): Promise<void> {
  const client = await server.connect();
  const kiwi = new ClientSubject(client);
  await kiwi.useProtocol(protocol);
  const mismatches = await run(kiwi);
  await client.close();
  expect(mismatches.map(describeMismatch)).toEqual([]);
}

const exact = exactScripts(recordedSeed);
const scripted = scriptedCommands(recordedSeed);
/** Kiwi answers each case once for both servers. */
const repliesOfKiwi = new Map<string, unknown>();

for (const redis of recordedServers) {
  describeWithRecording(`Lua of ${redis.release}`, { redis }, ({ recording, kiwi }) => {
    it.each(casesFor(redis.release, exact))(
      '$name, RESP$protocol',
      async ({ name, protocol, commands }) => {
        const repliesOf = observing(async (client) => {
          await client.pipeline([['HELLO', String(protocol)], ['FLUSHALL']]);
          const subject = new ClientSubject(client);
          return Promise.all(commands.map(async (call) => [call, await subject.raw(call)]));
        });
        const title = `${name}, RESP${protocol}`;
        if (!repliesOfKiwi.has(title)) repliesOfKiwi.set(title, await repliesOf(kiwi()));
        await recording.expectSame(title, repliesOfKiwi.get(title), repliesOf);
      },
    );

    for (const { protocol, ...script } of casesFor(redis.release, [scripted])) {
      const name = `${script.name}, RESP${protocol}`;
      it(name, async () => {
        const recorded = await recording.answerTo(name, script.commands, async (oracle) =>
          recordScript(script, await oracle.connect(protocol)),
        );
        const clock = { ...realClock, wallClock: () => recorded.beganMs };
        const server = await MemoryServer.start({ environment: { clock } });
        await expectNoMismatch(server, protocol, (ours) =>
          runAgainstRecording(script, recorded, ours),
        ).finally(() => server.stop());
      });
    }
  });
}

for (const redis of everyRedis()) {
  // The tests above have already run the exact scripts on an installed server.
  const isCovered = testSeed === recordedSeed && recordedServers.includes(redis);
  const cases = casesFor(redis.release, [
    ...(isCovered ? [] : exactScripts(testSeed)),
    scriptedCommands(testSeed),
  ]);
  if (cases.length === 0) continue;
  needs(describe, redis.program)(
    `Lua answers byte for byte as in redis-server ${redis.release}`,
    () => {
      let oracle: OracleServer;
      let server: MemoryServer;

      beforeAll(async () => {
        [oracle, server] = await Promise.all([OracleServer.start({}, redis), MemoryServer.start()]);
      });
      afterAll(async () => {
        await Promise.all([oracle.stop(), server.stop()]);
      });

      it.each(cases)('$name, RESP$protocol', async ({ protocol, ...script }) => {
        const theirs = await oracle.connect(protocol);
        await expectNoMismatch(server, protocol, (kiwi) =>
          runScriptPipelined(script, theirs, kiwi),
        );
      });
    },
  );
}
