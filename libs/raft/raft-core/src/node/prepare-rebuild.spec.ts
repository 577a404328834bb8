import { describe, expect, it } from '@jest/globals';
import { MemoryLogStorage } from '../memory/memory-log-storage.ts';
import { prepareRebuild } from './prepare-rebuild.ts';

describe('prepareRebuild', () => {
  it('stores the point, and refuses a log that has been used', async () => {
    const storage = new MemoryLogStorage();
    await prepareRebuild(storage, { term: 3, commitIndex: 9 });
    await expect(prepareRebuild(storage, { term: 4, commitIndex: 10 })).rejects.toThrow('used');
    const { hardState } = await storage.open();
    expect(hardState).toEqual({ term: 3, votedFor: '(rebuilding to 9@3)', commitIndex: 0 });
  });

  it.each([0, 1.5, NaN])('refuses the index %d', async (commitIndex) => {
    const prepared = prepareRebuild(new MemoryLogStorage(), { term: 1, commitIndex });
    await expect(prepared).rejects.toThrow('commitIndex');
  });
});
