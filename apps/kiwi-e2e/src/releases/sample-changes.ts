// The changes of shards that a release makes for its record.
import { waitUntil } from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';
import { operate } from '../shards/machines.ts';

interface Change {
  readonly phase: string;
  readonly moved: { readonly slots: number };
  readonly left: { readonly slots: number };
}

/** The record has three shards in its checkpoints, and the change to these two in its logs. */
export const shardsInTheEnd = 2;

const urlOf = ({ port }: KiwiProcess) => `http://127.0.0.1:${port}/cluster/reshard`;

async function changeOf(node: KiwiProcess): Promise<Change> {
  const response = await fetch(urlOf(node));
  return ((await response.json()) as { change: Change }).change;
}

/** Gives slots to all processes of a node that has one shard. Database 5 has the feed. */
export async function grow(node: KiwiProcess): Promise<void> {
  await operate(node, 'pin', '5');
  await operate(node, 'reshard', String(node.ports.length), '--force');
}

export async function beginToShrink(node: KiwiProcess): Promise<void> {
  const response = await fetch(urlOf(node), {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ shards: shardsInTheEnd, force: true }),
  });
  const answer = await response.text();
  if (!response.ok) throw new Error(`The change was refused: ${answer}`);
}

/** Resolves when some slots have moved, and others have not. */
export async function untilHalfway(node: KiwiProcess): Promise<void> {
  await waitUntil('slots have moved', async () => (await changeOf(node)).moved.slots > 0);
  const { left } = await changeOf(node);
  if (left.slots === 0) throw new Error('The change has ended too soon for its record.');
}

export async function untilMoved(node: KiwiProcess): Promise<void> {
  const hasEnded = async () => ['retiring', 'done'].includes((await changeOf(node)).phase);
  await waitUntil('all slots have moved', hasEnded, 120_000);
}
