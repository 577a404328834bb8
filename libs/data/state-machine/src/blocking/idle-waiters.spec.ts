import { describe, expect, it } from '@jest/globals';
import { dataCommands } from '@kiwi/commands';
import { revision } from '@kiwi/keyspace';
import { WaitingMember } from '../testing/waiting-member.ts';

interface Crowd {
  /** The call of each waiter. */
  readonly call: (i: number) => string;
  readonly setUp?: (count: number) => string[];
  /** Commands that give the waiters nothing. */
  readonly idle: readonly string[];
  /** A command that serves only the first of them. */
  readonly serving?: string;
}

const times = <T>(count: number, make: (i: number) => T) =>
  Array.from({ length: count }, (_, i) => make(i));

const otherTypes = ['SET k text', 'EXPIRE k 100', 'DEL k', 'SADD k 1', 'DEL k'];
const ofList = (call: string): Crowd => ({
  call: () => call,
  idle: [...otherTypes, 'ZADD k 1 a', 'DEL k'],
  serving: 'RPUSH k a',
});
const ofSortedSet = (call: string): Crowd => ({
  call: () => call,
  idle: [...otherTypes, 'RPUSH k a', 'DEL k'],
  serving: 'ZADD k 1 a',
});

const pending = ['XGROUP CREATE k g 0 MKSTREAM', ...times(3, (i) => `XADD k ${i + 1} f v`)];
pending.push('XREADGROUP GROUP g busy STREAMS k >');
const ofStream = [
  ...['XACK k g 1', 'XDEL k 2', 'XCLAIM k g other 0 3', 'XAUTOCLAIM k g busy 0 0'],
  ...['XGROUP CREATE k new 0', 'XREADGROUP GROUP new c STREAMS k >', 'XGROUP DESTROY k new'],
  ...['XGROUP CREATECONSUMER k g x', 'XGROUP DELCONSUMER k g x', 'XGROUP SETID k g $'],
  ...['XREADGROUP GROUP g busy STREAMS k 0', 'XTRIM k MAXLEN 1', 'XSETID k 4', 'EXPIRE k 100'],
];
const ofGroup = (option: (i: number) => string): Crowd => ({
  call: (i) => `XREADGROUP GROUP g c${i} BLOCK 0 ${option(i)}STREAMS k >`,
  setUp: () => pending,
  idle: ofStream,
  serving: 'XADD k 5 f v',
});
const feed = ['FEED CREATE f PREFIX k', 'XGROUP CREATE __feed__:f g $'];

const crowds: Record<string, Crowd> = {
  blpop: ofList('BLPOP other k 0'),
  brpop: ofList('BRPOP k 0'),
  blmpop: ofList('BLMPOP 0 1 k LEFT COUNT 5'),
  blmove: ofList('BLMOVE k to LEFT RIGHT 0'),
  brpoplpush: ofList('BRPOPLPUSH k to 0'),
  blmovem: ofList('BLMOVEM k to LEFT RIGHT 0 COUNT 5 BULK'),
  'blmovem with EXACTLY': {
    call: (i) => `BLMOVEM k to LEFT RIGHT 0 EXACTLY ${3 + i} BULK`,
    idle: [...otherTypes, 'RPUSH k a b', 'LSET k 0 c', 'EXPIRE k 100'],
    serving: 'RPUSH k c',
  },
  bzpopmin: ofSortedSet('BZPOPMIN k 0'),
  bzpopmax: ofSortedSet('BZPOPMAX k 0'),
  bzmpop: ofSortedSet('BZMPOP 0 1 k MIN'),
  bzmove: ofSortedSet('BZMOVE k to MIN 0'),
  xread: {
    call: (i) => `XREAD BLOCK 0 STREAMS k ${10 + i}`,
    setUp: () => pending,
    idle: [...ofStream, 'XADD k 9 f v', 'DEL k', ...otherTypes],
    serving: 'XADD k 11 f v',
  },
  xreadgroup: ofGroup(() => ''),
  'xreadgroup with CLAIM': ofGroup(() => 'CLAIM 60000 '),
  'xreadgroup in many groups': {
    call: (i) => `XREADGROUP GROUP g${i} c BLOCK 0 CLAIM 60000 STREAMS k >`,
    setUp: (count) => [...pending, ...times(count + 1, (i) => `XGROUP CREATE k g${i} ${10 + i}`)],
    idle: [...ofStream, 'XADD k 9 f v', 'XGROUP SETID k g1 50'],
    serving: 'XADD k 11 f v',
  },
  'xread of a feed': {
    call: () => 'XREAD BLOCK 0 STREAMS __feed__:f $',
    setUp: () => feed,
    idle: ['XACK __feed__:f g 1', 'XGROUP SETID __feed__:f g $', 'SET __feed__:f text'],
  },
  'xreadgroup of a feed': {
    call: (i) => `XREADGROUP GROUP g c${i} BLOCK 0 STREAMS __feed__:f >`,
    setUp: () => feed,
    idle: ['XACK __feed__:f g 1', 'XGROUP CREATE __feed__:f new $', 'SET __feed__:f text'],
    serving: 'SET k v',
  },
};

