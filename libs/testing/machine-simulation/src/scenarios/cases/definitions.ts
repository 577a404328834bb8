// Functions and feeds reach all shards, whatever happens to the client that has changed them.
import assert from 'node:assert/strict';
import type { SimulatedClient } from '../../clients/simulated-client.ts';
import type { SimulatedProcess } from '../../machines/simulated-process.ts';
import type { Stage } from '../../stage/stage.ts';
import { eventually, untilServing } from '../../stage/waiting.ts';
import { idIn, recordsOf } from '../../workloads/feeds/records.ts';
import { clientAt, expectReply, keyOf, neighbourOf, restartFromCheckpoint } from '../cast.ts';
import { endMoves, growing, interceptCalls, movingCastOf } from '../moving-cast.ts';
import { beginResharding } from '../resharding-cast.ts';
import type { Scenario } from '../run-scenario.ts';

/** Loads a library with one function of the same name. */
function load(name: string, result: number, padding = ''): string[] {
  const code = `redis.register_function('${name}', function() return ${result} end)`;
  return ['FUNCTION', 'LOAD', 'REPLACE', `#!lua name=${name}\n--${padding}\n${code}`];
}

const positionAt = async (client: SimulatedClient) =>
  idIn(await client.send(['FEED', 'INFO', 'f']), 'position') ?? '';

/** A write of this key is the only record after the position. */
async function expectRecorded(client: SimulatedClient, key: string, position: string) {
  await expectReply(client, `SET ${key} value`, 'OK');
  const call = await client.send(['XREAD', 'STREAMS', '__feed__:f', position]);
  const keys = recordsOf(call).map((record) => record.key);
  assert.deepEqual(keys, [key], `the feed has [${keys.join()}] after a write of ${key}`);
}

function definitionsIn({ cluster }: Stage, shard: number): string {
  const { scripts = [], feeds } =
    cluster.leaderOf(shard)?.server?.components.coordinator.stateMachine.save() ?? {};
  return JSON.stringify([scripts, feeds?.feeds.map(({ definition }) => definition)]);
}

/** The machine of the client dies when only shard 0 has its changes. */
export const definitionsOutliveTheirClient: Scenario = {
  shards: 2,
  settings: { 'server-request-timeout-ms': 1_000 },
  async play(stage, { leader, follower }) {
    const client = await clientAt(stage, leader);
    await client.demand(load('old', 1));
    await expectReply(client, 'FEED CREATE f', 'OK');
    await expectRecorded(client, keyOf(1), '0');
    for (const method of ['copyLibraries', 'copyFeeds'])
      interceptCalls(leader, method, () => Promise.reject(new Error('the link is down')));
    const changes = ['FUNCTION DELETE old', 'FEED DROP f', 'FEED CREATE f'];
    for (const command of [load('new', 2), ...changes.map((line) => line.split(' '))]) {
      const { outcome } = await client.send(command);
      assert.match(JSON.stringify(outcome), /INDETERMINATE/, 'a change of one shard is confirmed');
    }
    leader.machine.kill();
    leader.machine.start();
    await untilServing(stage);
    await eventually(stage, () =>
      definitionsIn(stage, 0) === definitionsIn(stage, 1) ? null : 'the shards differ',
    );
    await stage.scheduler.sleep(500);
    const other = await clientAt(stage, follower);
    await expectReply(other, `FCALL new 1 ${keyOf(1)}`, 2);
    await expectReply(other, 'XLEN __feed__:f:1', 0);
    await expectRecorded(other, keyOf(1), await positionAt(other));
  },
};

/** Only shard 0 hears of renewals and of the end, also after a restart. */
export const feedIsRenewed: Scenario = {
  machines: 1,
  shards: 2,
  async play(stage, { leader }) {
    await expectReply(await clientAt(stage, leader), 'FEED CREATE f TTL 8', 'OK');
    await restartFromCheckpoint(stage, leader);
    const client = await clientAt(stage, neighbourOf(leader));
    const position = await positionAt(client);
    for (let i = 0; i < 2; i++) {
      await expectReply(client, 'FEED CREATE f TTL 8', 'OK');
      await stage.scheduler.sleep(5_000);
    }
    await expectRecorded(client, keyOf(1), position);
    await stage.scheduler.sleep(5_000);
    assert.equal(definitionsIn(stage, 1), '[[],[]]');
  },
};

/** A cluster client sends its command to each shard, or on purpose to one. */
export const clusterClientLoadsFunctions: Scenario = {
  machines: 1,
  shards: 2,
  settings: { 'server-mode': 'redirect' },
  async play(stage, { leader }) {
    const first = await clientAt(stage, leader);
    const second = await clientAt(stage, neighbourOf(leader));
    await second.transaction([load('own', 1)]);
    for (const order of [
      [first, second],
      [second, first],
    ]) {
      for (const client of order) await client.demand(load('all', 2).toSpliced(2, 1));
      await expectReply(second, `FCALL all 1 ${keyOf(1)}`, 2);
      for (const client of order) await expectReply(client, 'FUNCTION DELETE all', 'OK');
    }
    await expectReply(second, `FCALL own 1 ${keyOf(1)}`, 1);
    await expectReply(first, 'FUNCTION LIST', []);
    await first.demand(load('large', 3, 'x'.repeat(1_200_000)));
    await expectReply(second, `FCALL large 1 ${keyOf(1)}`, 3);
  },
};

/** Resolves when a process has the first answer to a method. The result lets it go on. */
function holdAnswer(process: SimulatedProcess, method: string): Promise<() => void> {
  let held: Promise<void> | null = null;
  return new Promise((resolve) =>
    interceptCalls(process, method, async (send) => {
      const answer = await send();
      await (held ??= new Promise((goOn) => resolve(goOn)));
      return answer;
    }),
  );
}

/** Changes come just after a new shard has been seeded, and just before its first slots. */
export const definitionsChangeWhileResharding: Scenario = {
  ...growing,
  async play(stage) {
    const { source } = await movingCastOf(stage);
    const client = await clientAt(stage, source);
    const seeded = holdAnswer(source, 'countShards');
    const offered = holdAnswer(source, 'offerMove');
    void beginResharding(stage, 2);
    const use = await seeded;
    await client.demand(load('early', 1));
    await expectReply(client, 'FEED CREATE f', 'OK');
    const position = await positionAt(client);
    await stage.scheduler.sleep(100);
    use();
    const move = await offered;
    await client.demand(load('late', 2));
    move();
    await endMoves(stage);
    await expectReply(client, 'FCALL early 1 a', 1);
    await expectReply(client, 'FCALL late 1 a', 2);
    await expectRecorded(client, 'a', position);
  },
};
