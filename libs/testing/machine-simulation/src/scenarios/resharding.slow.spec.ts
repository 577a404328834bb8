import { expect, it } from '@jest/globals';
import { withClient } from '../clients/simulated-client.ts';
import { AdminClient } from '../operator/admin-client.ts';
import { phaseOf } from '../operator/resharding.ts';
import type { Stage } from '../stage/stage.ts';
import { eventually } from '../stage/waiting.ts';
import { interceptCalls } from './moving-cast.ts';
import { beginResharding, reshard, setProcesses } from './resharding-cast.ts';
import { runScenario } from './run-scenario.ts';

/** Returns the reply to the last command. */
function run(stage: Stage, ...lines: string[]): Promise<unknown> {
  const address = stage.cluster.addresses[1] as string;
  return withClient(stage, 'client', { address, patienceMs: 20_000 }, async (client) => {
    const last = (await client.pipeline(lines.map((line) => line.split(' ')))).at(-1)?.outcome;
    return last?.kind === 'reply' ? last.value : last;
  });
}

async function post(stage: Stage, route: string, body: object): Promise<string> {
  const address = stage.cluster.addresses[0] as string;
  return (await new AdminClient(stage).request(address, 'POST', `/cluster/${route}`, body)).text;
}

const serversOf = ({ cluster }: Stage) => cluster.processes.filter(({ server }) => server !== null);

/** The keys `a` and `d` begin in shard 1, and `b` in shard 0. */
function withTwoShards(name: string, play: (stage: Stage) => Promise<void>): void {
  const settled = async (stage: Stage) => {
    await stage.scheduler.sleep(2_000);
    await play(stage);
  };
  it(name, () => runScenario({ machines: 1, shards: 2 }, settled));
}

withTwoShards('a script that needs two slots in one shard prevents a change', async (stage) => {
  await run(stage, "EVAL redis.call('decr',KEYS[1]);redis.call('incr',ARGV[1]) 1 d a");
  await setProcesses(stage, 3);
  expect(await post(stage, 'reshard', { shards: 3, allow_divided: true })).toContain('half-way');
  expect(await post(stage, 'reshard', { shards: 3, force: true })).toContain('"started"');
});

withTwoShards('keys work together as soon as shard 0 has all of them', async (stage) => {
  await run(stage, 'SET a 1', 'SELECT 1', 'FEED CREATE f', 'SET a 1');
  expect(await post(stage, 'pin', { database: 0 })).toContain('kiwi reshard 1');
  const records = await run(stage, 'SELECT 1', 'XRANGE __feed__:f - +');
  expect(records).toHaveLength(1);
  await reshard(stage, 1);
  await eventually(stage, () => {
    const tables = serversOf(stage).map(({ server }) => server?.components.shard?.table);
    return tables.every((table) => table?.hasOneOwner) ? null : 'a process divides calls';
  });
  expect(await run(stage, 'MULTI', 'RENAME a b', 'KEYS *', 'EXEC')).toEqual(['OK', ['b']]);
  expect(await run(stage, "EVAL return(redis.call('dbsize')) 2 a b")).toBe(1);
  expect(await run(stage, 'SELECT 1', 'XRANGE __feed__:f - +')).toEqual(records);
  expect(await post(stage, 'pin', { database: 0 })).toBe('{"pinned_databases":[0]}');
  expect(phaseOf(stage)).toBe('retiring');
  await reshard(stage, 2);
  expect(await run(stage, 'RENAME b a', 'GET a')).toBe('1');
  expect(await run(stage, 'SELECT 1', 'GET a')).toBe('1');
});

withTwoShards('frequent flushes do not stop a change', async (stage) => {
  await reshard(stage, 1);
  await reshard(stage, 2);
  await run(stage, 'SELECT 5', 'FLUSHDB');
  await beginResharding(stage, 1);
  for (let flushes = 0; flushes < 10 && phaseOf(stage) !== 'retiring'; flushes++) {
    expect(await run(stage, 'SELECT 5', 'FLUSHDB')).toBe('OK');
    await stage.scheduler.sleep(700);
  }
  expect(phaseOf(stage)).toBe('retiring');
});

withTwoShards('a change names the command that interrupts all its moves', async (stage) => {
  for (const process of serversOf(stage)) {
    interceptCalls(process, 'stagePieces', async (send) => {
      void run(stage, 'SWAPDB 5 6');
      await stage.scheduler.sleep(100);
      return send();
    });
  }
  await beginResharding(stage, 1);
  await eventually(stage, () => {
    const summary = stage.cluster.leaderOf(0)?.server?.components.shard?.map.shards[0]?.resharding;
    return summary?.waiting?.includes("a client's SWAPDB") ? null : `it says ${summary?.waiting}`;
  });
});
