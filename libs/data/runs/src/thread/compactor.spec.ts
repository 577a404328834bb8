import { describe, expect, it } from '@jest/globals';
import { silentLogger } from '@kiwi/kernel';
import { ManualClock } from '@kiwi/kernel/testing';
import { RecordStore } from '../index.ts';
import { commitCut, MemoryPages, tinyLimits, unpaced } from '../testing/index.ts';
import { LocalCompactor } from '../testing/local-compactor.ts';
import { put, rowsOf } from '../testing/model.ts';
import { Compactor, compactorBytes } from './compactor.ts';

/** A store whose next cut merges. */
async function dueStore() {
  const store = new RecordStore({ limits: tinyLimits });
  const section = store.section('keys');
  const pages = new MemoryPages();
  for (let n = 0; n < 100; n++) put(section, 2 * n, `key${2 * n}`, 'old value');
  await commitCut(store, pages);
  for (let n = 0; n < 100; n++) put(section, n, `key${n}`, 'new value');
  section.delete(150, 'key150');
  section.discard(90, 110);
  const rows = (await rowsOf(section)).filter(([place]) => place < 90 || place >= 110);
  const local = new LocalCompactor(() => pages);
  /** Returns the pages, after a check that they hold the records and nothing else. */
  const save = async (compactor: Compactor | null = local.compactor, next = pages.fork()) => {
    const cut = store.beginCut();
    try {
      const reopened = RecordStore.open(await cut.write(next, unpaced, compactor), next);
      expect(await rowsOf(reopened.section('keys'))).toEqual(rows);
      expect(reopened.pageNames().sort()).toEqual([...next.pages.keys()].sort());
      return next.pages;
    } finally {
      cut.abandoned();
    }
  };
  return { pages, local, save };
}

describe('a compactor', () => {
  it('writes the same pages as the cut itself', async () => {
    const { local, save } = await dueStore();
    expect(await save()).toEqual(await (await dueStore()).save(null));
    expect(new Set(local.sent)).toEqual(new Set(['changesTaken', 'summary', 'page', 'merged']));
  });

  it('has a thread, and counts its memory, only from a merge until it is idle', async () => {
    const { local, save } = await dueStore();
    const usage = () => [local.running, local.compactor.memoryBytes];
    expect(usage()).toEqual([0, 0]);
    await save();
    await save();
    expect(usage()).toEqual([1, compactorBytes]);
    await local.clock.advance(30_000);
    expect(usage()).toEqual([0, 0]);
    expect(local.warnings).toEqual([]);
  });

  it.each(['changesTaken', 'page', 'merged'])(
    'leaves merges to the cut for a while if its thread dies before %s',
    async (kind) => {
      const { local, save } = await dueStore();
      local.dies = (message) => message.kind === kind;
      await save();
      await save();
      expect([local.running, local.warnings]).toEqual([0, ['compaction_thread_failed']]);
      local.dies = () => false;
      await local.clock.advance(30_000);
      await save();
      expect(local.running).toBe(1);
    },
  );

  it('leaves the merge to the cut if no thread can start', async () => {
    const start = () => {
      throw new Error('EAGAIN');
    };
    const { save } = await dueStore();
    await save(new Compactor({ start, clock: new ManualClock(), logger: silentLogger }));
  });

  it('fails the cut with the name of a damaged page', async () => {
    const { pages, local, save } = await dueStore();
    pages.pages.get('r2')?.fill(255, 20, 21);
    const damage = { code: 'KIWI_CHECKPOINT_CORRUPT', details: { page: 'r2' } };
    await expect(save()).rejects.toMatchObject(damage);
    expect(local.warnings).toHaveLength(1);
  });

  it('fails the cut on a full disk, and serves the next one', async () => {
    const { pages, local, save } = await dueStore();
    const full = Object.assign(pages.fork(), { put: () => Promise.reject(new Error('ENOSPC')) });
    await expect(save(local.compactor, full)).rejects.toThrow('ENOSPC');
    expect(local.running).toBe(0);
    await save();
    expect([local.sent.at(-1), local.warnings]).toEqual(['merged', []]);
  });

  it('stops during a merge, and starts no other thread', async () => {
    const { local, save } = await dueStore();
    local.dies = ({ kind }) => {
      if (kind === 'page') local.compactor.stop();
      return false;
    };
    await save();
    await save();
    expect([local.running, local.warnings]).toEqual([0, []]);
  });
});
