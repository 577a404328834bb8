import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { KiwiCluster, sleep, waitUntil } from '@kiwi/test-cluster';
import { WriteLedger, findLosses, writeLoad } from '../harness/write-load.ts';

const rounds = 6;

describe('a standalone node that is killed with kill -9 while clients write', () => {
  let cluster: KiwiCluster;
  beforeAll(async () => {
    cluster = await KiwiCluster.start(1);
  });
  afterAll(() => cluster.destroy());

  it('has every acknowledged write after each restart', async () => {
    const node = cluster.node(0);
    const ledger = new WriteLedger();
    for (let round = 0; round < rounds; round++) {
      const before = ledger.acknowledged.size;
      const load = Promise.all(
        [1, 4, 16, 64].map((depth) =>
          writeLoad(node.port, `${round}-${depth}`, depth, ledger, () => false),
        ),
      );
      await waitUntil('an acknowledged write', () => ledger.acknowledged.size > before);
      await sleep(Math.random() * 400);
      await node.kill();
      await load;
      await node.start();
      expect(await findLosses(node.port, ledger)).toEqual([]);
    }
    expect(ledger.errors).toEqual([]);
  });
});
