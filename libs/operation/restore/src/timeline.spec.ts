import { describe, expect, it } from '@jest/globals';
import { listedLog, piecesBetween } from '@kiwi/backup';
import type { Progress, StoredLogPiece } from '@kiwi/backup';
import type { Entry } from '@kiwi/raft-core';
import { encodeClockEntry } from '@kiwi/state-machine';
import type { LocatedShard } from './consistent-cut.ts';
import { locateShards } from './locate-shards.ts';
import type { RestoreSource } from './restore-source.ts';
import { restoredMoment } from './restored-moment.ts';
import { formatTime } from './restore-point.ts';
import { clusterOf } from './testing/cluster-of.ts';

const ms = (second: number) => 1_800_000_000_000 + second * 1000;
const hour = 3600;

/** A backup that begins at second 0. Its entries, from 1 on, have the given seconds. */
function backupOf(seconds: readonly number[], pieceSize = 2, progress: Progress | null = null) {
  const entries = seconds.map((second, i): Entry => ({
    index: i + 1,
    term: 1,
    kind: 'command',
    data: encodeClockEntry(ms(second)),
  }));
  const log: StoredLogPiece[] = [];
  for (let at = 0; at < seconds.length; at += pieceSize) {
    const lastIndex = Math.min(at + pieceSize, seconds.length);
    log.push({ firstIndex: at + 1, lastIndex, term: 1, timeMs: ms(seconds[lastIndex - 1] ?? 0) });
  }
  const checkpoint = { index: 0, term: 1, timeMs: ms(0) };
  const source: Partial<RestoreSource> = {
    progress,
    checkpoints: [checkpoint],
    log: listedLog(log),
    entriesOf: async ({ firstIndex, lastIndex }) => entries.slice(firstIndex - 1, lastIndex),
    checkpointFile: async () => null,
    async *entries() {
      yield entries;
    },
  };
  return source as RestoreSource;
}

const at = (sources: readonly RestoreSource[], second: number, orEarlier = false) =>
  locateShards(clusterOf(sources), { type: 'time', timeMs: ms(second) }, orEarlier);

async function lastEntryAt(source: RestoreSource, second: number, orEarlier = false) {
  const [{ route }] = (await at([source], second, orEarlier)) as [LocatedShard];
  const entries = await Promise.all(route.log.map((piece) => source.entriesOf(piece)));
  return route.cut(entries.flat()).length;
}

describe.each([1, 2, 3, 100])('With pieces of %i entries, --at', (size) => {
  const ahead = backupOf([1, 2, hour + 3, hour + 4, 6, 7, 8, 9, 10], size);

  it('goes on past a clock that was ahead', async () => {
    expect(await lastEntryAt(ahead, 8)).toBe(7);
  });

  it('stops before a clock that was behind later', async () => {
    const behind = backupOf([1, 2, 3, 4, 5, 6 - hour, 7 - hour, 8, 9], size);
    expect(await lastEntryAt(behind, 2.5)).toBe(2);
  });

  it('refuses a time at which the clock was ahead', async () => {
    await expect(at([ahead], 4)).rejects.toThrow('It is at or after entry 2.');
    expect(await lastEntryAt(ahead, 4, true)).toBe(2);
  });

  it('does not take a clock that was ahead for a backup that goes further', async () => {
    await expect(at([ahead], 20)).rejects.toThrow(`complete only up to ${formatTime(ms(10))}`);
  });

  it('includes nothing later when the clocks of two leaders differ a little', async () => {
    expect(await lastEntryAt(backupOf([1, 2, 2.4, 2.1, 2.5, 3], size), 2.2)).toBe(2);
  });
});

it('--at finds every entry of a piece that has another one within it', async () => {
  const seconds = [1, 2, 3, 4, 5, 6, 7, 8];
  const plain = backupOf(seconds, 8);
  const inner = { firstIndex: 5, lastIndex: 6, term: 1, timeMs: ms(6) };
  const nested = { ...plain, log: listedLog([...(await piecesBetween(plain.log, 0, 8)), inner]) };
  for (const second of seconds) expect(await lastEntryAt(nested, second)).toBe(second);
});

it('--at refuses a time that the clock has passed twice', async () => {
  const twice = backupOf([1, 2, 3, 4, 5, 6, 1.5, 2.5, 3.5, 4.5], 1);
  await expect(at([twice], 3.2)).rejects.toThrow('It is at or after entry 3 or 8.');
});

describe('The end of a backup', () => {
  const busy = backupOf([1, 5, 9]);
  const behind = backupOf([2, 4]);
  const idle = backupOf([2, 4], 2, { index: 2, timeMs: ms(10) });
  const momentOf = async (sources: readonly RestoreSource[]) =>
    restoredMoment(await locateShards(clusterOf(sources), { type: 'end' }), ms(9));

  it('limits --at, unless an earlier moment is accepted', async () => {
    await expect(at([behind], 8)).rejects.toThrow(
      `The backup is known to be complete only up to ${formatTime(ms(4))}, which is before`,
    );
    await expect(at([busy, behind], 8)).rejects.toThrow(/^Shard 1: /);
    expect(restoredMoment(await at([behind], 8, true), ms(4)).remarks).toEqual([
      `The data are known to be complete only up to ${formatTime(ms(4))}.`,
    ]);
  });

  it('is that of the shard that ends first', async () => {
    expect(await momentOf([busy, behind])).toEqual({
      timeMs: ms(4),
      remarks: [
        `Shard 1 is known to be complete only up to ${formatTime(ms(4))}.`,
        expect.stringContaining(`also has writes up to ${formatTime(ms(9))}`),
      ],
    });
  });

  it('is not that of the last write to an idle shard', async () => {
    expect(await momentOf([busy, idle])).toEqual({ timeMs: ms(9), remarks: [] });
    expect(await lastEntryAt(idle, 8)).toBe(2);
  });

  it('is missed when the last pieces are gone', async () => {
    const shortened = backupOf([2, 4], 2, { index: 5, timeMs: ms(10) });
    await expect(momentOf([shortened])).rejects.toThrow('the entries from 3 on are missing');
    await expect(at([shortened], 8)).rejects.toThrow('the entries from 3 on are missing');
  });
});
