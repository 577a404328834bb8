import { expect, it } from '@jest/globals';
import { likelyFirstKey } from './first-key.ts';

it.each([
  'GET key',
  'EXPIRE key 10 NX',
  'EVALSHA sha 1 key',
  'evalsha sha 1 key argument',
  'eval_ro script 1 key',
  'FCALL name 2 key other',
])('the key of %s is prefetched', (call) => {
  expect(likelyFirstKey(call.split(' '))).toBe('key');
});
