import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { expect, it } from '@jest/globals';
import type { NodeStatus } from '@kiwi/admin-api/health';
import { parseTarget } from '../node/target.ts';
import { madeUpProgress } from '../testing/made-up-change.ts';
import { examineSlots } from './large-slots.ts';
import { summarize } from './shard-summary.ts';

/** Examines two shards, of which only the first has keys. Its slot 7 is the largest. */
async function examine(keys: number, reply: unknown) {
  const asked: string[] = [];
  const server = createServer((request, response) => {
    if (request.method === 'GET') return void response.end('{"pinned_databases":[]}');
    return void json(request).then((body) => {
      const { commands } = body as { commands: string[][] };
      asked.push(...commands.map((command) => command.join(' ')));
      response.end(JSON.stringify({ replies: commands.map(() => reply) }));
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const shares = madeUpProgress(null).shards.map((one) => ({
    ...one,
    keys: one.shard === 0 ? keys : 0,
  }));
  const members = [{ machine: 1, role: 'voter' }];
  const layout = {
    replicas: 1,
    machines: [{ id: 1, address, zone: '', is_leaving: false, processes: 2 }],
    moves: [],
    shards: shares.map(({ shard, ranges }) => ({ shard, ranges, leader: 1, members })),
  };
  const views = shares.map(() => ({ group: null, processes: [] }));
  const status = { address, shard: { index: 0, count: 2, machine: 1 } } as NodeStatus;
  const report = await examineSlots(
    { target: parseTarget(address), asked: status, layout },
    summarize(layout, views, { change: null, shards: shares }),
  ).finally(() => server.close());
  return { ...report, asked };
}

const stats = [[7, ['key-count', 150_000, 'memory-bytes', 9]]];

it('asks only a shard that is large enough to have a large slot', async () => {
  expect(await examine(99_999, stats)).toEqual({ largest: [], hasPinned: false, asked: [] });
  expect(await examine(200_000, stats)).toMatchObject({
    largest: [{ shard: 0, slot: 7, figure: 'key-count', value: 150_000 }],
    asked: ['CLUSTER SLOT-STATS ORDERBY key-count LIMIT 1'],
  });
});

it('goes on without the slots if the user may not see them', async () => {
  expect((await examine(200_000, { error: 'NOPERM' })).largest).toEqual([]);
});
