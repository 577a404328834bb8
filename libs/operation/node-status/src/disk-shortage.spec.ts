import { describe, expect, it } from '@jest/globals';
import { diskShortage } from './disk-watch.ts';

const megabyte = 2 ** 20;
const healthy = {
  dirtyBytes: megabyte,
  backlog: 1,
  checkpointBytes: 1e12,
  failure: null,
  freeBytes: 1e9,
};

describe('A node on disk', () => {
  it('needs room for a merge, but not for a second checkpoint', () => {
    expect(diskShortage(healthy)).toBeNull();
    expect(diskShortage({ ...healthy, freeBytes: 100 * megabyte })).toMatch(/may need/);
    expect(
      diskShortage({ ...healthy, freeBytes: 4 * megabyte, checkpointBytes: megabyte }),
    ).toBeNull();
  });

  it('takes no more data once changes pile up behind a failed checkpoint', () => {
    const failed = { ...healthy, failure: 'EIO', freeBytes: null };
    expect(diskShortage(failed)).toBeNull();
    expect(diskShortage({ ...failed, backlog: 2 })).toBe('checkpoints fail: EIO');
    expect(diskShortage({ ...healthy, backlog: 2 })).toBeNull();
  });
});
