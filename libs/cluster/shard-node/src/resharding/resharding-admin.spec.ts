import { describe, expect, it } from '@jest/globals';
import { receiptsKeptMs } from '@kiwi/state-machine';
import { ReshardingCluster } from '../testing/resharding-cluster.ts';
import { summaryOf } from './progress.ts';
import { checkedRequest } from './resharding-routes.ts';

/** The key `a` is in slot 15495, and `b` in slot 3300. */
const heavyValue = 'x'.repeat(20_000);

function filled(): ReshardingCluster {
  const cluster = new ReshardingCluster(1);
  cluster.groups[0]?.log(...Array.from({ length: 200 }, (_, i) => `SET key${i} ${i}`));
  return cluster;
}

it('a dry run names the transfers with their sizes, and changes nothing', async () => {
  const cluster = filled();
  const answer = await cluster.request({ shards: 2, dry_run: true });
  const transfer = { from: 0, to: 1, slots: 8192, ranges: [{ first: 8192, last: 16383 }] };
  expect(answer).toMatchObject({ state: 'planned', from: 1, transfers: [transfer], refusals: [] });
  expect(cluster.state.plan).toBeNull();
  await cluster.request({ shards: 2 });
  await cluster.coordinate();
  expect(cluster.state.plan?.keys).toBe(answer.transfers[0]?.keys);
});

it('the present number changes nothing, and a repeated request joins the running change', async () => {
  const cluster = new ReshardingCluster(3);
  expect((await cluster.request({ shards: 3 })).state).toBe('unchanged');
  const { id } = await cluster.request({ shards: 4 });
  cluster.findings.machines = ['machine 2 does not answer'];
  expect(await cluster.request({ shards: 4 })).toMatchObject({ state: 'started', id });
});

it('of two requests at the same time, one is told that the other has come first', async () => {
  const cluster = new ReshardingCluster(2);
  const requests = [3, 4].map((shards) => cluster.newLeader().admin.start({ shards }, ''));
  const results = await cluster.result(Promise.allSettled(requests));
  expect(results).toEqual(
    expect.arrayContaining([
      expect.objectContaining({ value: expect.objectContaining({ to: cluster.state.plan?.to }) }),
      expect.objectContaining({
        reason: expect.objectContaining({ reason: 'change_in_progress' }),
      }),
    ]),
  );
});

describe('a refusal', () => {
  const codesOf = async (cluster: ReshardingCluster, request: object) => {
    const { refusals } = await cluster.request({ shards: 2, dry_run: true, ...request });
    return refusals.map(({ code }) => code);
  };

  it('says what to do, and force overrides only that for calls that mix slots', async () => {
    const cluster = filled();
    const calls = [{ database: 3, command: 'rename', refused: 5, divided: 0 }];
    cluster.findings.mixed = { ...cluster.findings.mixed, calls };
    cluster.findings.machines = ['machine 2 runs an earlier release; upgrade it'];
    const answer = await cluster.request({ shards: 2 });
    expect(answer).toMatchObject({ state: 'refused', mixed_calls: calls });
    expect(answer.error?.message).toMatch(/^Machine 2 .*it\. .*\(RENAME; database 3\).*Pin/);
    expect(cluster.state.plan).toBeNull();
    expect(await codesOf(cluster, { force: true })).toEqual(['machines']);
  });

  it('for divided calls has its own flag, which accepts nothing else', async () => {
    const cluster = filled();
    const calls = [{ database: 0, command: 'mget', refused: 0, divided: 1 }];
    cluster.findings.mixed = { ...cluster.findings.mixed, calls };
    const { error } = await cluster.request({ shards: 2 });
    expect(error?.message).toMatch(/^Some calls .*MGET.*--allow-divided\.$/);
    expect(await codesOf(cluster, { force: true })).toEqual([]);
    expect(await codesOf(cluster, { allow_divided: true })).toEqual([]);
    calls.push({ database: 0, command: 'exec', refused: 1, divided: 1 });
    cluster.findings.capacity.evictions = ['No memory.'];
    expect(await codesOf(cluster, { allow_divided: true })).toEqual(['evictions', 'mixed_calls']);
  });

  it('for too little room can be overridden only where keys are evicted', async () => {
    const cluster = filled();
    cluster.findings.capacity = {
      obstacles: ['No disk.'],
      evictions: ['No memory.'],
      unanswered: [],
    };
    expect(await codesOf(cluster, {})).toEqual(['room', 'evictions']);
    expect(await codesOf(cluster, { force: true })).toEqual(['room']);
  });

  it('names a shard that does not answer, and a followed Redis', async () => {
    const cluster = new ReshardingCluster(3);
    cluster.down.add(2);
    cluster.groups[0]?.log('REPLICAOF redis 6379');
    expect(await codesOf(cluster, {})).toEqual(['machines', 'following']);
  });

  it('concerns only the heavy slots that must move', async () => {
    const cluster = new ReshardingCluster(3);
    cluster.groups[2]?.log(`SET a ${heavyValue}`);
    expect(await codesOf(cluster, { allow_divided: true })).toEqual(['heavy_slots']);
    expect(await codesOf(cluster, { force: true })).toEqual([]);
    expect(await codesOf(cluster, { allow_pause: true })).toEqual([]);
    const growing = await cluster.request({ shards: 4 });
    expect(growing.heavy_slots).toMatchObject([{ slot: 15495, shard: 2, pause_ms: null }]);
    expect(growing.transfers.map(({ keys }) => keys)).toEqual([0, 0, 0]);
  });
});

