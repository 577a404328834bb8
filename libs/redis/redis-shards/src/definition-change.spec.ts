import { expect, it } from '@jest/globals';
import { changeDefinitions } from './definition-change.ts';
import type { SpanningCall } from './spanning-call.ts';

it.each([
  ['before', /^-ERR/, []],
  ['after', /^\+OK/, [0]],
])('a change of functions just %s the switch of shard 0 gets %s', async (when, reply, shards) => {
  const asked: number[] = [];
  const parameters = { isEnabled: false };
  const refresh = () => void (parameters.isEnabled = when === 'after');
  const ask = (shard: number) => {
    asked.push(shard);
    return '+OK\r\n';
  };
  const network = { count: 2, users: { parameters, refresh }, spreadDefinitions: () => [] };
  const call = { router: { network, channels: { ask } } } as unknown as SpanningCall;
  expect(await changeDefinitions(call, { kind: 'functions', doneBefore: /exists/ })).toMatch(reply);
  expect(asked).toEqual(shards);
});
