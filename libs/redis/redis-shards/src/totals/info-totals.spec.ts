import { expect, it } from '@jest/globals';
import { withTotals } from './info-totals.ts';

it('adds up the clients of all processes, but the memory only of the shards in use', () => {
  const figures = new Map(Object.entries({ connected_clients: '1', maxmemory: '100' }));
  const others = [0, 1].map((shard) => ({ machine: 1, shard, figures }));
  const text = 'connected_clients:1\r\nmaxmemory:100\r\n';
  expect(withTotals(text, { index: 2, count: 2 }, figures, others)).toMatch(
    /^connected_clients:3\r\nmaxmemory:200\r\n/,
  );
});
