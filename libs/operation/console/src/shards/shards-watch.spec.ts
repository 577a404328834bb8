import { beforeEach, describe, expect, test } from '@jest/globals';
import { setImmediate } from 'node:timers/promises';
import type { ShardMember, SlotRange } from '@kiwi/sharding';
import { ClusterHistory } from '../browser/live/cluster-history.ts';
import type { ShardsUpdate } from '../browser/shards-data.ts';
import { totalOf } from '../browser/shards/data-totals.ts';
import { slotsNamed } from '../browser/shards/names.ts';
import { shardsVerdictOf } from '../browser/shards/shards-verdict.ts';
import { Reports } from '../stream/reports.ts';
import { MadeUpMachines } from '../testing/made-up-machines.ts';
import type { MadeUpProcess } from '../testing/made-up-machines.ts';
import { ShardsWatch } from './shards-watch.ts';

let machines: MadeUpMachines;
let watch: ShardsWatch;
let seen: Map<string, number>;
let history: ClusterHistory;

beforeEach(() => {
  machines = new MadeUpMachines(4);
  watch = new ShardsWatch(machines, new Reports(machines, () => machines.nowMs));
  seen = new Map();
  history = new ClusterHistory();
});

/** What the page gets after some seconds. */
async function after(seconds = 1): Promise<ShardsUpdate> {
  machines.second();
  watch.reports.ask();
  await setImmediate();
  const update = watch.update(seen);
  history.add(update);
  return seconds === 1 ? update : after(seconds - 1);
}

const verdict = async (seconds = 1): Promise<string> => {
  const { level, title } = shardsVerdictOf(await after(seconds));
  return `${level}: ${title}`;
};

const change = (processes: readonly MadeUpProcess[], to: Partial<MadeUpProcess>): void =>
  processes.forEach((process) => Object.assign(process, to));

const ofShard = (shard: number, ids = [1, 2, 3]) => ids.map((id) => machines.process(id, shard));

const member = (id: number, isVoter = true, health: ShardMember['health'] = 'steady') => ({
  id,
  isVoter,
  health,
});

test('a healthy cluster shows its leaders, their view of lag, and each key once', async () => {
  machines.process(2, 1).state = { lagEntries: { 1: 0, 3: 7 } };
  const update = await after();
  expect(shardsVerdictOf(update)).toEqual({
    level: 'healthy',
    title: 'All 4 shards on 3 machines are healthy',
    detail: 'One machine may fail without an interruption.',
  });
  expect(update.shards[1]).toMatchObject({
    condition: 'led',
    load: 30,
    slots: [{ first: 4096, last: 8191 }],
    processes: [
      { role: 'voter', lagEntries: 0 },
      { role: 'leader', lagEntries: null },
      { role: 'voter', lagEntries: 7 },
    ],
  });
  expect(totalOf('keys', update.shards, history)).toMatchObject({ now: 400, missing: [] });
});

describe('a failure', () => {
  test('of a machine stops the shards that it led, although the map names it', async () => {
    change(machines.processesOn(2), { behaviour: 'dead' });
    change([...machines.processesOn(1), ...machines.processesOn(3)], { failed: [2] });
    const update = await after();
    expect(shardsVerdictOf(update)).toMatchObject({
      level: 'trouble',
      title: 'Shard 1: There is no leader',
      detail: expect.stringMatching(/An election/),
    });
    expect(totalOf('keys', update.shards, history)).toMatchObject({ now: 300, missing: [1] });

    change(ofShard(1), { group: { term: 2, leaderId: 3 } });
    expect((await after()).findings.map(({ what }) => what)).toEqual([
      'Machine 2 (10.0.0.2:7379) is unreachable.',
      'All shards: 2 of 3 voters are reachable.',
    ]);
  });

  test('of the majority stops a shard whose leader has not stepped down yet', async () => {
    change(ofShard(0, [2, 3]), { behaviour: 'dead' });
    machines.process(1, 0).failed = [2, 3];
    expect(await verdict()).toMatch(/^trouble: Shard 0: Only 1 of 3 voters can be reached/);
  });

  test('of all members leaves a gap in the totals, even beside a forwarder', async () => {
    machines.add(4);
    await after();
    change(ofShard(2), { behaviour: 'dead' });
    expect(await verdict(5)).toBe('trouble: Shard 2: No voter is reachable');
    const { now, missing, series } = totalOf('keys', (await after()).shards, history);
    expect({ now, missing }).toEqual({ now: 300, missing: [2] });
    expect(new Set(series)).toEqual(new Set([null, 400]));
    expect(series.at(-1)).toBeNull();
  });

  test('shows when a process only hangs, which gets one question at a time', async () => {
    await after();
    machines.process(3, 0).behaviour = 'frozen';
    machines.questions = 0;
    expect(await verdict(4)).toBe(
      'attention: Machine 3 (10.0.0.3:7379) is unreachable for shard 0',
    );
    expect(machines.questions).toBe(4 * 11 + 1);
  });

  test('shows when a member answers the page, but not its leader', async () => {
    machines.process(1, 0).failed = [3];
    machines.process(3, 0).group = { leaderId: null };
    expect((await after()).shards[0]).toMatchObject({
      condition: 'led',
      processes: [{ role: 'leader' }, { contact: 'answers' }, { contact: 'cutOff' }],
    });
  });

  test('does not leave two leaders', async () => {
    change(ofShard(0, [2, 3]), { group: { term: 2, leaderId: 2 } });
    const roles = (await after()).shards[0]?.processes.map(({ role }) => role);
    expect(roles).toEqual(['voter', 'leader', 'voter']);
  });
});

