import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { KiwiCluster, patientFlags, waitUntil } from '@kiwi/test-cluster';
import { Connections } from './connections.ts';
import type { Connection } from './connections.ts';
import { operate } from './machines.ts';

const connections = new Connections();
const documentCount = 3_000;
const words = ['kiwi', 'lime', 'plum', 'fig', 'pear', 'quince', 'date'];
let cluster: KiwiCluster;
/** The replies of the node before it had shards. */
let expected: unknown;

const queries = [
  'FT.SEARCH fruit kiwi|qui* WITHSCORES LIMIT 0 25',
  'FT.SEARCH fruit @kind:{plum} SORTBY n DESC LIMIT 5 10',
  'FT.AGGREGATE fruit * GROUPBY 1 @kind REDUCE SUM 1 @n AS sum SORTBY 2 @kind ASC',
  'FT.TAGVALS fruit kind',
].map((query) => query.split(' '));

/** It sees each of its own writes, while all other replies stay the same. */
async function queryWhile(client: Connection, change: Promise<unknown>): Promise<void> {
  let isOver = false;
  const ended = change.finally(() => (isOver = true));
  for (let n = 0; !isOver; n++) {
    const key = `note:${n % 50}`;
    const [, found, ...replies] = await client.pipeline(
      ['HSET', key, 'n', String(n)],
      ['FT.SEARCH', 'notes', `@n:[${n} ${n}]`, 'NOCONTENT'],
      ['DEL', key],
      ...queries,
    );
    expect([found, replies]).toEqual([
      [1, key],
      [1, ...(expected as unknown[])],
    ]);
  }
  await ended;
}

describe('search on a node that had no shards', () => {
  beforeAll(async () => {
    cluster = await KiwiCluster.prepared(1, [...patientFlags, '--shards=3']);
    const node = cluster.node(0);
    node.launch(['--shards=1']);
    await waitUntil('the node listens', () => node.status().then(Boolean, () => false));
    const client = await connections.open(node.port);
    await client(...'FT.CREATE notes PREFIX 1 note: SCHEMA n NUMERIC'.split(' '));
    await client(...'FT.CREATE fruit PREFIX 1 f: SCHEMA text TEXT kind TAG n NUMERIC'.split(' '));
    const writes = Array.from({ length: documentCount }, (_, n) => {
      const text = words.filter((_word, i) => n % (i + 2) === 0).join(' ');
      return ['HSET', `f:${n}`, 'text', text, 'kind', words[n % 7] ?? '', 'n', String(n)];
    });
    await client.pipeline(...writes);
    expected = await client.pipeline(...queries);
    await node.stop();
    await node.start();
  });
  afterAll(async () => {
    await connections.closeAll();
    await cluster.destroy();
  });

  it('gives the same replies while it grows to three shards', async () => {
    expect(expected).toMatchObject([{ 0: 1714 }, { 0: 429 }, { length: 8 }, words.toSorted()]);
    const node = cluster.node(0);
    await queryWhile(await connections.open(node.port + 1), operate(node, 'reshard', '3'));
  });

  it('gives them while it shrinks to two, also in the process that loses its data', async () => {
    const node = cluster.node(0);
    const client = await connections.open(node.port + 2);
    const ranges = (await client('CLUSTER', 'SLOTS')) as [number, number, [string, number]][];
    const ownPort = await connections.open(Math.max(...ranges.map(([, , [, port]]) => port)));
    // The emptied shard is retired only after two minutes, so the test does not wait for the end.
    const body = JSON.stringify({ shards: 2 });
    const headers = { 'content-type': 'application/json' };
    const url = `http://127.0.0.1:${node.port}/cluster/reshard`;
    expect((await fetch(url, { method: 'POST', headers, body })).ok).toBe(true);
    const isEmpty = async () => (await ownPort('DBSIZE')) === 0;
    await queryWhile(client, waitUntil('the third shard is empty', isEmpty));
    expect(await ownPort.pipeline(...queries)).toEqual(expected);
  });
});
