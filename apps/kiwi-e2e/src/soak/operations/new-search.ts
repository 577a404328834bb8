// Release 1.0 has no search, so the first index waits until every member has a later release.
import { ErrorReply } from '@kiwi/resp-protocol/testing';
import { ask, waitUntil } from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';
import { previousRelease } from '../../releases/release-list.ts';

const lastReleaseWithout = '1.0';
/** The checks of the workload `writes` allow keys with this prefix. */
const prefix = 'barrier:searched:';

const create = (node: KiwiProcess) =>
  ask(node, 'FT.CREATE', 'upgraded', 'PREFIX', '1', prefix, 'SCHEMA', 'port', 'NUMERIC');

const lineOf = (reply: unknown) => (reply instanceof ErrorReply ? reply.line : String(reply));

/** Call it for a node of this release while another member runs the previous one. */
export async function expectSearchWaits(node: KiwiProcess): Promise<void> {
  if (previousRelease().number !== lastReleaseWithout) return;
  const line = lineOf(await create(node));
  if (!line.includes('needs every member of the cluster to run this release'))
    throw new Error(`FT.CREATE got "${line}" before the switch`);
}

/** Every node must find a document that was written through each node. */
export async function expectSearchWorks(nodes: readonly KiwiProcess[]): Promise<void> {
  let line = '';
  await waitUntil(
    () => `FT.CREATE works after the switch, but its reply is "${line}"`,
    async () => {
      line = lineOf(await create(nodes[0] as KiwiProcess));
      return line === 'OK' || line === 'Index already exists';
    },
  );
  for (const node of nodes) await ask(node, 'HSET', `${prefix}${node.port}`, 'port', '1');
  for (const node of nodes) {
    const reply = JSON.stringify(await ask(node, 'FT.SEARCH', 'upgraded', '*', 'LIMIT', '0', '0'));
    if (reply !== `[${nodes.length}]`) throw new Error(`port ${node.port} has found ${reply}`);
  }
}
