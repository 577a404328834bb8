/** No server with these commands is at hand, so a model of their documentation is the judge. */
import { describe, expect, it } from '@jest/globals';
import { revision } from '@kiwi/keyspace';
import * as fc from 'fast-check';
import { dataCommands } from '../data-commands.ts';
import { CommandRunner } from '../testing/run.ts';
import type { DataCommand } from './command.ts';

type Call = readonly string[];

/** Runs calls, and repeats their effects on a replica that knows only the oldest commands. */
class Pair {
  readonly source: CommandRunner;
  readonly replica = new CommandRunner(dataCommands);
  #effects: readonly Call[] = [];

  constructor() {
    const replaceAll = (all: readonly Call[]) => void (this.#effects = all);
    const effects = { replaceAll, replace: (...all: Call[]) => replaceAll(all) };
    const observed = (command: DataCommand): DataCommand => ({
      ...command,
      handler: (context, args, reply) => command.handler({ ...context, effects }, args, reply),
    });
    this.source = new CommandRunner(dataCommands.map(observed));
    this.replica.keyspace.revision = revision.first;
  }

  readonly run = (...call: string[]): unknown => {
    const { changes } = this.source.keyspace;
    this.#effects = [call];
    const reply = this.source.run(...call);
    if (this.source.keyspace.changes === changes) return reply;
    for (const effect of this.#effects) expect(this.replica.raw(2, ...effect)).not.toMatch(/^-/);
    return reply;
  };

  /** Reads from both, which must agree. */
  read(...call: string[]): unknown {
    expect(this.replica.run(...call)).toEqual(this.source.run(...call));
    return this.source.run(...call);
  }
}

const key = fc.constantFrom('a' as const, 'b' as const);
const member = fc.constantFrom('1', '2', '3', 'x', 'y', 'z'.repeat(100));
const members = fc.array(member, { minLength: 1, maxLength: 6 });
const count = fc.constantFrom(1, 2, 3, 200);
const stepsOf = <Step>(step: fc.Arbitrary<Step>) => fc.array(step, { maxLength: 25, size: 'max' });

it('LMOVEM and BLMOVEM move what the documentation says, and keep TTLs', async () => {
  const end = fc.constantFrom('LEFT', 'RIGHT');
  const step = fc.record({
    source: key,
    target: key,
    from: end,
    to: end,
    count,
    added: fc.nat(150),
    amount: fc.constantFrom('', 'COUNT', 'EXACTLY'),
    order: fc.constantFrom('OBO', 'BULK'),
    blocks: fc.boolean(),
  });
  await fc.assert(
    fc.property(stepsOf(step), (steps) => {
      const pair = new Pair();
      const model: Record<'a' | 'b', string[]> = { a: [], b: [] };
      let serial = 0;
      for (const { source, target, from, to, amount, order, added, blocks, ...one } of steps) {
        const pushed = Array.from({ length: added % 2 ? added : added % 3 }, () => `e${++serial}`);
        if (pushed.length > 0) pair.run('RPUSH', source, ...pushed);
        const list = (model[source] = [...model[source], ...pushed]);
        pair.run('PEXPIREAT', source, '4102444800000');
        const wanted = amount === '' ? 1 : one.count;
        const taken =
          amount === 'EXACTLY' && list.length < wanted ? 0 : Math.min(wanted, list.length);
        const block = list.splice(from === 'LEFT' ? 0 : list.length - taken, taken);
        // One by one, the first that is popped ends up innermost.
        if (order === 'OBO' && from === to) block.reverse();
        model[target] = to === 'LEFT' ? [...block, ...model[target]] : [...model[target], ...block];
        const options = amount === '' ? [] : [amount, String(wanted), order];
        const call = [source, target, from, to, ...(blocks ? ['0'] : []), ...options];
        expect(pair.run(blocks ? 'BLMOVEM' : 'LMOVEM', ...call)).toEqual(taken > 0 ? block : null);
        for (const name of ['a', 'b'] as const)
          expect(pair.read('LRANGE', name, '0', '-1')).toEqual(model[name]);
        expect(pair.read('PEXPIRETIME', source)).toBe(model[source].length ? 4102444800000 : -2);
      }
    }),
    { numRuns: 60 },
  );
});

it('the ZMOVE family moves members with their scores', async () => {
  const score = fc.integer({ min: -3, max: 3 });
  const step = fc.record({
    source: key,
    target: key,
    added: fc.array(fc.tuple(member, score)),
    members,
    min: score,
    max: score,
    count: fc.option(fc.integer({ min: 1, max: 4 })),
    isConditionLast: fc.boolean(),
    way: fc.constantFrom('MIN', 'MAX', 'BMIN', 'BMAX', 'BYSCORE', 'MEMBERS', 'NX', 'XX'),
  });
  const sorted = (set: Map<string, number>) =>
    [...set].sort(([a, x], [b, y]) => x - y || (a < b ? -1 : 1));
  const shown = (elements: [string, number][]) => elements.map(([name, x]) => [name, String(x)]);
  await fc.assert(
    fc.property(stepsOf(step), (steps) => {
      const pair = new Pair();
      const model = { a: new Map<string, number>(), b: new Map<string, number>() };
      for (const { source, target, added, min, max, way, ...one } of steps) {
        const from = model[source];
        const to = model[target];
        for (const [name, x] of added) pair.run('ZADD', source, String(x), name);
        for (const [name, x] of added) from.set(name, x);
        const option = one.count === null ? [] : ['COUNT', String(one.count)];
        let moved = sorted(from);
        let call: string[];
        if (way === 'BYSCORE') {
          moved = moved.filter(([, x]) => min <= x && x <= max).slice(0, one.count ?? Infinity);
          call = ['ZMOVE', source, target, way, String(min), String(max), ...option];
        } else if (/MIN|MAX/.test(way)) {
          moved = (way.endsWith('MAX') ? moved.reverse() : moved).slice(0, one.count ?? 1);
          call = way.startsWith('B')
            ? ['BZMOVE', source, target, way.slice(1), '0', ...option]
            : ['ZMOVE', source, target, way, ...option];
        } else {
          moved = [...new Set(one.members)]
            .flatMap((wanted) => moved.filter(([name]) => name === wanted))
            .filter(([name]) => way === 'MEMBERS' || to.has(name) === (way === 'XX'));
          const named = ['MEMBERS', String(one.members.length), ...one.members];
          if (way !== 'MEMBERS') named.splice(one.isConditionLast ? named.length : 0, 0, way);
          call = ['ZMOVEMEMBER', source, target, ...named];
        }
        if (source === target) moved = [];
        for (const [name, x] of moved) if (from.delete(name)) to.set(name, x);
        expect(pair.run(...call)).toEqual(moved.length > 0 ? shown(moved) : null);
        for (const name of ['a', 'b'] as const) {
          const elements = shown(sorted(model[name])).flat();
          expect(pair.read('ZRANGE', name, '0', '-1', 'WITHSCORES')).toEqual(elements);
          expect(pair.read('EXISTS', name)).toBe(Math.sign(elements.length));
        }
      }
    }),
    { numRuns: 60 },
  );
});

it('SUNIONCARD and SDIFFCARD count what SUNION and SDIFF return, up to the limit', async () => {
  const keys = fc.array(fc.constantFrom('a', 'b', 'c', 'missing'), { minLength: 1, maxLength: 4 });
  await fc.assert(
    fc.property(members, members, members, keys, fc.nat(4), (a, b, c, names, limit) => {
      const { run } = new Pair();
      for (const [name, set] of Object.entries({ a, b, c })) run('SADD', name, ...set);
      const call = [String(names.length), ...names, 'LIMIT', String(limit)];
      const sizeOf = (name: string) =>
        Math.min((run(name, ...names) as string[]).length, limit || Infinity);
      expect(run('SUNIONCARD', ...call)).toBe(sizeOf('SUNION'));
      expect(run('SUNIONCARD', ...call, 'APPROX')).toBe(sizeOf('SUNION'));
      expect(run('SDIFFCARD', ...call)).toBe(sizeOf('SDIFF'));
    }),
  );
});

it('SUNIONCARD APPROX gives the estimate of a HyperLogLog', () => {
  const { run } = new Pair();
  const numbers = Array.from({ length: 30_000 }, (_, i) => `n${i}`);
  run('SADD', 'a', ...numbers.slice(0, 20_000));
  run('SADD', 'b', ...numbers.slice(10_000));
  run('PFADD', 'counter', ...numbers);
  expect(run('SUNIONCARD', '2', 'a', 'b', 'APPROX')).toBe(run('PFCOUNT', 'counter'));
  expect(run('SUNIONCARD', '2', 'a', 'b')).toBe(30_000);
});

describe.each(['XREAD', 'new', 'claimed', 'pending'])('a limited read (%s)', (kind) => {
  type Entry = { key: string; id: string; bytes: number };
  const lengths = fc.array(fc.nat(40), { maxLength: 5 });
  const limits = fc.record({
    count: fc.option(fc.integer({ min: 1, max: 4 })),
    more: fc.option(fc.nat(6)),
    size: fc.option(fc.integer({ min: 1, max: 400 })),
  });

  it('returns the beginning of the full reply, up to the entry that reaches a limit', async () => {
    await fc.assert(
      fc.property(lengths, lengths, limits, (a, b, { count: each, more, size }) => {
        const pair = new Pair();
        const offered = Object.entries({ a, b }).flatMap(([name, values]) => {
          pair.run('XGROUP', 'CREATE', name, 'g', '0', 'MKSTREAM');
          const entries = values.map((length, i): Entry => {
            const id = pair.run('XADD', name, `${i + 1}-0`, 'f', 'v'.repeat(length)) as string;
            const bytes = pair.source.raw(2, 'XRANGE', name, id, id).length - '*1\r\n'.length;
            return { key: name, id, bytes };
          });
          return entries.slice(0, each ?? Infinity);
        });
        const group = ['XREADGROUP', 'GROUP', 'g', 'c'];
        if (/claimed|pending/.test(kind)) pair.run(...group, 'STREAMS', 'a', 'b', '>', '>');
        const maxCount = more === null ? null : (each ?? 1) + more;
        let used = 0;
        const expected = offered
          .filter(({ bytes }) => (used += bytes) - bytes < (size ?? Infinity))
          .slice(0, maxCount ?? Infinity);
        const options = Object.entries({ COUNT: each, MAXCOUNT: maxCount, MAXSIZE: size }).flatMap(
          ([name, value]) => (value === null ? [] : [name, String(value)]),
        );
        const id = /XREAD|pending/.test(kind) ? '0' : '>';
        const head =
          kind === 'XREAD' ? [kind] : kind === 'claimed' ? [...group, 'CLAIM', '0'] : group;
        const reply = pair.run(...head, ...options, 'STREAMS', 'a', 'b', id, id) ?? [];
        const streams = reply as [string, [string][]][];
        const returned = streams.flatMap(([name, entries]) => entries.map(([one]) => name + one));
        expect(returned).toEqual(expected.map((entry) => entry.key + entry.id));
        // A stream without entries in the reply says that nothing is pending in it.
        for (const [name] of streams.filter(([, entries]) => entries.length === 0))
          expect(offered.filter((entry) => entry.key === name)).toEqual([]);
        const pending = ['a', 'b'].map((name) => (pair.read('XPENDING', name, 'g') as [number])[0]);
        if (kind === 'new') expect((pending[0] ?? 0) + (pending[1] ?? 0)).toBe(expected.length);
      }),
    );
  });
});

describe('a call', () => {
  const given = ['RPUSH l 1 2', 'ZADD z 1 a', 'SADD s a', 'SET n 5', 'XADD x 1-1 f v'];
  const error = (line: RegExp) => ({ error: expect.stringMatching(line) as unknown });

  function prepared() {
    const pair = new Pair();
    for (const line of given) pair.run(...line.split(' '));
    return (line: string) => pair.run(...line.split(' '));
  }

  it.each<[string, unknown]>([
    ['SISMEMBER s a XX', 1],
    ['SISMEMBER s b xx', 0],
    ['SISMEMBER missing a XX', -1],
    ['ZRANGE z 0 -1 XX', ['a']],
    ['ZRANGE z 5 6 XX', []],
    ...['ZRANGE', 'ZREVRANGE', 'ZRANGEBYSCORE', 'ZREVRANGEBYSCORE'].map(
      (name): [string, unknown] => [`${name} missing 0 1 XX`, null],
    ),
    ['ZRANGEBYLEX missing - + XX', null],
    ['INCREX n NX', [5, 0]],
    ['INCREX n XX BYINT 2', [7, 2]],
    ['INCREX missing XX', [0, 0]],
    ['INCREX missing NX', [1, 1]],
    ['LMOVEM missing n LEFT LEFT', null],
    ['ZMOVE missing n MIN', null],
  ])('%s has its documented reply', (line, expected) => {
    expect(prepared()(line)).toEqual(expected);
  });

  it.each<[string, RegExp]>(
    [
      ...['LMOVEM l n LEFT LEFT', 'LMOVEM n l LEFT LEFT', 'BLMOVEM l z LEFT LEFT 0'],
      ...['ZMOVE z n MIN', 'ZMOVE n z MAX', 'BZMOVE z l MIN 0', 'BZMOVE l z MIN 0'],
      ...['ZMOVEMEMBER z n MEMBERS 1 a', 'SUNIONCARD 2 s n', 'SDIFFCARD 2 missing n'],
    ]
      .map((line): [string, RegExp] => [line, /^WRONGTYPE/])
      .concat([
        ['LMOVEM l m LEFT LEFT COUNT 2', /syntax/],
        ['LMOVEM l m LEFT LEFT COUNT 0 OBO', /greater than 0/],
        ['BLMOVEM l m LEFT LEFT -1', /negative/],
        ['ZMOVE z y MIN COUNT -1', /greater than 0/],
        ['ZMOVE z y BYSCORE 1', /syntax/],
        ['ZMOVEMEMBER z y MEMBERS 2 a', /num-members/],
        ['ZMOVEMEMBER z y NX MEMBERS 0', /positive integer/],
        ['ZMOVEMEMBER z y MEMBERS 1 a b', /syntax/],
        ['ZMOVEMEMBER z y MEMBERS 1 a MEMBERS 1 b', /syntax/],
        ['ZMOVEMEMBER z y NX MEMBERS 1 a NX', /syntax/],
        ['ZMOVEMEMBER z y XX MEMBERS 1 a NX', /not compatible/],
        ['SDIFFCARD 1 s APPROX', /syntax/],
        ['XREAD COUNT 2 MAXCOUNT 1 STREAMS x 0', /MAXCOUNT must be greater/],
        ['XREAD MAXSIZE 0 STREAMS x 0', /MAXSIZE must be a positive/],
        ['ZRANGESTORE y z 0 -1 XX', /syntax/],
        ['INCREX n NX XX', /syntax/],
        ['SET n 6 IFEQ 5 XX', /syntax/],
        ['SISMEMBER s a b', /wrong number/],
        ['MOVE n 1 REPLACE x', /wrong number/],
      ]),
  )('%s fails, and changes nothing', (line, expected) => {
    const run = prepared();
    const state = () => ['l', 'z', 's', 'n', 'm', 'y'].map((name) => run(`DUMP ${name}`));
    const before = state();
    expect(run(line)).toEqual(error(expected));
    expect(state()).toEqual(before);
  });

  it('of JSON.GET says that it lacks the operator ~, unless a member has such a name', () => {
    const runner = new CommandRunner(dataCommands);
    runner.run('JSON.SET', 'd', '$', '{"obj":{"a":1},"b~":2}');
    expect(runner.run('JSON.GET', 'd', '$.obj~')).toEqual(error(/JSON.OBJKEYS/));
    expect(runner.run('JSON.MGET', 'd', '$.obj~')).toEqual(error(/JSON.OBJKEYS/));
    expect(runner.run('JSON.GET', 'd', '$.b~')).toBe('[2]');
  });
});
