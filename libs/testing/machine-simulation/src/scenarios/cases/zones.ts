import assert from 'node:assert/strict';
import { keySlot } from '@kiwi/keyspace';
import { allShards, machineOf, nextHandOver, slotsOf, votersOf } from '@kiwi/sharding';
import { replyOf } from '../../clients/call.ts';
import { SimulatedClient } from '../../clients/simulated-client.ts';
import { partition } from '../../faults/network/link-faults.ts';
import { kill } from '../../faults/processes/crashes-and-pauses.ts';
import { Operator } from '../../operator/operator.ts';
import { checkMembersAgree } from '../../run/members-agree.ts';
import { runNemesis } from '../../run/nemesis.ts';
import type { Stage } from '../../stage/stage.ts';
import { eventually } from '../../stage/waiting.ts';
import type { Scenario } from '../run-scenario.ts';

const shards = 4;
const ids = [1, 2, 3, 4, 5, 6];
/** A rebalance that went by the order of the ids would mix these up. */
const zoneOf = (id: number) => 'abccab'[id - 1];

const mapsOf = ({ cluster }: Stage) =>
  cluster.processes.flatMap(({ server }) => server?.components.shard?.map ?? []);

/** In every map, a shard has one voter in each zone, and at most one member on a machine. */
function checkPlacement(stage: Stage): void {
  for (const record of mapsOf(stage).flatMap((map) => map.shards)) {
    const machines = new Set(record.members.map(({ id }) => machineOf(id)));
    const isSpread = votersOf(record).map(zoneOf).sort().join() === 'a,b,c';
    if (isSpread && machines.size === record.members.length) continue;
    // A new machine has not heard of the shard yet.
    if (machines.size > 0) assert.fail(`a shard is misplaced: ${JSON.stringify(record.members)}`);
  }
  stage.scheduler.after(100, () => checkPlacement(stage));
}

/** Appends to a list in this slot while the work goes on. The list must have one history. */
async function checkHistory(stage: Stage, shard: number, slot: number, work: Promise<void>) {
  let key = 0;
  let isOver = false;
  while (keySlot(String(key)) !== slot) key++;
  void work.then(() => (isOver = true));
  const client = new SimulatedClient(stage, `writer of slot ${slot}`, { patienceMs: 2_000 });
  const lengths: unknown[] = [];
  for (; !isOver; await stage.scheduler.sleep(300))
    lengths.push(replyOf(await client.send(['RPUSH', `${key}`, `${lengths.length}`])));
  const list = replyOf(await client.insist(['LRANGE', `${key}`, '0', '-1'])) as string[];
  assert.equal(new Set(list).size, list.length, `slot ${slot} has a write twice`);
  assert.ok(list.length > 40, `slot ${slot} has taken only ${list.length} writes`);
  for (const [write, length] of lengths.entries()) {
    if (typeof length === 'number') assert.equal(list[length - 1], `${write}`, 'a write is lost');
  }
  for (const process of stage.cluster.processes.filter((one) => one.shard !== shard))
    assert.ok(!process.server?.components.keyspace.databases[0]?.has(`${key}`), 'a key strays');
}

/** Rebalances under faults, until each machine has this many voters and the leaders are spread. */
async function underFaults(stage: Stage, rebalance: Promise<unknown>, loads: readonly number[]) {
  const plan = { ...stage.plan, troubleMs: 10_000 };
  await Promise.all([runNemesis({ ...stage, plan }, [kill, partition]), rebalance]);
  await eventually(stage, () =>
    mapsOf(stage).some((map) => nextHandOver(map)) ? 'leaders move' : null,
  );
  const voters = mapsOf(stage)[0]?.shards.flatMap(votersOf) ?? [];
  const found = ids.map((id) => voters.filter((one) => one === id).length);
  assert.deepEqual(found, loads, 'the loads are uneven');
}

async function growAndShrink(stage: Stage): Promise<void> {
  let deletions = 0;
  stage.cluster.onLog(({ event }) => (deletions += Number(event === 'shard_data_deleted')));
  const operator = new Operator(stage);
  const added = [await operator.add(), await operator.add(), await operator.add()];
  await underFaults(stage, Promise.all(added.map(() => operator.settle())), [2, 2, 2, 2, 2, 2]);
  await underFaults(stage, operator.remove(...added), [4, 4, 4, 0, 0, 0]);
  await eventually(stage, () => (deletions < 12 ? `only ${deletions} members are deleted` : null));
}

/** Three machines grow to six and shrink back under faults. Any of them rebalances by its map. */
export const growthInZones: Scenario = {
  shards,
  settings: { 'cluster-zones': ids.map((id) => `${id}:${zoneOf(id)}`).join() },
  async play(stage) {
    checkPlacement(stage);
    const work = growAndShrink(stage);
    // The slots at the borders between shards are the ones that could end up in two of them.
    const histories = allShards(shards).flatMap((index) => {
      const { first, last } = slotsOf({ index, count: shards });
      return [first, last].map((slot) => checkHistory(stage, index, slot, work));
    });
    await Promise.all([work, ...histories]);
    await checkMembersAgree(stage);
  },
};
