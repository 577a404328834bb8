import { expect, it } from '@jest/globals';
import { ConnectionMap } from './connection-map.ts';

it('an iteration keeps the order of arrival, and skips what is deleted meanwhile', () => {
  const map = new ConnectionMap<{ id: number }>();
  for (const id of [3, 1, 2]) map.set(id, { id });
  const seen: number[] = [];
  for (const { id } of map) {
    seen.push(id);
    expect(map.delete(1)).toBe(id === 3);
  }
  expect([seen, map.size, map.get(1), map.get(2)]).toEqual([[3, 2], 2, undefined, { id: 2 }]);
});
