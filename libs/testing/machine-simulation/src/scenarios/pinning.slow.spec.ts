import { describe, expect, it } from '@jest/globals';
import { withClient } from '../clients/simulated-client.ts';
import type { Machine } from '../machines/machine.ts';
import { AdminClient } from '../operator/admin-client.ts';
import type { Stage } from '../stage/stage.ts';
import { eventually, untilServing } from '../stage/waiting.ts';
import { reshard, setProcesses } from './resharding-cast.ts';
import { runScenario } from './run-scenario.ts';

const setting = 'cluster-pinned-databases';

/** With two shards, `a` is in shard 1 and `b` in shard 0. */
const setBoth = ['SET a 1', 'SET b 2'];
const machinesOf = ({ cluster }: Stage) => cluster.machines as [Machine, Machine, Machine];

/** Returns the reply to the last command. */
function run(stage: Stage, address: string, db: number, ...lines: string[]): Promise<unknown> {
  return withClient(stage, 'client', { address, patienceMs: 20_000 }, async (client) => {
    const commands = [`SELECT ${db}`, ...lines].map((line) => line.split(' '));
    const last = (await client.pipeline(commands, { expected: /^CROSSSLOT/ })).at(-1)?.outcome;
    return last?.kind === 'reply' ? last.value : last;
  });
}

async function ask(stage: Stage, change: 'pin' | 'unpin', database: number): Promise<string> {
  const address = stage.cluster.addresses.at(-1) as string;
  const path = `/cluster/${change}`;
  return (await new AdminClient(stage).request(address, 'POST', path, { database })).text;
}

function statesOf({ cluster }: Stage) {
  return [0, 1].flatMap((shard) => cluster.leaderOf(shard)?.server?.components ?? []);
}

async function sizesOf(stage: Stage, db: number): Promise<(number | undefined)[]> {
  // A follower may acknowledge a write before the leader applies it. A read waits for that.
  for (const shard of [0, 1])
    await run(stage, stage.cluster.leaderOf(shard)?.address ?? '', db, 'DBSIZE');
  return statesOf(stage).map(({ keyspace }) => keyspace.databases[db]?.size);
}

function untilAllPin(stage: Stage, list: string): Promise<void> {
  return eventually(stage, () => {
    const all = statesOf(stage).map(({ coordinator }) => coordinator.stateMachine.pinned);
    const isDone = all.every((pinned) => pinned.list.join() === list && !pinned.isChanging);
    return isDone && all.length === stage.cluster.groups ? null : `not all shards pin [${list}]`;
  });
}

async function restart(stage: Stage, machine: Machine, list: string): Promise<void> {
  await machine.stop();
  machine.settings[setting] = list;
  machine.start();
  await untilServing(stage);
  await stage.scheduler.sleep(1_000);
}

const withShards = (play: (stage: Stage) => Promise<void>) => () =>
  runScenario({ shards: 2 }, async (stage) => {
    await stage.scheduler.sleep(2_000);
    await play(stage);
  });

