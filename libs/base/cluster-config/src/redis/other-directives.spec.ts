import { expect, it } from '@jest/globals';
import { parseConfig } from '../parse-config.ts';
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

it.each([
  'list-max-ziplist-entries 512',
  'list-max-ziplist-value 64',
  'lua-replicate-commands yes',
  'io-threads-do-reads yes',
])('%s is obsolete, and ignored as in Redis 8', (text) => {
  const { notices } = parseConfig({ file: { name: 'redis.conf', text }, env: {}, argv: [] });
  expect(notices).toEqual([expect.stringContaining(`need none: ${text.split(' ')[0]}`)]);
});
