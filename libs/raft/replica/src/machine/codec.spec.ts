import { deepStrictEqual } from 'node:assert';
import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { codecOf } from './codec.ts';

const codec = codecOf('state');
const copy = <T>(value: T) => codec.decode(codec.encode(value)) as T;

it('keeps plain data exactly', async () => {
  const kinds = { withBigInt: true, withMap: true, withSet: true, withNullPrototype: true };
  const isKept = (value: unknown) => deepStrictEqual(copy(value), value);
  await fc.assert(fc.property(fc.anything(kinds), isKept), { seed: 1, numRuns: 300 });
  isKept([-0, NaN, 2 ** 53, 2n ** 80n, undefined, new Date(5), Buffer.of(1), Uint8Array.of(2)]);
  isKept(['\ud83d'.repeat(99), '\ufeff'.repeat(99), JSON.parse('{"__proto__":{"a":1}}')]);
});

it('keeps an object that appears twice as one', () => {
  const user = { friends: new Set<unknown>() };
  user.friends.add(user);
  const { byId, all } = copy({ byId: new Map([[1, user]]), all: [user] });
  expect(byId.get(1)).toBe(all[0]);
  expect(all[0]?.friends.has(all[0])).toBe(true);
});

it.each([
  [{ users: [new (class User {})()] }, 'state.users.0 is an instance of User'],
  [{ run: () => 1 }, 'state.run is a function'],
  [Object.assign(new Map(), { ann: 1 }), 'properties that no plain Map has'],
  [Object.defineProperty({}, 'sum', { get: () => 1, enumerable: true }), 'getter'],
  [JSON.parse(`{"a":${'['.repeat(600)}${']'.repeat(600)}}`), 'nested more than 500'],
])('refuses what it would change, case %#', (value, message) => {
  expect(() => codec.encode(value)).toThrow(message);
});

it('refuses a codec that returns text', () => {
  const own = { encode: JSON.stringify, decode: JSON.parse } as never;
  expect(() => codecOf('command', own).encode(1)).toThrow('must return a Uint8Array');
});
