import assert from 'node:assert/strict';
import type { SimulatedProcess } from '../../machines/simulated-process.ts';
import { Operator } from '../../operator/operator.ts';
import type { Stage } from '../../stage/stage.ts';
import { eventually, untilServing } from '../../stage/waiting.ts';
import {
  all,
  clientAt,
  delay,
  expectReply,
  isolate,
  keyOf,
  restartFromCheckpoint,
} from '../cast.ts';
import type { Scenario } from '../run-scenario.ts';

const events = 'notify-keyspace-events';

async function expectEverywhere(stage: Stage, name: string, value: string): Promise<void> {
  for (const process of stage.cluster.processes) {
    await expectReply(await clientAt(stage, process), `CONFIG GET ${name}`, [name, value]);
  }
}

/** A subscriber at this process hears of a key that expires in each shard. */
async function expectEvents(stage: Stage, process: SimulatedProcess): Promise<void> {
  let heard = 0;
  const subscriber = await clientAt(stage, process, { onPush: () => heard++ });
  await subscriber.demand(['SUBSCRIBE', '__keyevent@0__:expired']);
  const writer = await clientAt(stage, process);
  for (const key of [keyOf(0), keyOf(1)]) await writer.demand(['SET', key, 'v', 'PX', '1']);
  await eventually(stage, () => (heard === 2 ? null : `${heard} of 2 events of expiry`));
  subscriber.close();
}

/** CONFIG SET reaches another node, a restarted one and a new one, and wins over their flags. */
export const sharedParameter: Scenario = {
  settings: { [events]: 'Kg' },
  async play(stage, { follower, third }) {
    const client = await clientAt(stage, follower);
    await expectReply(client, `CONFIG SET ${events} Ex`, 'OK');
    await expectEvents(stage, third);
    let hasWarned = false;
    stage.cluster.onLog(({ event }) => (hasWarned ||= event === 'configured_parameter_overridden'));
    await restartFromCheckpoint(stage, third);
    await expectEvents(stage, third.machine.processes.at(-1) as SimulatedProcess);
    assert.ok(hasWarned, 'the restarted node does not say that its flag has no effect');
    const added = await new Operator(stage).add();
    await untilServing(stage);
    await expectEvents(stage, added.processes.at(-1) as SimulatedProcess);
    await expectEverywhere(stage, events, 'xE');
    await expectReply(client, `CONFIG UNSET ${events}`, 'OK');
    await expectEverywhere(stage, events, 'gK');
  },
};

/** A member that lags shows a confirmed value. One that is cut off changes only its own. */
export const parameterAtLaggingMember: Scenario = {
  settings: { 'server-request-timeout-ms': 2_000 },
  async play(stage, { leader, follower }) {
    const near = await clientAt(stage, leader);
    const far = await clientAt(stage, follower);
    delay(stage, all, follower, 100);
    await expectReply(near, 'CONFIG SET timeout 77 slowlog-max-len 5', 'OK');
    await expectReply(far, 'CONFIG GET timeout', ['timeout', '77']);
    isolate(stage, follower);
    await expectReply(far, 'CONFIG GET timeout', ['timeout', '77']);
    const refused = await far.send('CONFIG SET timeout 88 slowlog-max-len 6'.split(' '));
    assert.notEqual(refused.outcome.kind, 'reply', 'a change without a quorum is confirmed');
    await expectReply(far, 'CONFIG GET slowlog-max-len', ['slowlog-max-len', '128']);
    await expectReply(far, 'CONFIG SET slowlog-max-len 7', 'OK');
  },
};

/** An edited flag beats an older CONFIG SET once, although it equals the default. */
export const editedParameter: Scenario = {
  async play(stage, { leader, follower, third }) {
    const policy = 'maxmemory-policy';
    const set = async (value: string) =>
      expectReply(
        await clientAt(stage, stage.cluster.processes[0] as SimulatedProcess),
        `CONFIG SET ${policy} ${value}`,
        'OK',
      );
    const restart = async ({ machine }: SimulatedProcess, flag: string | null, inForce: string) => {
      await machine.stop();
      if (flag !== null) machine.settings[policy] = flag;
      machine.start();
      await untilServing(stage);
      await stage.scheduler.sleep(2_500);
      await expectEverywhere(stage, policy, inForce);
    };
    await set('allkeys-lru');
    await restart(third, null, 'allkeys-lru');
    await restart(third, 'noeviction', 'noeviction');
    await set('allkeys-lfu');
    await restart(follower, 'noeviction', 'allkeys-lfu');
    await restart(third, null, 'allkeys-lfu');
    await restart(leader, 'volatile-ttl', 'volatile-ttl');
  },
};
