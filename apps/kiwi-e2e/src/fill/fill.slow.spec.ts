import { describe, expect, it } from '@jest/globals';
import { ask, KiwiCluster } from '@kiwi/test-cluster';
import { expectEqualData } from './cluster-data.ts';
import { fillCluster } from './fill-test.ts';

describe('the fill test', () => {
  it('fills three nodes, which start again and take writes after a deletion', async () => {
    expect(await fillCluster(3, null)).toMatchObject({
      facts: { limit: 'refuses', starts: 6 },
      fault: null,
    });
  }, 300_000);

  it('notices nodes with different data', async () => {
    const start = () => KiwiCluster.start(1, ['--enable-debug-command=yes']);
    const clusters = [await start(), await start()];
    try {
      const nodes = clusters.map((cluster) => cluster.node(0));
      for (const node of nodes) await ask(node, 'SET', 'port', `${node.port}`);
      await expect(expectEqualData(nodes)).rejects.toThrow('the members differ');
    } finally {
      await Promise.all(clusters.map((cluster) => cluster.destroy()));
    }
  }, 120_000);
});
