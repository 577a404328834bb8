import { replyOf } from '../../clients/call.ts';
import { checkTimeAdvances, timedCall } from '../../workloads/deadlines/script-time.ts';
import { castOf, clientAt, expectReply, restartFromCheckpoint } from '../cast.ts';
import type { Scenario } from '../run-scenario.ts';

/** A key expires although nobody writes. */
export const idleExpiry: Scenario = {
  machines: 1,
  async play(stage, { leader }) {
    const client = await clientAt(stage, leader);
    await expectReply(client, 'SET key value PX 100', 'OK');
    await stage.scheduler.sleep(200);
    await expectReply(client, 'GET key', null);
  },
};

/** A key that was seen as expired does not return with a clock that is behind. */
export const expiryBeforePowerLoss: Scenario = {
  machines: 1,
  async play(stage, { leader }) {
    const { machine } = leader;
    const client = await clientAt(stage, leader);
    await expectReply(client, 'SET key value PX 5000', 'OK');
    await stage.scheduler.sleep(100);
    // No entry with a later time reaches the disk.
    const mend = machine.disk.intercept(({ kind }) => kind === 'write');
    machine.clock.stepMs = 5_000;
    const seen = replyOf(await client.send(['GET', 'key'], { patienceMs: 200 }));
    machine.losePower();
    mend();
    machine.clock.correct();
    machine.start();
    await castOf(stage);
    client.close();
    await expectReply(client, 'GET key', seen === null ? null : 'value');
  },
};

/** Keys expire on time again after a clock that was far ahead has been corrected. */
export const clockWasAhead: Scenario = {
  machines: 1,
  async play(stage, { leader }) {
    const client = await clientAt(stage, leader);
    leader.machine.clock.stepMs = 3_600_000;
    await expectReply(client, 'SET other value', 'OK');
    leader.machine.clock.correct();
    await stage.scheduler.sleep(1_000);
    await expectReply(client, 'SET key value PX 500', 'OK');
    await stage.scheduler.sleep(1_000);
    await expectReply(client, 'GET key', null);
  },
};

/** The scripts of one batch see different times. */
export const scriptsOfOneBatch: Scenario = {
  async play(stage, { follower }) {
    const client = await clientAt(stage, follower);
    checkTimeAdvances(await client.pipeline(Array.from({ length: 20 }, () => timedCall('key'))));
  },
};

/** TIME still advances after a restart with a clock that is slightly behind. */
export const timeAfterRestart: Scenario = {
  machines: 1,
  async play(stage, { leader }) {
    const client = await clientAt(stage, leader);
    const before = await client.pipeline([timedCall('key'), timedCall('key')]);
    const startMs = stage.scheduler.now;
    await restartFromCheckpoint(stage, leader);
    leader.machine.clock.stepMs = startMs - stage.scheduler.now - 500;
    client.close();
    checkTimeAdvances([...before, await client.send(timedCall('key'))]);
  },
};
