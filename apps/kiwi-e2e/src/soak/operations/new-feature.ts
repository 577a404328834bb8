// A command that the previous release lacks, and that waits for the switch: ONCE.
import { ask, waitUntil } from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';
import { previousRelease } from '../../releases/release-list.ts';

/** After a later release, the feature works at once, so the test needs a newer one. */
const lastReleaseWithout = '1.1';

/** The checks of the workload `writes` allow keys with this prefix. */
const key = 'barrier:once';

const increment = (node: KiwiProcess) => ask(node, 'ONCE', 'upgrade', 'EX', '86400', 'INCR', key);

/** A node of this release must refuse the command while another member runs the previous one. */
export async function expectFeatureWaits(node: KiwiProcess): Promise<void> {
  if (previousRelease().number !== lastReleaseWithout) return;
  const reply = JSON.stringify(await increment(node));
  // With shards, the node may forward the command to one of the previous release.
  if (!/needs every member|unknown command 'ONCE'/.test(reply))
    throw new Error(`ONCE got ${reply} before the switch`);
}

export async function waitForSwitch(node: KiwiProcess): Promise<void> {
  let reply: unknown;
  await waitUntil(
    () => `ONCE works after the switch, but the reply is ${JSON.stringify(reply)}`,
    async () => (reply = await increment(node)) === 1,
  );
}

/** A retry through each node must get the first reply, and change nothing. */
export async function expectFeatureWorks(nodes: readonly KiwiProcess[]): Promise<void> {
  for (const node of nodes) {
    const replies = JSON.stringify([await increment(node), await ask(node, 'GET', key)]);
    if (replies !== '[1,"1"]') throw new Error(`a retry through port ${node.port} got ${replies}`);
  }
}
