import { expect, it } from '@jest/globals';
import { checkMachine } from '../machine/machine.ts';
import type { AnyMachine, Table } from '../machine/machine.ts';
import { memoryDatabase } from '../testing/memory-database.ts';
import { encodeBatch, encodeNote, stampBatch } from './batch.ts';
import type { LoggedBatch } from './batch.ts';
import { MemoryStore } from './memory-store.ts';
import { sessionEntries } from './progress.ts';
import { ReplicatedState } from './replicated-state.ts';
import { TableStore } from './table-store.ts';

const list = { initial: () => [], apply: (items: unknown[], item: unknown) => items.push(item) };
const counters = {
  storage: 'leveldb',
  apply(table: Table<unknown>, key: string) {
    table.set(key, Number(table.get(key) ?? 0) + 1);
    return table.get(key);
  },
} as const;
const named = { names: [['id', 10_000, null]] } as const;

async function open(machine: AnyMachine, database = memoryDatabase()) {
  const store = 'storage' in machine ? new TableStore(machine, database) : new MemoryStore(machine);
  const state = new ReplicatedState(machine, store, 'open' in store ? await store.open() : []);
  const answers: unknown[] = [];
  state.listen({
    session: 's',
    overtaken: () => undefined,
    failed: () => undefined,
    answered: (_, all) =>
      answers.push(...all.map((it) => ('code' in it ? it.code : state.resultCodec.decode(it)))),
  });
  async function run(
    command: unknown,
    more: Partial<LoggedBatch & { index: number; term: number }> = {},
  ) {
    const { index = state.index + 1, term = 1, unixMs = 0, monotonicMs = 0 } = more;
    const commands = [state.commandCodec.encode(command)];
    const batch = { session: 's', number: index, madeAt: 0, commands, names: [null], ...more };
    const data = stampBatch(encodeBatch(batch, more.firstAwaited ?? 1), unixMs, monotonicMs);
    await state.apply([{ index, term, kind: 'command', data }]);
    return answers.pop();
  }
  const read = async <S>(query: (state: S) => unknown = (all) => all) =>
    state.read((it) => query(it as S), 60_000);
  const warnings: string[] = [];
  state.observe({
    refusal: null,
    compare: () => undefined,
    judged: () => undefined,
    isFitToVote: () => true,
    warn: (text) => warnings.push(text),
  });
  async function upgrade(version: number) {
    const data = stampBatch(encodeNote({ type: 'upgrade', version }), 0, 0);
    await state.apply([{ index: state.index + 1, term: 1, kind: 'command', data }]);
  }
  const digest = () => store.digest(true, () => Promise.resolve());
  return { state, run, read, upgrade, digest, warnings };
}

it('runs batches once and in order, but does not wait for one that was given up', async () => {
  const { run, read } = await open(list);
  for (const number of [2, 1, 1, 3, 2, 1]) await run(number, { number });
  await run(4, { number: 4, firstAwaited: 4 });
  await run(3, { number: 3, firstAwaited: 3 });
  expect(await read()).toEqual([1, 2, 4]);
});

it('does not repeat a batch of an expired session, which can still go on', async () => {
  const { run, read } = await open(list);
  const index = sessionEntries + 5;
  await run('old');
  await run('other', { session: 't', number: 1, index, madeAt: index });
  await run('old', { number: 1 });
  await run('new', { number: 2, firstAwaited: 2, madeAt: index });
  expect(await read()).toEqual(['old', 'other', 'new']);
});

it('forgets a request id only after measured time, and then refuses a dated repetition', async () => {
  const { run } = await open(list);
  expect(await run('a', named)).toBe(1);
  expect(await run('b', named)).toBe('REPLICA_INVALID');
  expect(await run('a', { ...named, term: 2, unixMs: 1e12, monotonicMs: 1e9 })).toBe(1);
  const late = { term: 2, monotonicMs: 1e9 + 10_001 };
  expect(await run('a', { ...late, names: [['id', 10_000, 0]] })).toBe('REPLICA_UNKNOWN_OUTCOME');
  expect(await run('a', { ...late, ...named })).toBe(2);
});

it('does not repeat a request that a member with a shorter requestIdMs took first', async () => {
  const database = memoryDatabase();
  await (await open(counters, database)).run('a', { names: [['id', 1000, 0]] });
  const { run } = await open(counters, database);
  const at = (ms: number) => ({ unixMs: ms, monotonicMs: ms });
  const again = await run('a', { ...at(2000), names: [['id', 10_000, 0]] });
  expect(again).toBe('REPLICA_UNKNOWN_OUTCOME');
  expect(await run('a', { ...at(22_000), names: [['other', 10_000, 20_000]] })).toBe(2);
});

