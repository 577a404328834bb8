// Moves between shards whose data are on disk.
import assert from 'node:assert/strict';
import type { SimulatedProcess } from '../../machines/simulated-process.ts';
import { clientAt, expectReply, moveToDisk, noMemory } from '../cast.ts';
import { endMoves, moveUntil, movingCastOf, shrinking } from '../moving-cast.ts';
import { beginResharding, untilStep } from '../resharding-cast.ts';
import type { Scenario } from '../run-scenario.ts';

function diskOf({ server }: SimulatedProcess) {
  const disk = server?.components.keyspace.disk;
  assert.ok(disk != null, 'the data are in memory');
  return disk;
}

/** The source does not block on its disk, neither to measure a move nor to copy it. */
export const coldKeysMove: Scenario = {
  ...shrinking,
  settings: noMemory,
  async play(stage) {
    const { source } = await movingCastOf(stage);
    const pairs = Array.from({ length: 500 }, (_, i) => [`{a}${i}`, 'v'.repeat(200)]);
    await (await clientAt(stage, source)).demand(['MSET', ...pairs.flat()]);
    await moveToDisk(stage, source);
    // The survey before the change has filled the caches, and a restart empties them.
    await moveUntil(stage, 'FREEZE');
    source.loop.end();
    await untilStep(stage, 'PIECE', 'a');
    const restarted = stage.cluster.leaderOf(1) as SimulatedProcess;
    const { blockingReads } = diskOf(restarted).records.statistics;
    assert.ok(blockingReads < 3, `the source blocks for ${blockingReads} reads`);
  },
};

/** The pieces wait for a slow checkpoint, so the target stays within its budget. */
export const targetWithSlowCheckpoint: Scenario = {
  ...shrinking,
  settings: noMemory,
  async play(stage) {
    const { source, target } = await movingCastOf(stage);
    const client = await clientAt(stage, source);
    const keys = Array.from({ length: 400 }, (_, i) => `key${i}`);
    for (const key of keys) await client.demand(['SET', key, 'v'.repeat(10_000)]);
    for (const process of [source, target]) await moveToDisk(stage, process);
    target.machine.disk.stallWrites('checkpoint-segment', 3_000);
    await beginResharding(stage, 1);
    await stage.scheduler.sleep(2_500);
    const { backlog } = diskOf(target);
    assert.ok(backlog < 6.5, `it holds the changes of ${backlog} checkpoints in memory`);
    await endMoves(stage);
    await expectReply(client, 'DBSIZE', keys.length);
  },
};

/** The deletions wait for a slow checkpoint, so the source stays within its budget too. */
export const sourceWithSlowCheckpoint: Scenario = {
  ...shrinking,
  settings: noMemory,
  async play(stage) {
    const { source, target } = await movingCastOf(stage);
    const client = await clientAt(stage, source);
    const keys = Array.from({ length: 8_000 }, (_, i) => `{a}${i}`.padEnd(200, '.'));
    for (let i = 0; i < keys.length; i += 500) {
      await client.demand(['MSET', ...keys.slice(i, i + 500).flatMap((key) => [key, 'v'])]);
    }
    for (const process of [source, target]) await moveToDisk(stage, process);
    await moveUntil(stage, 'RELEASE');
    source.machine.disk.stallWrites('checkpoint-segment', 3_000);
    await stage.scheduler.sleep(2_500);
    const { backlog } = diskOf(source);
    assert.ok(backlog < 6.5, `it holds the changes of ${backlog} checkpoints in memory`);
    await endMoves(stage);
    await expectReply(client, 'DBSIZE', keys.length);
  },
};
