import { describe, expect, it } from '@jest/globals';
import { ask, KiwiCluster } from '@kiwi/test-cluster';
import { soak } from '../soak.ts';
import { expectEqualData } from '../workloads/fill/cluster-data.ts';

describe('the fill test', () => {
  it('fills three nodes, which start again and take writes after a deletion', async () => {
    const story: string[] = [];
    const args = ['--preset=fill', '--runs=1', '--seed=3'];
    expect(await soak(args, (line) => story.push(line))).toMatchObject({ starts: 6 });
    expect(story.at(-1)).toContain('limit=refuses');
  });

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
  });
});
