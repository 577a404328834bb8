// What a removed machine leaves behind in the replicated state.
import { Operator } from '../../operator/operator.ts';
import { eventually, untilServing } from '../../stage/waiting.ts';
import { clientAt, expectReply, keyOf, withForwarder } from '../cast.ts';
import type { Scenario } from '../run-scenario.ts';

/** The clients of a machine watch and wait in both shards. The machine dies, and is removed. */
export const removedWatchers: Scenario = {
  ...withForwarder,
  async play(stage, { leader, follower }) {
    const { cluster, scheduler } = stage;
    const survivor = await clientAt(stage, leader);
    for (const process of follower.machine.processes) {
      for (const key of [keyOf(0), keyOf(1)]) {
        await expectReply(await clientAt(stage, process), `WATCH ${key}`, 'OK');
        void (await clientAt(stage, process)).send(['BLPOP', `{${key}}jobs`, '0']);
      }
    }
    await scheduler.sleep(200);
    follower.machine.kill();
    await new Operator(stage).remove(follower.machine);
    cluster.retire(follower.machine);
    await untilServing(stage);
    await eventually(stage, () => {
      for (const { name, server } of cluster.processes) {
        if (server === null || !server.components.redis.context.shards?.isServing) continue;
        const { coordinator, raft } = server.components;
        const { origins, watches, waiters } = coordinator.stateMachine.save();
        const members = raft.membership.members.map(({ id }) => Number(id));
        const left = [...watches, ...waiters, ...origins.filter((o) => !members.includes(o.node))];
        if (left.length > 0) return `${name} still has ${JSON.stringify(left)}`;
      }
      return null;
    });
    await expectReply(survivor, `RPUSH {${keyOf(0)}}jobs job`, 1);
    await expectReply(survivor, `LPOP {${keyOf(0)}}jobs`, 'job');
  },
};
