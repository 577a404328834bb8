import { expect, it } from '@jest/globals';
import { settingsByFlag } from '../schema/names.ts';
import { findOtherDirective, otherDirectives } from './other-directives.ts';

it('A directive with an equivalent setting is not listed as specific to Redis', () => {
  const names = [...settingsByFlag.keys()].filter((name) => findOtherDirective(name) !== undefined);
  expect(names).toEqual([]);
});

it('Every directive is listed once', () => {
  const names = otherDirectives.flatMap((one) => one.names);
  expect(new Set(names).size).toBe(names.length);
});
