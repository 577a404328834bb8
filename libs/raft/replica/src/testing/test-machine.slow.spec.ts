import { expect, it } from '@jest/globals';
import type { DiskMachine, Machine } from '../machine/machine.ts';
import { testMachine } from './test-machine.ts';

type Sum = Machine<{ sum: number }, { add: number }, unknown>;
const initial = () => ({ sum: 0 });
const test = { runs: 2, command: (_: unknown, add: number) => ({ add }) };

it('passes right machines, in memory and on disk', async () => {
  const inMemory: Sum = { initial, apply: (state, { add }, { time }) => (state.sum += add + time) };
  const onDisk: DiskMachine<number, { add: number }, unknown> = {
    storage: 'leveldb',
    apply: async (table, { add }) => table.set(`${add % 5}`, (await table.list()).length + add),
  };
  expect((await testMachine(inMemory, test)).restores).toBeGreaterThan(0);
  expect((await testMachine(onDisk, test)).restores).toBeGreaterThan(0);
});

it('names the command at which members differ', async () => {
  let outside = 0;
  const machine: Sum = {
    initial,
    apply: (state, { add }) => void (state.sum += add === 7 ? outside++ : add),
  };
  const command = (_: unknown, number: number) => ({ add: number % 10 });
  await expect(testMachine(machine, { command })).rejects.toThrow('{ add: 7 }');
});

it('tests an upgrade, with the commands of each version', async () => {
  const previous: Sum = {
    initial,
    check: ({ add }) => add > 0,
    apply: (state, { add }) => (state.sum += add),
  };
  const second = (migrate: (state: { sum: number }) => void): Sum => ({
    ...previous,
    version: 2,
    previous,
    migrate,
    check: ({ add }) => add < 0,
  });
  const command = (_: unknown, add: number, version: number) => ({ add: version > 1 ? -add : add });
  let outside = 1;
  await testMachine(
    second((state) => (state.sum *= 100)),
    { runs: 2, command },
  );
  const faulty = second((state) => (state.sum *= outside++));
  await expect(testMachine(faulty, { command })).rejects.toThrow('{ add: -');
});

it('notices a machine that returns its new state', async () => {
  const machine: Sum = { initial, apply: ({ sum }, { add }) => ({ sum: sum + add }) };
  await expect(testMachine(machine, test)).rejects.toThrow('must change it in place');
});
