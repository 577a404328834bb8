import { expect, it } from '@jest/globals';
import { Ledger } from '@kiwi/memory';
import { ServerMemory } from './server-memory.ts';

function startupBytesWith(external: number): number {
  const memory = { ledger: new Ledger({} as Ledger['data']) };
  const sources = {
    process: { memoryUsage: () => ({ heapUsed: 30e6, external }) },
    keyspace: { memoryBytes: 0 },
    tracking: {},
    coordinator: { memory, stateMachine: { scripts: null } },
  };
  const given = [sources] as unknown as ConstructorParameters<typeof ServerMemory>;
  const { startup } = new ServerMemory(...given).accounts;
  startup.measure();
  return startup.bytes;
}

it('a node has the same room for data, however much garbage its start has left', () => {
  expect(startupBytesWith(60e6)).toBe(startupBytesWith(10e6));
});