test('a shard is hot after lasting load, not after one busy second', async () => {
  await after(5);
  machines.process(1, 2).load = 2_000;
  expect(await verdict()).toMatch(/^healthy/);
  expect(await verdict(2)).toMatch(/^attention: Shard 2 runs \d+ commands per second, far more/);
});

test('a new machine appears once it has been asked', async () => {
  await after();
  machines.add(4);
  expect(shardsVerdictOf(watch.update(seen)).title).toMatch('on 3 machines are healthy');
  expect(await verdict()).toMatch('on 4 machines are healthy');
});

test('a rebalance shows what is planned, and each step of a move', async () => {
  machines.add(4);
  const moves = async () =>
    (await after()).moves.map(({ shard, from, to, stage }) => `${shard} ${from}>${to} ${stage}`);
  const later = ['1 2>4 planned', '2 3>4 planned'];
  expect(await moves()).toEqual(['0 1>4 planned', ...later]);
  expect(await verdict()).toMatch(/^healthy/);

  const voters = [member(1), member(2), member(3)];
  machines.publish(0, { members: [...voters, member(1004, false, 'up')] });
  expect(await moves()).toEqual(['0 1>4 copying', ...later]);
  expect(await verdict()).toBe('changing: Shard 0 is moving from machine 1 to machine 4');
  machines.publish(0, { members: [...voters, member(1004, false)] });
  expect(await moves()).toEqual(['0 1>4 copied', ...later]);
  machines.publish(0, { leader: 2, members: [member(1, false), ...voters.slice(1), member(1004)] });
  expect(await moves()).toEqual(['0 1>null finishing', ...later]);
});

test('events name their shard and machines, and a page gets each once', async () => {
  const fields = { leader: '2003', term: 4 };
  const event = { atMs: machines.nowMs, name: 'leader_changed' };
  machines.process(2, 3).events.push({ ...event, node: 1002, fields });
  expect((await after()).events).toEqual([
    { ...event, shard: 3, node: 2, fields: { leader: 3, term: 4 } },
  ]);
  expect((await after()).events).toEqual([]);
});

describe('a change of the number of shards', () => {
  const resharding = {
    phase: 'moving',
    from: 4,
    to: 3,
    slotsMoved: 1,
    slotsLeft: 9,
    waiting: null,
  } as const;
  const owns = (count: number, ...slots: SlotRange[]) => ({
    ownership: { epoch: 1, slots, frozen: [], count, pinned: [] },
  });

  test('is named, and needs attention only while it waits', async () => {
    machines.publish(0, { resharding });
    expect(await verdict()).toBe('changing: The cluster is changing from 4 to 3 shards');
    machines.publish(0, { resharding: { ...resharding, waiting: 'shard 1 has no room' } });
    expect(await verdict()).toBe(
      'attention: Resharding from 4 to 3 shards is waiting: shard 1 has no room',
    );
  });

  test('leaves shards with several ranges or none, whose loads are not compared', async () => {
    machines.publish(0, owns(4, { first: 0, last: 4095 }, { first: 12_288, last: 16_383 }));
    machines.publish(3, owns(4));
    change(ofShard(0), { load: 1_000 });
    const update = await after(6);
    expect(update.shards.map(slotsNamed)).toEqual([
      '8,192 slots in 2 ranges',
      'slots 4096–8191',
      'slots 8192–12287',
      'no slots',
    ]);
    expect(shardsVerdictOf(update)).toMatchObject({
      level: 'healthy',
      detail: expect.stringContaining('unequal'),
    });
  });

  test('needs no leader in a shard that is not in use', async () => {
    machines.publish(0, { ...owns(3, { first: 0, last: 4095 }), resharding });
    change(ofShard(3), { group: { leaderId: null } });
    expect(await verdict()).toMatch(/^changing/);
  });
});

test('a process beyond the shards is missed only on a machine that runs it', async () => {
  machines.restart(2, 5);
  expect(await verdict()).toBe('healthy: All 4 shards on 3 machines are healthy');
  expect((await after()).spares).toMatchObject([
    { index: 4, processes: [{ machine: 2, role: 'forwarder' }] },
  ]);
  machines.process(2, 4).behaviour = 'dead';
  expect(await verdict()).toBe('attention: Machine 2 (10.0.0.2:7379) is unreachable for shard 4');
});

test('a node that still runs without shards is not unreachable', async () => {
  machines = new MadeUpMachines(1);
  watch = new ShardsWatch(machines, new Reports(machines, () => machines.nowMs));
  machines.restart(3, 0);
  machines.process(3, 0).behaviour = 'dead';
  expect(await verdict()).toBe('changing: Machine 3 still runs without shards');
  machines.process(1, 0).failed = [3];
  expect(await verdict()).toBe('attention: Machine 3 (10.0.0.3:7379) is unreachable');
});