describe('a cluster with two shards', () => {
  it(
    'pins and unpins an empty database, and refuses one with keys',
    withShards(async (stage) => {
      const [first, , , fourth] = stage.cluster.addresses as [string, string, string, string];
      await run(stage, first, 1, 'SET a 1');
      expect(await ask(stage, 'pin', 1)).toContain('The database has keys');
      expect(await run(stage, first, 1, 'GETDEL a')).toBe('1');
      const waiting = run(stage, fourth, 1, 'BLPOP a 0');
      await stage.scheduler.sleep(500);
      expect(await ask(stage, 'pin', 1)).toBe('{"pinned_databases":[1]}');
      expect(await run(stage, fourth, 1, 'RPUSH b x', 'LMOVE b a LEFT LEFT')).toBe('x');
      expect(await waiting).toEqual(['a', 'x']);
      await run(stage, fourth, 1, ...setBoth);
      expect(await run(stage, first, 1, 'DBSIZE')).toBe(2);
      expect(await sizesOf(stage, 1)).toEqual([2, 0]);
      expect(await ask(stage, 'unpin', 1)).toContain('The database has keys');
      await run(stage, fourth, 1, 'FLUSHDB');
      expect(await ask(stage, 'unpin', 1)).toBe('{"pinned_databases":[]}');
      await run(stage, first, 1, ...setBoth);
      expect(await sizesOf(stage, 1)).toEqual([1, 1]);
    }),
  );

  it(
    'loses no write that races with the pinning',
    withShards(async (stage) => {
      const { cluster, scheduler } = stage;
      const outcomes = new Set<boolean>();
      for (let db = 1; db < 16; db++) {
        const pinning = ask(stage, 'pin', db);
        await scheduler.sleep(3 * db);
        await Promise.all(cluster.addresses.map((address) => run(stage, address, db, 'INCR a')));
        const isPinned = (await pinning).includes('pinned_databases');
        outcomes.add(isPinned);
        expect(await run(stage, cluster.addresses[0] as string, db, 'GET a')).toBe('6');
        expect(await sizesOf(stage, db)).toEqual(isPinned ? [1, 0] : [0, 1]);
      }
      expect(outcomes.size).toBe(2);
    }),
  );

  it(
    'ends a change whose leader has died, and starts with any setting afterwards',
    withShards(async (stage) => {
      const { machine } = stage.cluster.leaderOf(0) ?? {};
      const { pinned } = statesOf(stage)[0]?.coordinator.stateMachine ?? {};
      const asked = ask(stage, 'pin', 1);
      while (pinned?.isChanging !== true) await stage.scheduler.sleep(0.2);
      machine?.kill();
      await asked;
      await untilAllPin(stage, '1');
      machine?.start();
      await stage.scheduler.sleep(3_000);
      const warnings: unknown[] = [];
      stage.cluster.onLog(({ event, fields }) => {
        if (event === 'pinned_setting_differs') warnings.push(fields['setting']);
      });
      const [first, second] = machinesOf(stage);
      await restart(stage, first, '1');
      await restart(stage, second, '2');
      await stage.scheduler.sleep(6_000);
      expect(warnings).toEqual([[2]]);
      for (const db of [1, 2]) await run(stage, second.address, db, ...setBoth);
      expect(await sizesOf(stage, 1)).toEqual([2, 0]);
      expect(await sizesOf(stage, 2)).toEqual([1, 1]);
    }),
  );
});

it('a cluster without shards counts what mixes slots, and keeps what it has pinned when it grows', () =>
  runScenario({ settings: { [setting]: '1' } }, async (stage) => {
    const [first, second, third] = machinesOf(stage);
    const report = () =>
      first.processes.find(({ shard }) => shard === 0)?.server?.components.pinning.mixedCalls();
    await stage.scheduler.sleep(1_000);
    for (const db of [1, 2, 3, 4]) await run(stage, second.address, db, ...setBoth, 'COPY a b');
    await run(stage, third.address, 4, 'COPY a b');
    expect(await ask(stage, 'pin', 2)).toBe('{"pinned_databases":[1,2]}');
    expect(await ask(stage, 'unpin', 1)).toContain('would pin database 1 again');
    const calls = [4, 3].map((database) => ({
      database,
      command: 'copy',
      refused: database - 2,
    }));
    expect(await report()).toMatchObject({ calls, unanswered: [], obstacles: [] });
    await third.stop();
    await stage.scheduler.sleep(3_000);
    expect(await report()).toMatchObject({ unanswered: ['node 3'] });
    third.start();
    await untilServing(stage);
    for (const machine of stage.cluster.machines) machine.settings[setting] = '3';
    await setProcesses(stage, 2);
    await untilAllPin(stage, '1,2,3');
    expect(await report()).toMatchObject({ calls: calls.slice(0, 1), unanswered: [] });
    await run(stage, first.addresses[1] as string, 5, 'MGET a b');
    expect((await report())?.calls[1]).toMatchObject({ database: 5, divided: 1 });
    await reshard(stage, 2);
    await untilAllPin(stage, '1,2,3');
    await stage.scheduler.sleep(1_000);
    const sizes = await Promise.all([1, 2, 3, 4].map((db) => sizesOf(stage, db)));
    expect(sizes.map(([, ofSecondShard]) => ofSecondShard)).toEqual([0, 0, 0, 1]);
    expect(await run(stage, third.addresses[1] as string, 3, 'RENAME a b')).toBe('OK');
  }));
