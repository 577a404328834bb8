import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { listedLog } from '@kiwi/backup';
import { encodeCheckpointMeta } from '@kiwi/checkpoint';
import type { CheckpointMeta } from '@kiwi/checkpoint';
import { CheckpointStorage } from '@kiwi/checkpoint-storage';
import { release } from '@kiwi/kernel';
import { foundingSnapshot } from '@kiwi/raft-core';
import type { Entry } from '@kiwi/raft-core';
import { fenceArguments, fenceGap, onceArguments } from '@kiwi/state-machine';
import { batchEntry } from '@kiwi/state-machine/testing';
import { emptyState } from '@kiwi/state-machine';
import { locate } from './locate.ts';
import type { RestoreSource } from './restore-source.ts';

type Batch = readonly [node: number, sequence: number, args: readonly string[]];

let directory: string;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'kiwi-skipped-'));
});
afterEach(() => rm(directory, { recursive: true }));

/** The manifest of a checkpoint at entry 10, where node 1 has come to this batch. */
async function manifestWith(sequence: number, receipts: CheckpointMeta['receipts'] = null) {
  const storage = await CheckpointStorage.open({ directory, release });
  const { record: meta } = encodeCheckpointMeta({
    ...emptyState,
    release,
    receipts,
    snapshot: foundingSnapshot(10, 1, [{ id: '1', address: '' }]),
    origins: [{ node: 1, incarnation: 1, sequence }],
  });
  await (await storage.begin()).commit(meta, new Uint8Array(0));
  await storage.close();
  return readFile(join(directory, 'manifest-000000000001'));
}

/** Where `--before "DEL k"` ends. The backup has the entries from 11 on, and none before. */
async function undoneIndex(manifest: Buffer, batches: readonly Batch[]) {
  const entries = batches.map(([node, sequence, args], i): Entry => {
    const data = batchEntry([{ db: 0, args }], { node, incarnation: 1, sequence }, 11 + i, 0);
    return { index: 11 + i, term: 1, kind: 'command', data };
  });
  const checkpoint = { index: 10, term: 1, timeMs: 10 };
  const log = [{ firstIndex: 11, lastIndex: 10 + entries.length, term: 1, timeMs: 20 }];
  const source: Partial<RestoreSource> = {
    checkpoints: [checkpoint],
    log: listedLog(log),
    checkpointFile: async () => manifest,
    entriesOf: async () => entries,
    async *entries() {
      yield entries;
    },
  };
  const route = await locate(source as RestoreSource, { type: 'command', words: del });
  return route.command?.index;
}

const del = ['DEL', 'k'];
const other = ['SET', 'other', '1'];
const fence = fenceArguments({ node: 1, incarnation: 1, proxy: 0 });
const forwarded = onceArguments({
  ticket: { sender: 's', sequence: 3, firstAwaited: 1, isRetry: false },
  serialSeen: 0,
  protocol: 2,
  calls: [del],
  transaction: null,
});
const resent: readonly Batch[] = [
  [1, 6, del],
  [1, 5, other],
  [1, 6, del],
];

it.each([
  ['the second copy if the first came out of turn', 4, 13],
  ['the first copy if the batch between them is only a repetition', 5, 11],
])('undoes a resent batch at %s', async (_, lastApplied, expected) => {
  expect(await undoneIndex(await manifestWith(lastApplied), resent)).toBe(expected);
});

const [attempt, fencing, retry] = [
  [1, 8, forwarded],
  [2, 1, fence],
  [2, 2, forwarded],
] as const;

it.each([
  ['the retry if a fence came before the first attempt', 7, [fencing, attempt, retry], 13],
  ['the retry if that fence is in the checkpoint', 7 + fenceGap, [attempt, fencing, retry], 13],
  ['the first attempt if the fence came after it', 7, [attempt, fencing, retry], 11],
])('undoes a forwarded write at %s', async (_, lastApplied, batches, expected) => {
  expect(await undoneIndex(await manifestWith(lastApplied), batches)).toBe(expected);
});

const refusal = 'only repeats the command, and the backup lacks the entry that ran it';

it('refuses a batch that ran in a part of the log that the backup lacks', async () => {
  await expect(undoneIndex(await manifestWith(6), resent)).rejects.toThrow(refusal);
});

it('refuses a forwarded write that ran there', async () => {
  const manifest = await manifestWith(8, { senders: [['s', [3, 1, 1]]], dropped: [0, 0, 0] });
  await expect(undoneIndex(manifest, [fencing, retry])).rejects.toThrow(refusal);
});

it.each([
  ['cut off', (bytes: Buffer) => bytes.subarray(0, -1), 'it ends after'],
  ['changed', (bytes: Buffer) => bytes.fill(33, 100, 101), 'does not match its checksum'],
])('refuses a manifest that is %s', async (_, damage, message) => {
  await expect(undoneIndex(damage(await manifestWith(4)), resent)).rejects.toThrow(message);
});
