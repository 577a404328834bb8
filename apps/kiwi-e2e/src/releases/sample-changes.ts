// The changes of shards that a release makes for its record.
import { keySlot } from '@kiwi/keyspace';
import type { ReshardChange, ReshardProgress } from '@kiwi/sharding';
import { receiptsKeptMs } from '@kiwi/state-machine';
import { waitUntil } from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';
import { operate } from '../shards/machines.ts';
import type { Command } from './stored-state.ts';

/** The record has three shards in its checkpoints, and the change to these two in its logs. */
export const shardsInTheEnd = 2;

const urlOf = ({ port }: KiwiProcess) => `http://127.0.0.1:${port}/cluster/reshard`;

async function progressOf(node: KiwiProcess): Promise<ReshardProgress> {
  return (await (await fetch(urlOf(node))).json()) as ReshardProgress;
}

const changeOf = async (node: KiwiProcess) => (await progressOf(node)).change as ReshardChange;

/** Gives slots to all processes of a node that has one shard. Database 5 has the feed. */
export async function grow(node: KiwiProcess): Promise<void> {
  await operate(node, 'pin', '5');
  await operate(node, 'reshard', String(node.ports.length), '--force');
}

/** Values for the last shard that take a move each, so that there is time to interrupt them. */
export async function ballastFor(node: KiwiProcess): Promise<Command[]> {
  const ranges = (await progressOf(node)).shards.at(-1)?.ranges ?? [];
  return Array.from({ length: 48 }, (_, n) => `ballast:${n}`)
    .filter((key) =>
      ranges.some(({ first, last }) => first <= keySlot(key) && keySlot(key) <= last),
    )
    .map((key) => ['SETRANGE', key, '600000', 'end']);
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

/** Resolves when the first slots have moved. */
export async function untilHalfway(node: KiwiProcess): Promise<void> {
  await waitUntil('slots have moved', async () => (await changeOf(node)).moved.slots > 0);
}

/** Rejects if the last slots had moved before this time, so that the kill came too late. */
export async function expectMovedSince(node: KiwiProcess, sinceMs: number): Promise<void> {
  await untilMoved(node);
  const retiringMs = receiptsKeptMs - ((await changeOf(node)).left_ms ?? 0);
  if (performance.now() - retiringMs < sinceMs) {
    throw new Error('The resharding ended before it was interrupted. Record with more ballast.');
  }
}

export async function untilMoved(node: KiwiProcess): Promise<void> {
  const hasEnded = async () => ['retiring', 'done'].includes((await changeOf(node)).phase);
  await waitUntil('all slots have moved', hasEnded, 120_000);
}
