import assert from 'node:assert/strict';
import { replyOf } from '../../clients/call.ts';
import { checkTimeAdvances, timedCall, timedRead } from '../../workloads/deadlines/script-time.ts';
import { Operator } from '../../operator/operator.ts';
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

/** A member is down, and another restarts with a wrong clock and leads. Keys keep their TTL. */
const wrongClockLeads = (stepMs: number): Scenario => ({
  async play(stage, { leader, follower, third }) {
    const { machine } = follower;
    await expectReply(await clientAt(stage, leader), 'SET session x EX 600', 'OK');
    third.machine.kill();
    machine.kill();
    machine.clock.stepMs = stepMs;
    machine.start();
    await castOf(stage);
    await new Operator(stage).transfer(0, machine);
    const client = await clientAt(stage, (await castOf(stage)).leader);
    await expectReply(client, 'SET other x EX 600', 'OK');
    machine.clock.correct();
    await stage.scheduler.sleep(2_000);
    for (const key of ['session', 'other']) {
      const ttl = Number(await client.demand(['TTL', key]));
      assert.ok(ttl > 570 && ttl < 600, `the TTL of ${key} is ${ttl}`);
    }
  },
});
export const clockAheadLeads = wrongClockLeads(3_600_000);
export const clockBehindLeads = wrongClockLeads(-3_600_000);

/** A leader whose clock is ahead has a write before any other member has told it the time. */
export const clocksComeLate: Scenario = {
  async play(stage, { leader, follower, third }) {
    const { machine } = follower;
    await expectReply(await clientAt(stage, leader), 'SET session x EX 600', 'OK');
    third.machine.kill();
    const { members } = leader.server?.components.coordinator.clocks ?? assert.fail();
    const answer = members.questioned.bind(members);
    members.questioned = () => undefined;
    machine.kill();
    machine.clock.stepMs = 3_600_000;
    machine.start();
    await castOf(stage);
    await new Operator(stage).transfer(0, machine);
    const client = await clientAt(stage, leader);
    stage.scheduler.after(500, () => (members.questioned = answer));
    await expectReply(client, 'SET other x', 'OK');
    await expectReply(client, 'GET session', 'x');
  },
};

/** The scripts of one batch see times that are as far apart as in Redis. */
export const scriptsOfOneBatch: Scenario = {
  async play(stage, { follower }) {
    const client = await clientAt(stage, follower);
    const calls = Array.from({ length: 20 }, () => timedCall('key'));
    checkTimeAdvances(await client.pipeline(calls), 5);
  },
};

/** Scripts that only read share that sequence, on whichever node they run. */
export const readsOnAllNodes: Scenario = {
  async play(stage, { leader, follower, third }) {
    const clients = await Promise.all([leader, follower, third].map((one) => clientAt(stage, one)));
    const reads = Array.from({ length: 20 }, () => timedRead('key'));
    const calls = await Promise.all(
      clients.map((client) => client.pipeline([timedCall('key'), ...reads, timedCall('key')])),
    );
    checkTimeAdvances(calls.flat(), 5);
  },
};

/** Scripts take no simulated time, as on an infinitely fast machine. A lock lasts all the same. */
export const scriptsOutrunTheClock: Scenario = {
  machines: 1,
  async play(stage, { leader }) {
    const client = await clientAt(stage, leader);
    const busy = Array.from({ length: 20 }, () => ['EVAL', 'for i = 1, 9e5 do end', '0']);
    const startMs = stage.scheduler.now;
    await expectReply(client, 'SET lock holder PX 10000', 'OK');
    for (let round = 0; round < 5; round++) await client.pipeline(busy);
    const passedMs = 10_000 - Number(replyOf(await client.send(['PTTL', 'lock'])));
    const leadMs = passedMs - (stage.scheduler.now - startMs);
    assert.ok(leadMs < 30, `the log's clock is ${leadMs} ms ahead`);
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
