import { describe, expect, it } from '@jest/globals';
import { listedLog, piecesBetween } from '@kiwi/backup';
import type { StoredCheckpoint, StoredLogPiece } from '@kiwi/backup';
import type { Entry } from '@kiwi/raft-core';
import { encodeCommand } from '@kiwi/resp-protocol';
import {
  BatchBuilder,
  chunkOf,
  encodeClockEntry,
  onceArguments,
  stampBatch,
  uploadedFrame,
} from '@kiwi/state-machine';
import { locateShards } from './locate-shards.ts';
import { locate } from './locate.ts';
import { formatTime, restorePointOf } from './restore-point.ts';
import type { RestoreSource } from './restore-source.ts';
import { clusterOf } from './testing/cluster-of.ts';

/** Each entry is from the millisecond of its index. */
const piece = (firstIndex: number, lastIndex: number) => ({
  firstIndex,
  lastIndex,
  term: 1,
  timeMs: lastIndex,
});
const checkpoint = (index: number) => ({ index, term: 1, timeMs: index });

/** The node dropped the entries 21 to 30 before they were copied. */
const checkpoints = [checkpoint(10), checkpoint(38)];
const gap = { checkpoints, log: [piece(11, 20), piece(31, 40)] };

function sourceOf(catalog: {
  checkpoints: StoredCheckpoint[];
  log: StoredLogPiece[];
}): RestoreSource {
  const source: Partial<RestoreSource> = {
    checkpoints: catalog.checkpoints,
    log: listedLog(catalog.log),
    progress: null,
    entriesOf: async ({ firstIndex, lastIndex }): Promise<readonly Entry[]> =>
      Array.from({ length: lastIndex - firstIndex + 1 }, (_, i) => firstIndex + i).map((index) => ({
        index,
        term: 1,
        kind: 'command',
        data: encodeClockEntry(index),
      })),
  };
  return source as RestoreSource;
}

it.each([
  ['before a gap', 15, 10],
  ['at the last moment before a gap', 20, 10],
  ['after a gap, from the checkpoint on', 38, 38],
])('a moment %s can be restored', async (_, timeMs, index) => {
  const route = await locate(sourceOf(gap), { type: 'time', timeMs });
  expect(route.checkpoint.index).toBe(index);
});

it.each([
  ['in a gap', 25, gap],
  ['between a gap and the next checkpoint', 35, gap],
  ['in a gap that ends with a checkpoint', 35, { ...gap, log: [piece(11, 20)] }],
])('a moment %s is refused, with the last one that can be restored', async (_, timeMs, catalog) => {
  await expect(locate(sourceOf(catalog), { type: 'time', timeMs })).rejects.toThrow(
    `the entries from 21 on are missing. You can restore everything before them by --at "${formatTime(20)}".`,
  );
});

describe("with a checkpoint at Raft's own entry 38, after a gap", () => {
  /** The last write before that entry is from the millisecond 35. */
  function sourceAfter(...pieces: readonly ReturnType<typeof piece>[]): RestoreSource {
    const source = sourceOf({
      checkpoints: [checkpoint(10), { ...checkpoint(38), timeMs: 35 }],
      log: [piece(11, 20), ...pieces],
    });
    const isCommand = ({ index }: Entry) => index <= 35 || index > 38;
    return { ...source, entriesOf: async (one) => (await source.entriesOf(one)).filter(isCommand) };
  }
  const withoutCommands = { ...piece(38, 38), timeMs: 20 };

  describe.each([
    ['the last write is stored', [piece(31, 35), piece(36, 40)]],
    ['the log begins again at that entry', [piece(38, 40)]],
    ['that entry is a piece with a time from before the gap', [withoutCommands, piece(39, 40)]],
  ])('if %s', (_, pieces) => {
    it.each([35, 37])('the moment %i comes from the checkpoint', async (timeMs) => {
      const route = await locate(sourceAfter(...pieces), { type: 'time', timeMs });
      const entries = [38, 39].map((index) => ({ index }) as Entry);
      expect([route.checkpoint.index, route.cut(entries).length]).toEqual([38, 1]);
    });

    it('a moment before the last write is refused', async () => {
      await expect(locate(sourceAfter(...pieces), { type: 'time', timeMs: 34 })).rejects.toThrow(
        'the entries from 21 on are missing',
      );
    });
  });
});

it('a moment after a gap comes from a checkpoint at a later entry that is no write', async () => {
  const source = sourceOf({
    checkpoints: [checkpoint(10), { ...checkpoint(38), timeMs: 35 }],
    log: [piece(11, 20), piece(31, 35), piece(36, 40)],
  });
  const isCommand = ({ index }: Entry) => index <= 35 || index >= 38;
  const entriesOf: RestoreSource['entriesOf'] = async (one) =>
    (await source.entriesOf(one)).filter(isCommand);
  const route = await locate({ ...source, entriesOf }, { type: 'time', timeMs: 36 });
  expect([route.checkpoint.index, route.cut([{ index: 39 } as Entry])]).toEqual([38, []]);
});

it('a moment before the first write comes from a checkpoint without writes', async () => {
  const source = sourceOf({ checkpoints: [{ ...checkpoint(3), timeMs: 0 }], log: [piece(2, 9)] });
  const route = await locate(source, { type: 'time', timeMs: 1 });
  expect([route.checkpoint.index, route.cut([{ index: 4 } as Entry])]).toEqual([3, []]);
});