/** For each step, the calls that it has run, and how often it has looked at a key. */
function costsOf({ call, setUp, idle, serving }: Crowd, count: number) {
  const member = new WaitingMember();
  member.apply(...(setUp?.(count) ?? []));
  member.wait(...times(count, call));
  const { databases, feeds } = member.machine.keyspace;
  let looks = 0;
  for (const database of [...databases, feeds.database]) {
    const peek = database.peek.bind(database);
    database.peek = (key) => (looks++, peek(key));
  }
  const costOf = (step: () => void) => {
    looks = 0;
    member.nowMs++;
    step();
    return { runs: member.runs.map(({ call }) => call), looks };
  };
  const further = costOf(() => member.wait(call(count)));
  const quiet = [`KIWI.TIMEOUT ${count + 1}`, ...idle].map((line) => ({
    line,
    ...costOf(() => member.apply(line)),
  }));
  const served = serving === undefined ? null : costOf(() => member.apply(serving));
  return { further, quiet, served };
}

it('every blocking command has a crowd here', () => {
  const names = dataCommands.filter(({ waitsFor }) => waitsFor).map(({ name }) => name);
  expect(Object.keys(crowds)).toEqual(expect.arrayContaining(names));
});

describe.each(Object.entries(crowds))('the waiters of %s', (_, crowd) => {
  it('run only when there is something for them', () => {
    const { further, quiet, served } = costsOf(crowd, 5);
    expect(further.runs).toEqual([crowd.call(5)]);
    expect(quiet.filter(({ runs }) => runs.length > 0)).toEqual([]);
    // The id of XREAD is complete when it runs again.
    if (served) expect(served.runs).toEqual([expect.stringContaining(crowd.call(0))]);
  });

  it('cost a command no more when there are ten times as many', () => {
    const [few, many] = [5, 50].map((count) => {
      const { further, quiet, served } = costsOf(crowd, count);
      return [further, ...quiet, served].map((cost) => cost?.looks);
    });
    expect(many).toEqual(few);
  });
});

describe('a new entry', () => {
  const consumers = (rules?: typeof revision.eighth) => {
    const member = new WaitingMember(rules);
    member.apply('XGROUP CREATE k g $ MKSTREAM', 'XGROUP CREATE k h $');
    const calls = ['g a', 'h a', 'g b', 'h b'];
    member.wait(...calls.map((call) => `XREADGROUP GROUP ${call} BLOCK 0 STREAMS k >`));
    return member;
  };
  const ran = ({ runs }: WaitingMember) => runs.map(({ call }) => call.slice(17, 20));

  it('wakes one consumer of each group', () => {
    const member = consumers();
    member.apply('XADD k 1 f v');
    expect(ran(member)).toEqual(['g a', 'h a']);
  });

  it('is reserved for one consumer of each group whose node is silent', () => {
    const member = consumers();
    member.applyFrom(2, ['XADD k 1 f v', 'XACK k g 1']);
    expect(ran(member)).toEqual(['g a', 'h a']);
    member.apply('KIWI.UNBLOCK 1');
    expect(ran(member)).toEqual(['g b']);
  });

  it('runs all consumers up to the eighth revision, as any other change does', () => {
    const member = consumers(revision.eighth);
    member.nowMs += 50;
    member.apply('XGROUP DELCONSUMER k g b');
    expect(ran(member)).toEqual(['g a', 'h a', 'g b', 'h b']);
    expect(member.read('XINFO CONSUMERS k g')).toMatch(/name b pending :0 idle :0 /);
  });
});
