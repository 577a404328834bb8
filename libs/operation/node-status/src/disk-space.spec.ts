import { execFileSync } from 'node:child_process';
import { expect, it } from '@jest/globals';
import { diskSpace } from './disk-space.ts';

it('reports the same share as df', () => {
  const line = execFileSync('df', ['-P', '/'], { encoding: 'utf8' }).trim().split('\n')[1] ?? '';
  const share = Number(/(\d+)%/.exec(line)?.[1]);
  const { bytes, usedBytes } = diskSpace('/') ?? { bytes: 0, usedBytes: 0 };
  // df rounds up, and other processes write meanwhile.
  expect(Math.abs((100 * usedBytes) / bytes - share)).toBeLessThanOrEqual(2);
});

it('is unknown for a directory that is missing', () => {
  expect(diskSpace('/no/such/directory')).toBeNull();
});
