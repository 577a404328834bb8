// Calls of several clients that share a lane to another shard of their machine.
import assert from 'node:assert/strict';
import { replyOf } from '../../clients/call.ts';
import type { Command } from '../../clients/call.ts';
import type { ClientOptions, SimulatedClient } from '../../clients/simulated-client.ts';
import type { SimulatedProcess } from '../../machines/simulated-process.ts';
import { Resharder } from '../../operator/resharding.ts';
import type { Stage } from '../../stage/stage.ts';
import { all, clientAt, cut, delaySyncs, expectReply, keyOf, neighbourOf, reset } from '../cast.ts';
import {
  endMoves,
  expectReplies,
  growing,
  keepTable,
  moveUntil,
  movingCastOf,
} from '../moving-cast.ts';
import type { Scenario } from '../run-scenario.ts';

const key = keyOf(0);
const oneMachine = { shards: 2, machines: 1 };

/** Two clients whose next reads and writes of this key's shard take lanes. */
export async function sharingClients(
  stage: Stage,
  process: SimulatedProcess,
  options: ClientOptions = {},
): Promise<[SimulatedClient, SimulatedClient]> {
  const first = await clientAt(stage, process, options);
  const second = await clientAt(stage, process, options);
  for (const command of [`EXISTS {${key}}none`, `DEL {${key}}none`]) {
    for (let round = 0; round < 20; round++) {
      await expectReply(first, command, 0);
      await expectReply(second, command, 0);
    }
  }
  return [first, second];
}

/** A read follows its client's write, and does not wait for that of another client. */
export const readsBesideWrites: Scenario = {
  ...oneMachine,
  async play(stage, { leader }) {
    const [writer, reader] = await sharingClients(stage, neighbourOf(leader));
    delaySyncs(stage, 200);
    const calls = writer.pipeline([
      ['INCR', key],
      ['GET', key],
    ]);
    await stage.scheduler.sleep(5);
    const { sentMs, endedMs } = await reader.send(['GET', `{${key}}other`]);
    assert.ok(endedMs - sentMs < 100, 'a read waits for the fsync of another client');
    assert.deepEqual((await calls).map(replyOf), [1, '1'], 'a read overtakes a write');
  },
};

/** Clients of different databases do not share a lane. */
export const twoDatabases: Scenario = {
  ...oneMachine,
  async play(stage, { leader }) {
    const [first] = await sharingClients(stage, neighbourOf(leader));
    const [second] = await sharingClients(stage, neighbourOf(leader), { database: 1 });
    await expectReply(first, `INCR ${key}`, 1);
    await expectReply(second, `INCR ${key}`, 1);
  },
};

/** SLOWLOG names the client of each call in a lane. */
export const slowCallsOfALane: Scenario = {
  ...oneMachine,
  async play(stage, { leader }) {
    const clients = await sharingClients(stage, neighbourOf(leader));
    const operator = await clientAt(stage, leader);
    await expectReply(operator, 'CONFIG SET slowlog-log-slower-than 0', 'OK');
    await Promise.all(clients.map((client) => client.demand(['SET', key, addressOf(client)])));
    const entries = (await operator.demand(['SLOWLOG', 'GET', '-1'])) as SlowEntry[];
    const ofSets = entries.filter(([, , , [name]]) => name === 'SET');
    assert.equal(ofSets.length, 2);
    for (const [, , , args, address] of ofSets) assert.equal(address, args[2], 'another client');
  },
};

type SlowEntry = [id: number, time: number, duration: number, args: string[], address: string];

function addressOf({ connection }: SimulatedClient): string {
  return connection?.localAddress ?? '';
}

/** Large replies that a client does not read stay in their shard, and hold up nobody else. */
export const slowReaderOfALane: Scenario = {
  ...oneMachine,
  async play(stage, { leader }) {
    const front = neighbourOf(leader);
    const value = 'v'.repeat(100_000);
    await (await clientAt(stage, leader)).demand(['SET', key, value]);
    const [slow, other] = await sharingClients(stage, front);
    const connection = await slow.connect();
    connection.stopReading();
    const reads = connection.pipeline(Array.from({ length: 120 }, (): Command => ['GET', key]));
    await expectReply(other, `STRLEN ${key}`, value.length);
    await stage.scheduler.sleep(2_000);
    await expectReply(other, `STRLEN ${key}`, value.length);
    for (const { outputBufferBytes } of front.server?.components.redis.context.sessions ?? [])
      assert.ok(outputBufferBytes < 8_000_000, `${outputBufferBytes} bytes wait for a client`);
    connection.resumeReading();
    for (const read of await Promise.all(reads)) assert.ok(replyOf(read) === value, 'a read fails');
  },
};

/** A write in a lane is in doubt when the shard's process dies, and it is not repeated. */
export const laneDiesWithWrite: Scenario = {
  shards: 2,
  async play(stage, { follower }) {
    const [client] = await sharingClients(stage, neighbourOf(follower));
    const heal = cut(stage, all, follower);
    const write = client.send(['INCR', key]);
    await stage.scheduler.sleep(200);
    follower.loop.end();
    heal();
    assert.equal((await write).outcome.kind, 'unknown', 'the outcome of a lost write is known');
    await expectReply(client, `GET ${key}`, '1');
  },
};

/** A write that the proxy of a lost lane still holds does not follow the next one of its client. */
export const lostLaneHoldsWrite: Scenario = {
  shards: 2,
  play: (stage, { leader, third }) => outliveHeldWrite(stage, leader, third, 50),
};

/** The same for a write that has timed out there. */
export const laneHoldsLateWrite: Scenario = {
  shards: 2,
  settings: { 'server-request-timeout-ms': 2_000 },
  play: (stage, { leader, third }) => outliveHeldWrite(stage, leader, third, 2_500),
};

async function outliveHeldWrite(
  stage: Stage,
  leader: SimulatedProcess,
  follower: SimulatedProcess,
  cutMs: number,
): Promise<void> {
  const [client] = await sharingClients(stage, neighbourOf(follower));
  const heal = cut(stage, follower, all);
  const held = client.send(['SET', key, 'held']);
  await stage.scheduler.sleep(cutMs);
  follower.loop.pause();
  reset(stage, follower, all);
  heal();
  assert.equal((await held).outcome.kind, 'unknown');
  while ((await client.send(['GET', key])).outcome.kind !== 'reply');
  await expectReply(client, `SET ${key} last`, 'OK');
  follower.loop.resume();
  await stage.scheduler.sleep(5_000);
  await expectReply(await clientAt(stage, leader), `GET ${key}`, 'last');
}

/** Calls in a lane that reach the former owner of their slot run at the new one, in order. */
export const laneToFormerOwner: Scenario = {
  ...growing,
  async play(stage) {
    const { bystander } = await movingCastOf(stage);
    const [client] = await sharingClients(stage, bystander);
    const learn = keepTable(stage, bystander);
    await moveUntil(stage, 'FREEZE');
    await new Resharder(stage).untilMoved();
    stage.scheduler.after(50, learn);
    const calls = [
      client.send(['INCR', 'a']),
      client.send(['INCR', 'a']),
      client.send(['GET', 'a']),
    ];
    await expectReplies(calls, [1, 2, '2']);
    await endMoves(stage);
  },
};
