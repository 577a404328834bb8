import { expect, it } from '@jest/globals';
import type { AnyMachine, Table } from '../machine/machine.ts';
import { memoryDatabase } from '../testing/memory-database.ts';
import { encodeBatch, stampBatch } from './batch.ts';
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
  state.listener = {
    ...{ session: 's', overtaken: () => undefined, failed: () => undefined },
    answered: (_, all) =>
      answers.push(...all.map((it) => ('code' in it ? it.code : state.resultCodec.decode(it)))),
  };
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
  return { state, run, read };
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
    const [from, to] = [await open(machine), await open(machine)];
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
