// A feature that the previous release lacks, and that waits for the switch: change feeds.
import { ErrorReply } from '@kiwi/resp-protocol/testing';
import { ask } from '../harness/ask.ts';
import type { KiwiProcess } from '../harness/kiwi-process.ts';
import { waitUntil } from '../harness/wait-until.ts';
import { previousRelease } from '../releases/release-list.ts';

/** After a later release, the feature works at once, so the test needs a newer one. */
const lastReleaseWithout = '0.3';

/** The checks of the crash test allow keys with this prefix. */
const prefix = 'barrier:feed:';

const createFeed = (node: KiwiProcess) => ask(node, 'FEED', 'CREATE', 'new', 'PREFIX', prefix);

/** A node of this release must refuse the feature while another member runs the previous one. */
export async function expectFeatureWaits(node: KiwiProcess): Promise<void> {
  if (previousRelease().number !== lastReleaseWithout) return;
  const reply = await createFeed(node);
  if (reply instanceof ErrorReply && reply.line.includes('needs every member')) return;
  throw new Error(`FEED CREATE was answered ${JSON.stringify(reply)} before the switch`);
}

export async function waitForSwitch(node: KiwiProcess): Promise<void> {
  let reply: unknown;
  await waitUntil(
    () => `FEED CREATE works after the switch, but the reply is ${JSON.stringify(reply)}`,
    async () => (reply = await createFeed(node)) === 'OK',
  );
}

/** Every node must have exactly one record of a write through each node. */
export async function expectFeatureWorks(nodes: readonly KiwiProcess[]): Promise<void> {
  const keys = nodes.map(({ port }) => `${prefix}${Date.now()}:${port}`);
  for (const [i, node] of nodes.entries()) await ask(node, 'SET', keys[i] as string, 'value');
  for (const node of nodes) {
    const records = JSON.stringify(await ask(node, 'XRANGE', '__feed__:new', '-', '+'));
    if (keys.every((key) => records.split(`"${key}"`).length === 2)) continue;
    throw new Error(`the feed at port ${node.port} has ${records} for ${keys.join(', ')}`);
  }
}
