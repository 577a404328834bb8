// Readers of feeds and other listeners while the number of shards changes.
import assert from 'node:assert/strict';
import { allShards } from '@kiwi/sharding';
import { demanded } from '../../clients/simulated-client.ts';
import type { SimulatedClient } from '../../clients/simulated-client.ts';
import type { SimulatedProcess } from '../../machines/simulated-process.ts';
import { Resharder } from '../../operator/resharding.ts';
import type { Stage } from '../../stage/stage.ts';
import { idIn, mayBeTrimmed, recordsOf, trimmedAt } from '../../workloads/feeds/records.ts';
import { clientAt, expectReply } from '../cast.ts';
import { beginResharding, setProcesses } from '../resharding-cast.ts';
import type { Scenario } from '../run-scenario.ts';

/** Each of up to three shards has some of them. */
const keys = [...'abcdefgh'];

function processOf({ cluster }: Stage, shard: number): SimulatedProcess {
  return cluster.processes.find((one) => one.shard === shard) as SimulatedProcess;
}

async function changeTo(stage: Stage, shards: number): Promise<void> {
  await beginResharding(stage, shards);
  await new Resharder(stage).untilOver();
}

/** Sets all keys, in an order that a feed must show. */
async function setAll({ scheduler }: Stage, client: SimulatedClient): Promise<void> {
  for (const key of keys) {
    await expectReply(client, `SET ${key} value`, 'OK');
    await scheduler.sleep(5);
  }
}

async function positionAt(client: SimulatedClient): Promise<string> {
  return idIn(await client.send(['FEED', 'INFO', 'f']), 'position') ?? '';
}

/** Checks the keys of the records after an id, or `TRIMMED`. */
async function expectAfter(client: SimulatedClient, id: string, expected: string): Promise<void> {
  const call = await client.send(['XREAD', 'STREAMS', '__feed__:f', id], mayBeTrimmed);
  demanded(call);
  const changed = recordsOf(call).map(({ key }) => key);
  const found = trimmedAt(call) === null ? changed.join() : 'TRIMMED';
  assert.equal(found, expected, `a reader at ${id} gets [${found}], not [${expected}]`);
}

/** Waiting readers and a group get each write once. A reader that stays behind is told. */
export const readersOfChangingShards: Scenario = {
  machines: 1,
  async play(stage) {
    await setProcesses(stage, 3);
    const writer = await clientAt(stage, processOf(stage, 0));
    await expectReply(writer, 'FEED CREATE f', 'OK');
    await expectReply(writer, 'XGROUP CREATE __feed__:f g $', 'OK');
    const start = await positionAt(writer);
    const readers = [0, 2].map((shard) => {
      const read: string[] = [];
      void clientAt(stage, processOf(stage, shard), { patienceMs: 600_000 }).then(
        async (client) => {
          for (let id = '$'; ;) {
            const call = await client.send(['XREAD', 'BLOCK', '0', 'STREAMS', '__feed__:f', id]);
            const records = recordsOf(call);
            if (records.length === 0) return read.push(JSON.stringify(call.outcome));
            read.push(...records.map(({ key }) => key));
            id = records.at(-1)?.id ?? id;
          }
        },
      );
      return read;
    });
    for (const [round, shards] of [3, 2, 1, 2].entries()) {
      await changeTo(stage, shards);
      await setAll(stage, writer);
      await stage.scheduler.sleep(200);
      for (const read of readers) assert.equal(read.splice(0).join(), keys.join());
      await expectAfter(writer, start, round === 0 ? keys.join() : 'TRIMMED');
      const streams = shards === 1 ? [''] : allShards(shards).map((shard) => `:${shard}`);
      const taken: string[] = [];
      for (const part of streams) {
        const read = `XREADGROUP GROUP g c NOACK STREAMS __feed__:f${part} >`.split(' ');
        const call = await (shards === 1 ? writer.transaction([read]) : writer.send(read));
        taken.push(...recordsOf(call).map(({ key }) => key));
      }
      assert.deepEqual(taken.sort(), keys, `the group gets [${taken.join()}]`);
    }
  },
};

/** A process that has heard of no change reads all parts of a feed, and only those. */
export const readerWithOldTable: Scenario = {
  machines: 1,
  shards: 2,
  async play(stage) {
    await setProcesses(stage, 3);
    const writer = await clientAt(stage, processOf(stage, 0));
    const reader = await clientAt(stage, processOf(stage, 2));
    const known = processOf(stage, 2).server?.components.shard?.slots;
    Object.assign(known ?? {}, { take: () => undefined });
    await expectReply(writer, 'FEED CREATE f', 'OK');
    const start = await positionAt(writer);
    await setAll(stage, writer);
    await changeTo(stage, 3);
    await setAll(stage, writer);
    await expectAfter(reader, start, [...keys, ...keys].join());
  },
};

/** Listeners hear a new shard from its first key on, also if an earlier one had its index. */
export const listenersOfChangingShards: Scenario = {
  machines: 1,
  shards: 3,
  settings: { 'notify-keyspace-events': 'E$' },
  async play(stage) {
    const heard = [0, 2].map(() => [] as unknown[]);
    for (const [i, texts] of heard.entries()) {
      const onPush = (items: readonly unknown[]) => texts.push(items.at(-1));
      const subscriber = await clientAt(stage, processOf(stage, 2 * i), { onPush });
      await subscriber.demand(['SUBSCRIBE', '__keyevent@0__:set']);
      await subscriber.demand(['SSUBSCRIBE', 'news']);
    }
    const clients = await Promise.all([0, 1, 2].map((i) => clientAt(stage, processOf(stage, i))));
    const [writer] = clients as [SimulatedClient];
    // The log of the first shard 2 gets further than that of the second.
    for (let i = 0; i < 100; i++) await setAll(stage, writer);
    for (const shards of [1, 3]) {
      await changeTo(stage, shards);
      // A subscriber leaves a retired shard with a delay, and must stay connected after that too.
      await stage.scheduler.sleep(3_000);
      for (const texts of heard) texts.length = 0;
      await setAll(stage, writer);
      for (const client of clients) {
        await expectReply(client, 'SPUBLISH news text', 2);
        await expectReply(client, 'PUBSUB SHARDNUMSUB news', ['news', 2]);
      }
      await stage.scheduler.sleep(200);
      for (const texts of heard) assert.equal(texts.join(), `${keys.join()},text,text,text`);
    }
  },
};
