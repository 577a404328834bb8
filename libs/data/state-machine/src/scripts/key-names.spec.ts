import { beforeEach, expect, it } from '@jest/globals';
import { logFeatures } from '@kiwi/commands';
import { loadLua } from '@kiwi/scripting/node';
import { batchOf, framesOf } from '../testing/faulty-member.ts';
import { ShardMember } from '../testing/shard-member.ts';

let member: ShardMember;
let sequence: number;
const apply = (...call: string[]) =>
  member.applyEntry(Buffer.from(batchOf(++sequence, framesOf(call)).data));
const runAs = (source: string) => apply('ACL', 'RUNAS', 'u', 'EVAL', source, '0');

beforeEach(() => {
  member = new ShardMember(loadLua);
  sequence = 0;
  apply('ACL', 'SETUSER', 'u', '+@all', '~{b}app:*');
  apply('MSET', ...Array.from({ length: 1000 }, (_, i) => [`{b}secret:${i}`, '']).flat());
});

function unitsOf(call: string): number {
  const { scripts } = member.machine;
  const before = scripts?.work.logged ?? 0;
  runAs(`redis.call(${call})`);
  return (scripts?.work.logged ?? 0) - before;
}

it('a logged script lists all keys only in an entry before the ninth revision', () => {
  const count = `redis.call('SET', '{b}app:count', #redis.call('KEYS', '*secret*'))`;
  runAs(count);
  expect(member.read('GET {b}app:count')).toContain('\r\n0\r\n');
  member.machine.features.replaceWith(logFeatures.filter((one) => one !== 'ninthRevision'));
  runAs(count);
  expect(member.read('GET {b}app:count')).toContain('\r\n1000\r\n');
});

it('a script pays for the keys that RANDOMKEY passes', () => {
  expect(unitsOf(`'RANDOMKEY'`)).toBeGreaterThan(10_000);
});

it('the work of a listing does not tell whether a hidden key matches', () => {
  expect(unitsOf(`'KEYS', '{b}secret*'`)).toBe(unitsOf(`'KEYS', '{b}secreT*'`));
  expect(unitsOf(`'SCAN', 0, 'MATCH', '{b}s*'`)).toBe(unitsOf(`'SCAN', 0, 'MATCH', '{b}S*'`));
});
