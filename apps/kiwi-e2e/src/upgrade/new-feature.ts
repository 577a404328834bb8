// A rule that the previous release lacks, and that waits for the switch: all NaNs look alike.
import { ask } from '../harness/ask.ts';
import type { KiwiProcess } from '../harness/kiwi-process.ts';
import { waitUntil } from '../harness/wait-until.ts';
import { previousRelease } from '../releases/release-list.ts';

/** After a later release, the feature works at once, so the test needs a newer one. */
const lastReleaseWithout = '1.0';

/** The checks of the crash test allow keys with this prefix. */
const keyOf = ({ port }: KiwiProcess): string => `barrier:{nan}:${port}`;

/** Each member computes this text itself. Before the switch, it has a sign on every processor. */
const script = `local text = tostring(-math.abs(0/0)) redis.call('SET', KEYS[1], text) return text`;
const [formerText, newText] = ['-nan', 'nan'];

const storeNan = (node: KiwiProcess) => ask(node, 'EVAL', script, '1', keyOf(node));

/** A node of this release must keep the former rule while another member runs the previous one. */
export async function expectFeatureWaits(node: KiwiProcess): Promise<void> {
  if (previousRelease().number !== lastReleaseWithout) return;
  const reply = await storeNan(node);
  if (reply !== formerText) throw new Error(`NaN was ${JSON.stringify(reply)} before the switch`);
}

export async function waitForSwitch(node: KiwiProcess): Promise<void> {
  let reply: unknown;
  await waitUntil(
    () => `NaN is ${newText} after the switch, but the reply is ${JSON.stringify(reply)}`,
    async () => (reply = await storeNan(node)) === newText,
  );
}

/** Every node must have the new text after a write through each node. */
export async function expectFeatureWorks(nodes: readonly KiwiProcess[]): Promise<void> {
  for (const writer of nodes) {
    const texts = [await storeNan(writer)];
    for (const node of nodes) texts.push(await ask(node, 'GET', keyOf(writer)));
    if (texts.every((text) => text === newText)) continue;
    throw new Error(`a NaN through port ${writer.port} became ${JSON.stringify(texts)}`);
  }
}
