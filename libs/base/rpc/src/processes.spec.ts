import { beforeEach, describe, expect, it } from '@jest/globals';
import { OlderRelease } from './processes.ts';
import { objectionToRelease } from './releases.ts';
import { rpc } from './rpc.ts';
import { anyValue, integer, message, oneOf, orMissing, repeated } from './schemas.ts';
import { MemoryProcess } from './testing/index.ts';

const item = message({ size: integer, kind: orMissing(oneOf('a', 'b')) });
const count = rpc('count', message({ items: repeated(item) }), integer);
const unchecked = rpc('count', anyValue, anyValue);

let cluster: MemoryProcess[];
let first: MemoryProcess;
let requests: unknown[];
beforeEach(() => {
  cluster = [];
  requests = [];
  first = new MemoryProcess({ machine: 1, shard: 0 }, cluster);
  for (const shard of [0, 1]) new MemoryProcess({ machine: 2, shard }, cluster);
  first.serve(count, (request) => requests.push(request));
});

describe('a call', () => {
  it('passes on the fields of a later release, in their order', async () => {
    const later = '{"rack":7,"items":[{"new":1,"size":2}]}';
    await first.call(first.self, unchecked, JSON.parse(later));
    expect(JSON.stringify(requests[0])).toBe(later);
  });

  it.each([
    [null, 'count: request must be an object'],
    [{}, 'count: request.items is missing'],
    [{ items: [{ size: 1 }, { size: -1 }] }, 'request.items[1].size must be a whole number from 0'],
    [{ items: [{ size: 1, kind: 'c' }] }, 'request.items[0].kind must be one of a, b'],
  ])('with the request %j runs no handler, and says where it is wrong', async (request, reason) => {
    await expect(first.call(first.self, unchecked, request)).rejects.toThrow(reason);
    expect(requests).toEqual([]);
  });

  it('refuses a malformed response', async () => {
    first.serve(unchecked, () => '1');
    await expect(first.call(first.self, count, { items: [] })).rejects.toThrow('count: response');
  });
});

it('gathering names those that are missing, and tells an older release from a failure', async () => {
  cluster[2]?.serve(count, () => Promise.reject(new Error('it is full')));
  const { answers, missing, gap } = await first.gather(count, { items: [] });
  expect(answers).toEqual([{ process: first.self, response: 1 }]);
  expect(missing.map(({ error }) => error instanceof OlderRelease)).toEqual([true, false]);
  expect(gap).toBe('No answer came from shards 0 1 of machine 2 (it runs an earlier release)');
});

it.each([
  [{ release: '1.3' }, true],
  [{ release: '1.4' }, false],
  [{ release: '1.10' }, false],
  [{ logFeatures: ['seventhRevision', 'eighthRevision'] }, false],
  [{ logFeatures: ['seventhRevision'] }, true],
  [{}, true],
])('a peer that announces %j is refused: %s', (peer, isRefused) => {
  expect(objectionToRelease(peer) !== null).toBe(isRefused);
});
