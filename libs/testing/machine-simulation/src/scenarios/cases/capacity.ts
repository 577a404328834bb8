import assert from 'node:assert/strict';
import { untilServing } from '../../stage/waiting.ts';
import { clientAt, expectReply, restartFromCheckpoint } from '../cast.ts';
import type { Scenario } from '../run-scenario.ts';

const mebibyte = 1024 * 1024;

/** The results of one script stay within the heap of the smallest member. */
export const copiesForSmallMember: Scenario = {
  async play(stage, { leader, follower }) {
    follower.machine.heapLimitBytes = 64 * mebibyte;
    await restartFromCheckpoint(stage, follower);
    const client = await clientAt(stage, leader);
    await client.demand(['SET', 'source', 'x'.repeat(mebibyte)]);
    const script = `
      for i = 1, 80 do redis.pcall('COPY', 'source', i) end
      local copies = 0
      for i = 1, 80 do copies = copies + redis.call('DEL', i) end
      return copies`;
    // In a transaction, the leader cannot stop the script.
    await client.demand(['MULTI']);
    await client.demand(['EVAL', script, '0']);
    const [copies] = (await client.demand(['EXEC'])) as [number];
    assert.ok(copies > 0 && copies < 64, `${copies} MiB were copied into a heap of 64 MiB`);
  },
};

/** A node starts and serves although another program has taken the last byte of its disk. */
export const startOnFullDisk: Scenario = {
  machines: 1,
  beforeStart({ cluster }) {
    for (const { disk } of cluster.machines) disk.shrinkTo(64 * mebibyte);
  },
  async play(stage, { leader }) {
    const { machine } = leader;
    await expectReply(await clientAt(stage, leader), 'SET key value', 'OK');
    await stage.scheduler.sleep(3_000);
    machine.kill();
    machine.disk.fill(0);
    machine.start();
    await untilServing(stage);
    const client = await clientAt(stage, leader);
    await expectReply(client, 'GET key', 'value');
    await expectReply(client, 'DEL key', 1);
  },
};