it('many tiny keys make a slot heavy too', async () => {
  const cluster = new ReshardingCluster(1);
  cluster.groups[0]?.log(...Array.from({ length: 60 }, (_, i) => `SET {a}${i} 1`));
  expect((await cluster.request({ shards: 2 })).heavy_slots).toMatchObject([{ slot: 15495 }]);
});

it('a plan names its longest pause, and force lets that slot move', async () => {
  const cluster = new ReshardingCluster(2);
  cluster.groups[1]?.log(`SET a ${'x'.repeat(8 * 2 ** 20)}`);
  const answer = await cluster.request({ shards: 1, force: true });
  expect(answer.longest_pause_ms).toBeCloseTo(512, -2);
  expect(cluster.state.plan?.allowsPause).toBe(true);
});

it('the progress shows what has moved and what is left, also at a new leader', async () => {
  const cluster = filled();
  const { transfers } = await cluster.request({ shards: 2 });
  const former = cluster.newLeader();
  expect(summaryOf(former.admin.view)).toMatchObject({ phase: 'preparing', slotsLeft: 8192 });
  await cluster.coordinate(former, () => (cluster.state.plan?.keys ?? 0) > 0);
  former.callsLeft = 0;
  const { change, shards } = await cluster.result(cluster.newLeader().admin.progress());
  expect(change).toMatchObject({ phase: 'moving', moved: { slots: 3000 }, left: { slots: 5192 } });
  expect((change?.moved.keys ?? 0) + (change?.left.keys ?? 0)).toBe(transfers[0]?.keys);
  expect(change?.left_ms).toBeGreaterThan(0);
  expect(shards.map(({ slots }) => slots)).toEqual([13384, 3000]);
});

it('the retirement is a phase of its own, which a stop does not end', async () => {
  const cluster = new ReshardingCluster(2);
  await cluster.request({ shards: 1 });
  const leader = cluster.newLeader();
  await cluster.coordinate(leader, () => cluster.state.plan?.phase === 'ending');
  const { change } = await cluster.result(leader.admin.stop(''));
  expect(change).toMatchObject({ phase: 'retiring', left: { slots: 0 }, waiting: null });
  expect(change?.left_ms).toBeCloseTo(receiptsKeptMs, -3);
  await cluster.coordinate(leader);
  expect(summaryOf(leader.admin.view)).toBeUndefined();
});

it.each([
  [undefined, '"shards" must be a whole number from 1 to 256'],
  [{ shards: 0 }, '"shards" must be'],
  [{ shards: '4' }, '"shards" must be'],
  [{ shards: 4, dryRun: true }, '"dryRun" is unknown'],
  [{ shards: 4, force: 'yes' }, '"force" must be true or false'],
])('refuses the request %j', (body, reason) => {
  expect(() => checkedRequest(body)).toThrow(reason);
});
