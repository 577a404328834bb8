import { expect, it } from '@jest/globals';
import type { NodeStatus } from '@kiwi/admin-api/health';
import { memberTargets } from './admin-client.ts';
import { parseTarget } from './target.ts';

it.each([
  ['one port for everything', 'a:7379', ['http://b:7379']],
  ['HTTP on a port of its own', 'a:9000', ['http://b:7379', 'http://b:9000']],
])('%s', (_, target, origins) => {
  const asked = { address: 'a:7379' } as NodeStatus;
  const found = memberTargets(parseTarget(target), asked, 'b:7379');
  expect(found.map(({ origin }) => origin)).toEqual(origins);
});
