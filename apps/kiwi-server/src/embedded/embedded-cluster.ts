import { inspect } from 'node:util';
import { Partitions } from '@kiwi/listener';
import type { EmbeddedNode } from './embedded-node.ts';
import type { KiwiCluster, KiwiNode } from './index.ts';
import { badOption } from './options.ts';
import type { Plan } from './options.ts';
import { startNodes, waitForReady } from './start-nodes.ts';

/** Starts the nodes of a cluster, and returns the controls for their failures. */
export async function embeddedCluster(plan: Plan): Promise<KiwiCluster> {
  const partitions = new Partitions();
  const nodes = await startNodes(plan, partitions);
  const { url, host, port } = nodes[0].endpoint;

  function find(wanted: KiwiNode | number): EmbeddedNode {
    const node = nodes.find(({ endpoint }) => endpoint === wanted || endpoint.id === wanted);
    if (node === undefined) {
      const found = inspect(wanted, { depth: -1 });
      throw badOption(`${found} is not one of cluster.nodes, or an id from 1 to ${nodes.length}.`);
    }
    node.assertOpen();
    return node;
  }
  const addressOf = (node: KiwiNode | number): string => `${host}:${find(node).endpoint.port}`;

  return {
    ...{ url, host, port },
    nodes: Object.freeze(nodes.map((node) => node.endpoint)),
    leader: async () =>
      (await waitForReady(nodes, ({ server }) => server?.status.role === 'leader')).endpoint,
    kill: async (node) => find(node).kill(),
    restart: async (node) => find(node).restart(),
    isolate: async (node) => partitions.isolate(addressOf(node)),
    reconnect: async (node) => partitions.reconnect(addressOf(node)),
    async close() {
      const ends = nodes.map((node) => node.close());
      await Promise.allSettled(ends);
      await Promise.all(ends);
    },
  };
}
