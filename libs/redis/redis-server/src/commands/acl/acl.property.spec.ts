import { expect, it } from '@jest/globals';
import { categories } from '@kiwi/access-control';
import { randomCommands } from '@kiwi/redis-oracle';
import { plainReply } from '@kiwi/resp-protocol/testing';
import * as fc from 'fast-check';
import { describeWithRecording, observing } from '../../testing/recorded-redis.ts';

const seeds = [1, 2, 3, 16];
const usersPerSeed = 30;
const callsPerUser = 60;

const pattern = fc.constantFrom('*', 'key:*', 'hash:*', 'a', 'b', '?', '[a-c]*', 'str*', 'x|y', '');
const command = fc.constantFrom(
  ...['get', 'set', 'SET', 'config', 'config|get', 'client|list', 'xgroup|create', 'select|0'],
  ...['object', 'object|encoding', 'sort', 'mget', 'nothing', 'config|nothing', 'memory|usage'],
);
const ofRedis = categories.filter((name) => !['json', 'bloom', 'search'].includes(name));
const category = fc.constantFrom(...ofRedis, 'ALL', 'Read', 'nothing');
const keyPrefix = fc.constantFrom('~', '%R~', '%W~', '%RW~', '%rw~', '%X~');
const selectorRule = fc.oneof(
  fc.tuple(keyPrefix, pattern).map((parts) => parts.join('')),
  fc.tuple(fc.constantFrom('+', '-'), command).map((parts) => parts.join('')),
  fc.tuple(fc.constantFrom('+@', '-@'), category).map((parts) => parts.join('')),
  pattern.map((one) => `&${one}`),
  fc.constantFrom('allkeys', 'resetkeys', 'ALLCHANNELS', 'resetchannels', 'allcommands'),
  fc.constantFrom('nocommands', 'resetkeys', 'resetkeys', 'resetchannels'),
);
const password = fc.constantFrom('', 'a', 'b', 'c d');
const rule = fc.oneof(
  { weight: 6, arbitrary: selectorRule },
  { weight: 1, arbitrary: password.map((one) => `>${one}`) },
  { weight: 1, arbitrary: password.map((one) => `<${one}`) },
  {
    weight: 1,
    arbitrary: fc.constantFrom('on', 'off', 'nopass', 'resetpass', 'reset', 'clearselectors', 'x'),
  },
  {
    weight: 1,
    arbitrary: fc.array(selectorRule, { maxLength: 4 }).map((rules) => `(${rules.join(' ')})`),
  },
);

/**
 * Redis 7.2 checks no key of a PFMERGE without sources. Kiwi must answer as if the target were also
 * the source, which it is.
 */
function withSource(call: readonly string[]): readonly string[] {
  const isAlone = call.length === 5 && call[1] === 'DRYRUN' && /^pfmerge$/i.test(call[3] ?? '');
  return isAlone ? [...call, ...call.slice(4)] : call;
}

type Calls = readonly (readonly string[])[];

describeWithRecording('Random rules', {}, ({ recording, kiwi }) => {
  async function compare(name: string, calls: Calls): Promise<void> {
    const repliesTo = (sent: Calls) =>
      observing((client) =>
        Promise.all(
          sent.map(async (call, i) => [calls[i], (await client.raw(call)).toString('latin1')]),
        ),
      );
    await recording.expectSame(
      name,
      await repliesTo(calls)(kiwi()),
      repliesTo(calls.map(withSource)),
    );
  }

  it('may name every command of redis-server', async () => {
    const namesOf = observing(async (client) =>
      (plainReply(await client.command('COMMAND', 'LIST')) as string[]).sort(),
    );
    const names = await recording.checkedAnswerTo('names', null, namesOf);
    expect(names.length).toBeGreaterThan(300);
    const rules = names.flatMap((name) => [`+${name}`, `-${name}`]);
    const calls = [
      ['ACL', 'SETUSER', 'v', ...rules],
      ['ACL', 'DELUSER', 'v'],
    ];
    const replies = await observing((client) => client.pipeline(calls))(kiwi());
    expect(replies.map(plainReply)).toEqual(['OK', 1]);
  });

  it.each(seeds)('mean the same to redis-server (seed %i)', async (seed) => {
    const changes = await fc.sample(fc.array(rule, { maxLength: 8 }), {
      seed,
      numRuns: usersPerSeed * 6,
    });
    const calls = [...randomCommands(seed, usersPerSeed * callsPerUser)];
    for (let i = 0; i < usersPerSeed; i++) {
      const rules = changes.slice(i * 6, i * 6 + 6);
      await compare(`seed ${seed}, user ${i}`, [
        ...rules.map((one) => ['ACL', 'SETUSER', 'u', ...one]),
        ['ACL', 'GETUSER', 'u'],
        ['ACL', 'LIST'],
        ...calls
          .slice(i * callsPerUser, (i + 1) * callsPerUser)
          .map((call) => ['ACL', 'DRYRUN', 'u', ...call]),
        ...(i % 5 === 4 ? [['ACL', 'DELUSER', 'u']] : []),
      ]);
    }
  });
});
