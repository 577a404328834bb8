import { afterAll, describe, expect, it } from '@jest/globals';
import { CommandError, CommandTable, dataCommands } from '@kiwi/commands';
import type { CommandInfo } from '@kiwi/commands';
import { Recording } from '@kiwi/redis-recording';
import * as fc from 'fast-check';
import { AccessCheck, commandRuleCheck, detailedDenialText, Users } from './index.ts';

const commands = new CommandTable(dataCommands);
const ruleCheck = commandRuleCheck(commands, () => false);
const accessCheck = new AccessCheck(() => commands);

const words = (text: string): string[] => text.trim().split(/\s+/);
const hash = '2bb80d537b1da3e38bd30361aa855686bde0eacd7162fef6a25fe97bf527a25b';

const selectorRules = words(`
  ~* ~a ~k* ~[a-c] ~? %R~* %R~r* %W~w* %RW~b %rw~k1 %R~w* %W~a allkeys resetkeys resetkeys
  &* &c &c* allchannels resetchannels allcommands nocommands +@all +@all -@all
  +@read -@read +@WRITE -@write +@string +@hash -@set +@sortedset +@stream -@dangerous +@fast
  -@slow +@keyspace +get -get +SET -set +mget +sort +copy +get|a +object -object|encoding
  +xgroup|create -xgroup`);
const userRules = words(`
  on off nopass resetpass reset clearselectors skip-sanitize-payload sanitize-payload
  > >a >secret <a <secret #${hash} !${hash}`);
const wrongRules = words(`
  +nothing +@nothing -get|x +object|nothing +object| +object|encoding|x +get|x|y + - nonsense
  #abc !abc <abc !${hash} %X~a %RR~a %Ra (~a (>x) (on)`);

/** These calls read and write keys in all positions, and cover many categories. */
const calls = `
  GET a | GET k1 | GET r1 | GET w1 | SET a v | SET r1 v | SET w1 v | SET w1 v GET | INCR k1
  MGET k1 r1 | MGET k1 z1 w1 | MSET w1 v a v | COPY r1 w2 | COPY w2 r1 | RENAME k1 w1 | DEL w1 b
  EXISTS w1 r1 | STRLEN z1 | HGET r1 f | HSET w1 f v | LPOP w1 | LMOVE k1 w1 LEFT LEFT | SADD b m
  ZUNIONSTORE w9 2 k1 r1 | XREAD STREAMS k5 r5 0 0 | XGROUP CREATE w1 g 0 | XGROUP DESTROY w1 g
  OBJECT ENCODING z1 | OBJECT FREQ r1 | SORT r1 STORE w1 | KEYS * | FLUSHALL | PFCOUNT r1`
  .trim()
  .split(/[|\n]/)
  .map(words);

const selectorRule = fc.constantFrom(...selectorRules);
const rule = fc.oneof(
  { weight: 8, arbitrary: selectorRule },
  { weight: 2, arbitrary: fc.constantFrom(...userRules) },
  {
    weight: 1,
    arbitrary: fc.array(selectorRule, { maxLength: 5 }).map((all) => `(${all.join(' ')})`),
  },
);

/** The rules of several calls of ACL SETUSER for one user. */
type Changes = readonly (readonly string[])[];

const cases: (readonly [name: string, changes: Changes])[] = [
  ['wrong rules', [['on'], ...wrongRules.map((wrong) => ['~b', wrong])]],
  ['a selector in several arguments', [['(~a', '+get)', '(%W~w*', '+@write', '-del)']]],
];
const seeds = Array.from({ length: 40 }, (_, seed) => seed);

/** Each change is followed by the list of users and by a dry run of every call. */
function aclCalls(changes: Changes): string[][] {
  return changes.flatMap((rules) => [
    ['SETUSER', 'u', ...rules],
    ['LIST'],
    ...calls.map((call) => ['DRYRUN', 'u', ...call]),
  ]);
}

const bulk = (text: string): string => `$${text.length}\r\n${text}\r\n`;

/** Answers a subcommand of ACL in RESP2. */
function answer(users: Users, [subcommand, name = '', ...args]: readonly string[]): string {
  if (subcommand === 'LIST') {
    const lines = users.all.map((user) => bulk(user.describe()));
    return `*${lines.length}\r\n${lines.join('')}`;
  }
  if (subcommand === 'DRYRUN') {
    const user = users.find(name) ?? users.default;
    const command = commands.resolve(args) as CommandInfo;
    const denial = accessCheck.denialOf(user, command, args);
    return denial === null ? '+OK\r\n' : bulk(detailedDenialText(denial, user, command));
  }
  try {
    users.set(users.changed(name, args, ruleCheck));
    return '+OK\r\n';
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    return `-${error.message}\r\n`;
  }
}

describe('rules, compared with a recording of redis-server', () => {
  const recording = new Recording(new URL('../recordings/', import.meta.url), 'Rules');
  afterAll(() => recording.close());

  async function compare(name: string, changes: Changes): Promise<void> {
    const asked = aclCalls(changes);
    const theirs = await recording.answerTo(name, asked, async (redis) => {
      const client = await redis.connect(2);
      await client.raw(['ACL', 'DELUSER', 'u']);
      return Promise.all(asked.map((call) => client.raw(['ACL', ...call])));
    });
    const users = new Users();
    const ours = asked.map((call) => answer(users, call));
    const labelled = (replies: string[]) =>
      replies.map((one, i) => `${asked[i]?.join(' ')}: ${one}`);
    expect(labelled(ours)).toEqual(labelled(theirs));
  }

  it.each(cases)('%s', compare);

  it.each(seeds)('random rules, seed %i', async (seed) => {
    const changes = await fc.sample(fc.array(rule, { maxLength: 6 }), { seed, numRuns: 6 });
    await compare(`random rules, seed ${seed}`, [['on'], ...changes]);
  });
});
