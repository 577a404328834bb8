// Clients that give up, or close without reading. All settings have their defaults.
import assert from 'node:assert/strict';
import { describeCall } from '../../clients/call.ts';
import type { Call, Command } from '../../clients/call.ts';
import type { SimulatedClient } from '../../clients/simulated-client.ts';
import type { SimulatedProcess } from '../../machines/simulated-process.ts';
import type { Stage } from '../../stage/stage.ts';
import {
  all,
  castOf,
  clientAt,
  cut,
  delaySyncs,
  expectReply,
  isolate,
  keyOf,
  neighbourOf,
  withForwarder,
} from '../cast.ts';
import type { Scenario } from '../run-scenario.ts';
import { sharingClients } from './lanes.ts';
import { lend, secondClient } from './lent-sockets.ts';

const key = keyOf(0);
const increment: Command = ['INCR', key];
/** After this time, go-redis and redis-py send their commands again. */
const patienceMs = 5_000;

/** Resolves when no node has a leader. The result ends the outage. */
async function outage(stage: Stage): Promise<() => Promise<void>> {
  const heal = cut(stage, all, all);
  await stage.scheduler.sleep(2_500);
  return async () => {
    heal();
    await castOf(stage);
  };
}

function assertInTime(calls: readonly Call[]): void {
  const late = calls.find(({ sentMs, endedMs }) => endedMs - sentMs >= patienceMs);
  assert.equal(late && describeCall(late), undefined, 'a client would have given up');
}

/** The client closes long before a time-out. */
async function giveUp(stage: Stage, client: SimulatedClient, commands = [increment]) {
  void client.pipeline(commands);
  await stage.scheduler.sleep(200);
  client.close();
  await stage.scheduler.sleep(50);
}

async function expectCount(stage: Stage, process: SimulatedProcess, count: string | null) {
  await expectReply(await clientAt(stage, process), `GET ${key}`, count);
}

/** Commands that wait behind others do not each get the whole time-out. */
export const longPipeline: Scenario = {
  async play(stage, { follower }) {
    const client = await clientAt(stage, follower);
    const end = await outage(stage);
    const increments = Array<Command>(2_000).fill(increment);
    assertInTime(await client.pipeline([...increments, ['SELECT', '0'], ...increments]));
    await end();
    await expectCount(stage, follower, null);
  },
};

/** Nor do those that wait for a lane, or in a proxy. */
export const pipelinesAcrossShards: Scenario = {
  shards: 2,
  async play(stage, { follower }) {
    const [mixing, deep] = await sharingClients(stage, neighbourOf(follower));
    const end = await outage(stage);
    const calls = await Promise.all([
      mixing.pipeline([increment, ['GET', key]]),
      deep.pipeline(Array<Command>(2_000).fill(increment)),
    ]);
    assertInTime(calls.flat());
    await end();
    await expectCount(stage, follower, null);
  },
};

/** The time in which a member is silent counts, if the next one has no leader either. */
export const silentShard: Scenario = {
  ...withForwarder,
  async play(stage, { leader, follower, forwarder }) {
    const writer = await clientAt(stage, forwarder);
    const reader = await clientAt(stage, forwarder);
    await expectReply(writer, `INCR ${key}`, 1);
    await expectReply(reader, `GET ${key}`, '1');
    for (const member of [leader, follower]) isolate(stage, member);
    const pipelines = [writer.pipeline([increment]), reader.pipeline([['KEYS', '*'], increment])];
    assertInTime((await Promise.all(pipelines)).flat());
  },
};

/** That time is enough to go on at another member. */
export const silentMember: Scenario = {
  ...withForwarder,
  async play(stage, { leader, forwarder }) {
    const client = await clientAt(stage, forwarder);
    await expectReply(client, `INCR ${key}`, 1);
    isolate(stage, leader);
    await expectReply(client, `INCR ${key}`, 2);
  },
};

/** A write that has waited for a leader does not run after its client has left. */
export const abandonedWrite: Scenario = {
  async play(stage, { follower }) {
    const clients = [await clientAt(stage, follower), await clientAt(stage, follower)];
    const end = await outage(stage);
    await Promise.all(clients.map((client) => giveUp(stage, client)));
    await end();
    await expectCount(stage, follower, null);
  },
};

/** Nor does it in a proxy or a lane, where the writes of other clients stay. */
export const abandonedInOtherShard: Scenario = {
  shards: 2,
  async play(stage, { follower }) {
    const front = neighbourOf(follower);
    const [leaving, staying] = await sharingClients(stage, front);
    const withProxy = await clientAt(stage, front);
    const end = await outage(stage);
    const kept = expectReply(staying, `INCR ${key}`, 1);
    await Promise.all([
      giveUp(stage, leaving),
      giveUp(stage, withProxy, [['MULTI'], increment, ['EXEC']]),
    ]);
    await Promise.all([end(), kept]);
    await expectCount(stage, follower, '1');
  },
};

/** With a leader, all commands run, also those that take a lent socket back. */
export const closedWhileLent: Scenario = {
  shards: 2,
  machines: 1,
  async play(stage, { leader }) {
    const client = await secondClient(stage, leader);
    await lend(client, leader);
    delaySyncs(stage, 20);
    const transaction: Command[] = [['MULTI'], increment, ['EXEC']];
    void client.pipeline([['PING'], increment, ...transaction, ['SELECT', '0'], increment]);
    await stage.scheduler.sleep(2);
    client.close();
    await stage.scheduler.sleep(1_000);
    await expectCount(stage, leader, '3');
  },
};
