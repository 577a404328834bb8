import { expect, it } from '@jest/globals';
import { ServerMemory } from './server-memory.ts';

function startupBytesWith(external: number): number {
  const sources = {
    process: { memoryUsage: () => ({ heapUsed: 30e6, external }) },
    keyspace: { memoryBytes: 0 },
    coordinator: { stateMachine: { executor: { replyRoom: {} } } },
  };
  const given = [{}, sources] as unknown as ConstructorParameters<typeof ServerMemory>;
  return new ServerMemory(...given).startupBytes;
}

it('a node has the same room for data, however much garbage its start has left', () => {
  expect(startupBytesWith(60e6)).toBe(startupBytesWith(10e6));
});
