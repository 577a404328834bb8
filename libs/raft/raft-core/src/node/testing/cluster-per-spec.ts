import type { NodeOptions } from '../raft-node-options.ts';
import { TestCluster } from './test-cluster.ts';

/**
 * Creates clusters for the specs of a file, one at a time, with or without started nodes. Each is
 * stopped after its spec.
 *
 * @param afterEach Jest's function, because the library itself does not depend on Jest
 */
export function clusterPerSpec(afterEach: (end: () => Promise<void>) => void) {
  let cluster: TestCluster | null = null;
  afterEach(async () => {
    await cluster?.stop();
    cluster = null;
  });
  const createCluster = (size = 3, options: Partial<NodeOptions> = {}): TestCluster =>
    (cluster = new TestCluster(size, options));
  const startCluster = (size?: number, options?: Partial<NodeOptions>): Promise<TestCluster> =>
    createCluster(size, options).start();
  return { createCluster, startCluster };
}
