// Machines, maps and files that have not kept up with the groups of their cluster.
import assert from 'node:assert/strict';
import type { SimulatedProcess } from '../../machines/simulated-process.ts';
import { Resharder } from '../../operator/resharding.ts';
import { within } from '../../stage/waiting.ts';
import { castOf, clientAt, expectReply, restartFromCheckpoint, withForwarder } from '../cast.ts';
import { endMoves, growing, interceptCalls, movingCastOf, shrinking } from '../moving-cast.ts';
import { beginResharding, reshard, setProcesses } from '../resharding-cast.ts';
import {
  append,
  before,
  completeBackup,
  expectRestore,
  otherList,
  push,
  settings,
} from '../restoring.ts';
import type { Scenario } from '../run-scenario.ts';

/** A machine without a member of shard 0 learns of a group that was founded while it was down. */
export const machineMissesFounding: Scenario = {
  ...withForwarder,
  async play(stage) {
    await setProcesses(stage, 3);
    const { leader, forwarder } = await castOf(stage);
    const { machine } = forwarder;
    await expectReply(await clientAt(stage, leader), 'SET a 1', 'OK');
    stage.cluster.onLog(({ event }) => {
      if (event === 'resharding_started') stage.scheduler.after(0, () => machine.kill());
    });
    await beginResharding(stage, 3);
    await stage.scheduler.sleep(1_000);
    machine.start();
    await within(stage, 10_000, 'the change', endMoves(stage));
    await expectReply(await clientAt(stage, forwarder), 'GET a', '1');
  },
};

/** A change goes on although the second of two new shards is ready before the first. */
export const laterShardIsReadyFirst: Scenario = {
  ...growing,
  async play(stage) {
    const { source, target } = await movingCastOf(stage);
    let calls = 0;
    interceptCalls(source, 'countShards', async (send, { host, port }) => {
      if (`${host}:${port}` !== target.address || ++calls > 1) return send();
      throw new Error('the connection was lost');
    });
    await within(stage, 5_000, 'the change', reshard(stage, 3));
  },
};

/** Late gossip about a retired group does not replace the later group with its index. */
export const gossipOfRetiredGroup: Scenario = {
  ...shrinking,
  async play(stage) {
    const { source } = await movingCastOf(stage);
    const shardOf = ({ server }: SimulatedProcess) => server?.components.shard;
    const former = shardOf(source)?.map;
    assert.ok(former !== undefined);
    await reshard(stage, 1);
    await new Resharder(stage).untilOver();
    await reshard(stage, 2);
    const successor = stage.cluster.leaderOf(1) as SimulatedProcess;
    const merged = shardOf(successor)?.peers.merge(former);
    assert.ok(merged?.shards[1]?.generation !== undefined, 'the map has the retired group again');
  },
};

/** The files of the machine and of its backup are still good after the cluster has grown. */
export const filesOfGrownCluster: Scenario = {
  ...growing,
  settings,
  async play(stage) {
    const { source } = await movingCastOf(stage);
    await reshard(stage, 2);
    await endMoves(stage);
    await restartFromCheckpoint(stage, source);
    const client = await clientAt(stage, source);
    for (const element of ['e1', 'e2']) await append(stage, client, element, otherList);
    await expectRestore(stage, await completeBackup(stage), before(push('e2', otherList)), 'e1');
  },
};
