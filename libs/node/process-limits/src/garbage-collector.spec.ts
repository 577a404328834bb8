import { runInNewContext } from 'node:vm';
import { expect, it } from '@jest/globals';
import { collectGarbage } from './garbage-collector.ts';

it('collects garbage without adding a global to the program', () => {
  const before: unknown = runInNewContext('typeof gc');
  collectGarbage();
  expect(runInNewContext('typeof gc')).toBe(before);
});
