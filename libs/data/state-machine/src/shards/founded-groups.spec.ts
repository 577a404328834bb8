import { expect, it } from '@jest/globals';
import { FoundedGroups } from './founded-groups.ts';

it('founds no group twice, however often the frame is repeated', () => {
  const groups = new FoundedGroups();
  groups.change(0, 2, [[1, 2]]);
  groups.change(0, 2, [[3, 4]]);
  const later = [{ generation: 1, founders: [1, 2] }];
  expect(groups.stored()).toEqual({ generation: 1, original: 2, later });
});

it('gives a new generation to a group whose index was retired, which no late frame retires', () => {
  const groups = new FoundedGroups();
  groups.change(0, 2, [[1], [2]]);
  groups.change(1, 3, []);
  expect(groups.stored()?.later).toEqual([{ generation: 1, founders: [1] }]);
  groups.change(2, 1, []);
  groups.change(3, 1, [[3]]);
  groups.change(2, 1, []);
  const later = [{ generation: 4, founders: [3] }];
  expect(groups.stored()).toEqual({ generation: 4, original: 1, later });
});

it('keeps shard 0, and leaves no gap', () => {
  const groups = new FoundedGroups();
  groups.change(0, 0, []);
  expect(groups.stored()).toBeNull();
  groups.change(0, 1, []);
  groups.change(1, 2, [[1]]);
  expect(groups.stored()).toEqual({ generation: 1, original: 1, later: [] });
});