it('--to with a number includes this entry, and refuses one that the backup lacks', async () => {
  const routeTo = (to: string) => locate(sourceOf(gap), restorePointOf({ to }));
  const { checkpoint, cut } = await routeTo('15');
  const entries = [14, 15, 16].map((index) => ({ index }) as Entry);
  expect([checkpoint, ...cut(entries)].map(({ index }) => index)).toEqual([10, 14, 15]);
  await expect(routeTo('25')).rejects.toThrow('the entries from 21 on are missing');
  await expect(routeTo('41')).rejects.toThrow('The backup ends before entry 41.');
});

it('--to with a time includes the whole second', () => {
  expect(restorePointOf({ to: '1970-01-01T00:00:05Z' })).toEqual({ type: 'time', timeMs: 5999 });
});

/** A backup with the entries from 11 on, each in a piece of its own. */
function sourceWith(
  batches: readonly (readonly [sequence: number, frame: Buffer])[],
): RestoreSource {
  const entries = batches.map(([sequence, frame], i) => {
    const builder = new BatchBuilder();
    builder.add(0, frame, 0, frame.length);
    const data = builder.build({ node: 1, incarnation: 1, sequence }, 0);
    stampBatch(data, 11 + i, 0);
    return { index: 11 + i, kind: 'command', data: data as Uint8Array } as Entry;
  });
  const log = entries.map(({ index }) => piece(index, index));
  return {
    ...sourceOf({ checkpoints: [checkpoint(10)], log }),
    checkpointFile: async () => null,
    async *entries(pieces) {
      yield entries.filter(({ index }) => pieces.some(({ firstIndex }) => firstIndex === index));
    },
    entriesOf: async ({ firstIndex }) => entries.filter(({ index }) => index === firstIndex),
  };
}

const undoneIndex = async (source: RestoreSource, before: string) =>
  (await locate(source, restorePointOf({ before }))).command?.index;

it.each(['FLUSHALL', '13:0'])(
  '--before %s undoes the first copy of a resent batch',
  async (before) => {
    const flush = encodeCommand(['FLUSHALL']);
    const source = sourceWith([1, 2, 2].map((sequence) => [sequence, flush]));
    expect(await undoneIndex(source, before)).toBe(12);
  },
);

it('--before cuts the other shards at the time of the first copy', async () => {
  const del = encodeCommand(['DEL', 'k']);
  const set = encodeCommand(['SET', 'other', '1']);
  const resent = sourceWith([1, 2, 2].map((sequence) => [sequence, del]));
  const other = sourceWith([1, 2, 3].map((sequence) => [sequence, set]));
  const [, shard] = await locateShards(
    clusterOf([resent, other]),
    restorePointOf({ before: 'DEL k' }),
  );
  const log = await piecesBetween(other.log, 0, Infinity);
  const entries = await Promise.all(log.map((one) => other.entriesOf(one)));
  expect(shard?.route.cut(entries.flat()).map(({ index }) => index)).toEqual([11]);
});

/** A forwarded transaction with this sequence number. */
function forwarded(sequence: number, isRetry: boolean, ...calls: readonly string[]): Buffer {
  return encodeCommand(
    onceArguments({
      ticket: { sender: 'client', sequence, firstAwaited: 1, isRetry },
      serialSeen: isRetry ? 1000 : 0,
      protocol: 2,
      calls: calls.map((call) => call.split(' ')),
      transaction: { node: 1, incarnation: 1, watcher: null },
    }),
  );
}

const logOf = (...frames: readonly Buffer[]) => sourceWith(frames.map((one, i) => [i + 1, one]));

it.each(['DEL k', '13:0'])('--before %s undoes the first copy of a ticket', async (before) => {
  const source = logOf(
    forwarded(1, false, 'INCR n', 'DEL k'),
    forwarded(2, false, 'INCR n', 'DEL k'),
    forwarded(2, true, 'INCR n', 'DEL k'),
  );
  expect(await undoneIndex(source, before)).toBe(12);
});

it('--before takes the command that ran last, not the one that was repeated last', async () => {
  const first = forwarded(1, false, 'DEL k');
  const again = forwarded(1, true, 'DEL k');
  expect(await undoneIndex(logOf(first, encodeCommand(['DEL', 'k']), again), 'DEL k')).toBe(12);
});

it('--before compares all words completely', async () => {
  const long = 'k'.repeat(100);
  const commands = [`DEL ${long}a`, `DEL ${long}b`, 'DEL a b c d e f', 'DEL a b c d e g'];
  const source = logOf(...commands.map((text) => encodeCommand(text.split(' '))));
  for (const [i, text] of commands.entries()) expect(await undoneIndex(source, text)).toBe(11 + i);
});

it('--before finds a script that ran with the permissions of a user', async () => {
  const source = logOf(encodeCommand(['ACL', 'RUNAS', 'ann', 'EVALSHA', 'abc', '1', 'k']));
  expect(await undoneIndex(source, 'EVALSHA abc 1 k')).toBe(11);
});

it.each(['DEL', '14:0'])('--before %s finds a command in parts where it ran', async (before) => {
  const large = encodeCommand(['DEL', 'large']);
  const frames = [
    chunkOf(1, large, 0, 6).frame,
    encodeCommand(['DEL', 'small']),
    chunkOf(1, large, 6, 100).frame,
    uploadedFrame.of({ upload: 1 }).frame,
    // This one lacks a part, so it never ran.
    chunkOf(2, large, 0, 6).frame,
    uploadedFrame.of({ upload: 2 }).frame,
  ];
  expect(await undoneIndex(sourceWith(frames.map((frame, i) => [i + 1, frame])), before)).toBe(14);
});