it.each<AnyMachine>([list, counters])(
  'a snapshot has the moment of its call, case %#',
  async (machine) => {
    const from = await open(machine);
    const to = await open(machine);
    await from.run('a', named);
    const pieces = from.state.snapshot();
    await from.run('a');
    async function* byteByByte() {
      for await (const piece of pieces) for (const byte of piece) yield Uint8Array.of(byte);
    }
    await to.state.restore(byteByByte());
    expect([await to.run('a', named), await to.run('a')]).toEqual([1, 2]);
  },
);

it('continues from a database, unless a restore into it was interrupted', async () => {
  const database = memoryDatabase();
  await (await open(counters, database)).run('a', named);
  const { run } = await open(counters, database);
  await run('a', { index: 1 });
  expect([await run('a', named), await run('a')]).toEqual([1, 2]);
  await database.write(new Map([['p', null]]));
  expect(await (await open(counters, database)).run('a')).toBe(1);
});

it('lists a table with the changes of the running command, and ends its use there', async () => {
  let kept: Table<unknown> | undefined;
  const apply = (table: Table<unknown>, keys: string[]) => {
    kept = table;
    for (const key of keys) table[table.get(key) ? 'delete' : 'set'](key, 1);
    return table.list({ prefix: 'b', after: 'b1', limit: 2 }).then(Object.fromEntries);
  };
  const { run, read } = await open({ storage: 'leveldb', apply });
  await run(['a', 'b1', 'b2', 'b4', 'b5', 'c']);
  expect(await run(['b2', 'b3'])).toEqual({ b3: 1, b4: 1 });
  expect(() => kept?.set('late', 1)).toThrow('an await is missing');
  await expect(read((table: Table<unknown>) => table.delete('a'))).rejects.toThrow('must not');
});

it('shows no read half of a command, also after it has thrown', async () => {
  const apply = async (items: unknown[], fails: boolean) => {
    items.push('first');
    await new Promise(setImmediate);
    if (fails) throw new Error('broken');
    items.push('second');
  };
  const { run, read } = await open({ ...list, apply });
  expect((await Promise.all([run(false), read()]))[1]).toEqual(['first', 'second']);
  await expect(run(true)).rejects.toThrow('apply failed in entry 2: broken');
  await expect(read()).rejects.toMatchObject({ code: 'REPLICA_FAILED' });
});

it('lets neither a query nor its answer change the state', async () => {
  type State = Map<string, number[]>;
  const initial = (): State => new Map([['a', [2, 1]]]);
  const { read } = await open({ initial, apply: () => null });
  for (const query of [
    (state: State) => state.get('a')?.sort(),
    (state: State) => state.forEach((items) => items.pop()),
    (state: State) => [...state][0]?.[1].push(3),
    (state: State) => state.clear(),
  ]) {
    await expect(read(query)).rejects.toThrow('a read must not change the state');
  }
  ((await read()) as State).get('a')?.pop();
  expect(await read()).toEqual(initial());
});

it('says that a command has run although its result cannot be encoded', async () => {
  const { run } = await open({ ...list, apply: () => Symbol() });
  expect([await run(1, named), await run(1, named)]).toEqual(Array(2).fill('REPLICA_RESULT_LOST'));
});

it('lets a query clone the state, but not change it that way', async () => {
  const { run, read } = await open(list);
  await run('a');
  expect(await read((items) => structuredClone(items))).toEqual(['a']);
  await read(async (items: unknown[]) => items.push(structuredClone(await items)));
  expect(await read()).toEqual(['a']);
});

it.each<AnyMachine>([list, counters])(
  'tells calls of an asynchronous apply from others, case %#',
  async (machine) => {
    const nested = async () => {
      await new Promise(setImmediate);
      return member.state.isApplying;
    };
    const apply = async (): Promise<boolean[]> => [await nested(), member.state.isApplying];
    const member = await open({ ...machine, apply });
    expect(await Promise.all([nested(), member.run(1)])).toEqual([false, [true, true]]);
    expect(new Error('intact').stack).toContain('intact');
  },
);

