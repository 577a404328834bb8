// What the scenarios about backups share.
import assert from 'node:assert/strict';
import type { SimulatedBackupStore } from '../backup/simulated-backup-store.ts';
import type { Command } from '../clients/call.ts';
import type { SimulatedClient } from '../clients/simulated-client.ts';
import { shardOfKey } from '../machines/cluster.ts';
import type { Stage } from '../stage/stage.ts';
import { defaultStartOfRun } from '../time/scheduler.ts';
import { untilBackupCatchesUp } from '../workloads/restore/caught-up.ts';
import { journalKeys } from '../workloads/restore/journal.ts';
import { restoreAndRead } from '../workloads/restore/restored-node.ts';
import type { Wish } from '../workloads/restore/restored-node.ts';

export const settings = { 'backup-target': '/backup', 'backup-interval-ms': '1s' };
const listOf = (shard: number) => journalKeys.find((key) => shardOfKey(key, 2) === shard) as string;
const list = listOf(0);
export const otherList = listOf(1);

export const push = (element: string, key = list): Command => ['RPUSH', key, element];
export const before = (command: Command): Wish => ({ point: { type: 'command', words: command } });
export const at = (ms: number): Wish => ({
  point: { type: 'time', timeMs: Math.floor(defaultStartOfRun + ms) },
});

/** Pushes an element, and returns a time at which it is the last one. */
export async function append(
  { scheduler }: Stage,
  client: SimulatedClient,
  element: string,
  key = list,
) {
  await client.demand(push(element, key));
  await scheduler.sleep(200);
  return scheduler.now - 100;
}

export async function completeBackup(stage: Stage): Promise<SimulatedBackupStore> {
  return (await untilBackupCatchesUp(stage)).store;
}

/** Restores into one shard, and checks the elements of both lists. */
export async function expectRestore(
  stage: Stage,
  store: SimulatedBackupStore,
  wish: Wish,
  expected: string,
) {
  const { lists } = await restoreAndRead(stage, store, wish, 1);
  const found = [list, otherList].flatMap((key) => lists.get(key) ?? []).join();
  assert.equal(found, expected, `${JSON.stringify(wish)} restores [${found}], not [${expected}]`);
}

export async function expectRefusal(
  stage: Stage,
  store: SimulatedBackupStore,
  wish: Wish,
  reason: RegExp,
) {
  await assert.rejects(restoreAndRead(stage, store, wish, 1), reason, `no refusal like ${reason}`);
}

/** The store refuses everything while the action runs. With `shortLog`, that can leave a gap. */
export async function duringOutage<T>(stage: Stage, action: () => Promise<T>): Promise<T> {
  await completeBackup(stage);
  const mend = stage.backupStore.disturb({ refusals: 1 });
  await stage.scheduler.sleep(3_000);
  const result = await action();
  await stage.scheduler.sleep(3_000);
  mend();
  await completeBackup(stage);
  return result;
}
