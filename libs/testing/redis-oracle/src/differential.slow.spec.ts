import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { dataCommands } from '@kiwi/commands';
import { newestRevision } from '@kiwi/keyspace';
import { inSoak, needs } from '@kiwi/test-needs';
import {
  followedRedis,
  isAmong,
  referenceOf,
  newestRedis,
  OracleServer,
} from '@kiwi/redis-recording';
import type { Script } from '@kiwi/redis-recording';
import { oracleCases, arityScripts } from './cases.ts';
import {
  forNewestRedis,
  laterCommandNames,
  laterSequences,
  randomCommandNames,
  randomCommands,
  randomPatternCommands,
  stateCommands,
} from './random-commands.ts';
import { corrected, referenceOfCommand, references, revisionFor } from './references.ts';
import { describeMismatch, runScriptPipelined } from './run-script.ts';
import { HandlerSubject } from './handler-subject.ts';

/** `ORACLE_SEEDS=500` compares 500 random sequences of commands. */
const seeds = Array.from(
  { length: Number(process.env['ORACLE_SEEDS'] ?? inSoak(3, 1)) },
  (_, i) => i + 1,
);

it('random commands are drawn from all commands but DBSIZE, which may count expired keys, and PFSELFTEST', () => {
  const names = dataCommands
    .filter((command) => referenceOfCommand(command) !== null)
    .map(({ name }) => name);
  const drawn = [...randomCommandNames, ...laterCommandNames];
  expect(names.filter((name) => !drawn.includes(name))).toEqual(['dbsize', 'pfselftest']);
});

for (const server of references) {
  needs(describe, server.program)(`replies equal those of ${server.program}`, () => {
    let redis: OracleServer;

    beforeAll(async () => {
      redis = await OracleServer.start({}, server);
    });
    afterAll(() => redis.stop());

    const compare = async (script: Script, protocol: 2 | 3, rules = newestRevision) => {
      const handlers = new HandlerSubject(dataCommands, protocol, () => Date.now());
      handlers.keyspace.revision = rules;
      const mismatches = await runScriptPipelined(script, await redis.connect(protocol), handlers);
      expect(mismatches.map(describeMismatch)).toEqual([]);
    };
    const isFollowed = server === followedRedis;

    // The newest release also shows which of the other replies are specific to one release.
    const alsoAnswers = ({ server: only, releases = {} }: Script) =>
      server === newestRedis && only === undefined && isAmong(server.release, releases);
    const later = seeds.flatMap((seed) => laterSequences(seed, 250));
    const groups = { ...oracleCases, arity: arityScripts(dataCommands), random: later };

    for (const protocol of isFollowed ? ([2, 3] as const) : ([3] as const)) {
      for (const [group, scripts] of Object.entries(groups)) {
        describe(`RESP${protocol}, ${group}`, () => {
          for (const script of scripts) {
            if (isFollowed && script.releases === corrected) {
              it(`${script.name}, in an older log`, () =>
                compare(script, protocol, revisionFor(server)));
            }
            if (referenceOf(script) !== server && !alsoAnswers(script)) continue;
            it(script.name, () => compare(script, protocol));
          }
        });
      }

      if (!isFollowed && server !== newestRedis) continue;

      it.each(seeds)(`RESP${protocol}: 2000 random commands from seed %i`, async (seed) => {
        const random = randomCommands(seed, 2000);
        const commands = [...(isFollowed ? random : forNewestRedis(random)), ...stateCommands()];
        await compare({ name: `seed ${seed}`, commands }, protocol, revisionFor(server));
      });

      it(`RESP${protocol}: KEYS with random patterns`, () =>
        compare(
          { name: 'patterns', commands: randomPatternCommands(seeds.length, 1000) },
          protocol,
        ));
    }
  });
}