it('warns once of a reducer, but not of results that copy the state', async () => {
  const initial = () => ({ n: 0 });
  const reducer = await open({
    initial,
    apply: ({ n }: { n: number }, add: number) => ({ n: n + add }),
  });
  const right = await open({
    initial,
    apply: (it: { n: number }, add: number) => ({ n: (it.n += add) }),
  });
  for (const add of [0, 5, -5]) await Promise.all([reducer.run(add), right.run(add)]);
  expect(reducer.warnings).toEqual([expect.stringContaining('in place')]);
  expect(right.warnings).toEqual([]);
});

const boxed = {
  version: 2,
  previous: list,
  initial: () => ({ items: [] }),
  migrate: (items: unknown) => ({ items }),
  check: (item: unknown) => item !== 'retired',
  apply: ({ items }: { items: unknown[] }, item: unknown) => -items.push(item),
};
const next = (number: number) => ({ number, firstAwaited: number });

it('migrates once at its entry, and keeps the version in snapshots', async () => {
  const from = await open(boxed);
  const to = await open(boxed);
  const old = await open(list);
  expect(await from.run('retired')).toBe(1);
  await old.state.restore(from.state.snapshot());
  await from.upgrade(2);
  await to.state.restore(from.state.snapshot());
  await to.upgrade(2);
  expect(await to.run('retired', next(2))).toBe('REPLICA_INVALID');
  expect(await to.run('b', next(3))).toBe(-2);
  expect(await to.read()).toEqual({ items: ['retired', 'b'] });
  await expect(old.state.restore(to.state.snapshot())).rejects.toThrow('runs version 2');
  await expect((await open(list)).upgrade(2)).rejects.toThrow('runs version 2');
});

it('migrates a table completely or not at all', async () => {
  const database = memoryDatabase();
  const second = (isBroken: boolean) => ({
    ...counters,
    version: 2,
    previous: counters,
    async migrate(table: Table<unknown>) {
      for (const [key, value] of await table.list()) table.set(key, 100 * Number(value));
      if (isBroken) throw new Error('broken');
    },
  });
  await (await open(counters, database)).run('a');
  await expect((await open(second(true), database)).upgrade(2)).rejects.toThrow('broken');
  await (await open(second(false), database)).upgrade(2);
  await expect(open(counters, database)).rejects.toThrow('runs version 2');
  expect(await (await open(second(false), database)).run('a', next(2))).toBe(101);
});

it('notices a new field without its migration, and versions that do not fit', async () => {
  const previous = { initial: () => ({ n: 0 }), apply: () => null };
  const grown = { ...previous, initial: () => ({ n: 0, waiting: [] }) };
  await expect(open({ ...grown, version: 2, previous })).rejects.toThrow('but gives { n: 0 }');
  const from = await open(previous);
  const to = await open(grown);
  await from.run(1);
  await to.state.restore(from.state.snapshot());
  expect(to.warnings).toEqual([expect.stringContaining('lacks the field waiting')]);
  expect(() => checkMachine({ ...grown, previous })).toThrow('needs a version');
  expect(() => checkMachine({ ...boxed, version: 3 })).toThrow('needs version 2 as previous');
  expect(() => checkMachine({ ...boxed, version: 3, previous: boxed })).toThrow('run twice');
});

class Vault {
  readonly #items: unknown[];
  constructor(items: unknown[]) {
    this.#items = items;
  }
  push = (item: unknown) => this.#items.push(item);
  toJSON = () => this.#items;
}
const json = (revive = (value: unknown[]): unknown => value) => ({
  state: {
    encode: (value: unknown) => Buffer.from(JSON.stringify(value)),
    decode: (bytes: Uint8Array) => revive(JSON.parse(String(bytes))),
  },
});
const cell = { ...counters, apply: (table: Table<unknown>, it: unknown) => table.set('k', it) };

it.each<AnyMachine>([
  ...[list, cell].flatMap((machine) => [machine, { ...machine, codecs: json() }]),
  { ...list, codecs: json((items) => new Vault(items)) },
])('gives only equal states the same digest, case %#', async (machine) => {
  const a = await open(machine);
  const b = await open(machine);
  const other = await open(machine);
  const restored = await open(machine);
  await Promise.all([a.run({ x: 1, y: 2 }), b.run({ y: 2, x: 1 }), other.run({ x: 2, y: 1 })]);
  await restored.state.restore(b.state.snapshot());
  const { quick, thorough } = await a.digest();
  for (const it of [b, restored]) expect((await it.digest()).thorough).toBe(thorough);
  expect((await other.digest()).quick).not.toBe(quick);
  expect((await other.digest()).thorough).not.toBe(thorough);
});
