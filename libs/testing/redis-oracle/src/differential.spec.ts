import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { dataCommands } from '@kiwi/commands';
import { needs } from '@kiwi/test-needs';
import {
  followedRedis,
  followedRelease,
  isAmong,
  isKnownTo,
  newestRedis,
  OracleServer,
} from '@kiwi/redis-recording';
import type { Script } from '@kiwi/redis-recording';
import { arityScript, oracleCases } from './cases.ts';
import {
  randomCommandNames,
  randomCommands,
  randomPatternCommands,
  stateCommands,
} from './random-commands.ts';
import { describeMismatch, runScriptPipelined } from './run-script.ts';
import { HandlerSubject } from './handler-subject.ts';

/** `ORACLE_SEEDS=500` compares 500 random sequences of commands. */
const seeds = Array.from({ length: Number(process.env['ORACLE_SEEDS'] ?? 3) }, (_, i) => i + 1);
/**
 * A sequence takes a few seconds, more on a busy machine. After a time-out it would keep running
 * and disturb the next one.
 */
const hangMs = 120_000;

it('random commands are drawn from all commands but DBSIZE, which may count expired keys, and PFSELFTEST', () => {
  const names = dataCommands
    .filter((command) => isKnownTo(followedRelease, command))
    .map(({ name }) => name);
  expect(names.filter((name) => !randomCommandNames.includes(name))).toEqual([
    'dbsize',
    'pfselftest',
  ]);
});

for (const server of [followedRedis, newestRedis]) {
  needs(describe, server.program)(`replies equal those of redis-server ${server.release}`, () => {
    let redis: OracleServer;

    beforeAll(async () => {
      redis = await OracleServer.start({}, server);
    });
    afterAll(() => redis.stop());

    const compare = async (script: Script, protocol: 2 | 3) => {
      const handlers = new HandlerSubject(dataCommands, protocol, () => Date.now());
      const mismatches = await runScriptPipelined(script, await redis.connect(protocol), handlers);
      expect(mismatches.map(describeMismatch)).toEqual([]);
    };
    const isFollowed = server === followedRedis;

    // Other releases show which replies are specific to one release.
    for (const protocol of isFollowed ? ([2, 3] as const) : ([3] as const)) {
      for (const [group, scripts] of Object.entries(oracleCases)) {
        describe(`RESP${protocol}, ${group}`, () => {
          for (const script of scripts) {
            if (!isAmong(server.release, script.releases ?? {})) continue;
            it(script.name, () => compare(script, protocol));
          }
        });
      }

      it(`RESP${protocol}: wrong numbers of arguments`, () =>
        compare(arityScript(dataCommands, server.release), protocol));

      if (!isFollowed) continue;

      it.each(seeds)(
        `RESP${protocol}: 2000 random commands from seed %i`,
        async (seed) => {
          const commands = [...randomCommands(seed, 2000), ...stateCommands()];
          await compare({ name: `seed ${seed}`, commands }, protocol);
        },
        hangMs,
      );

      it(`RESP${protocol}: KEYS with random patterns`, () =>
        compare(
          { name: 'patterns', commands: randomPatternCommands(seeds.length, 1000) },
          protocol,
        ));
    }
  });
}
