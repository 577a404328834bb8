import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { parseConfig } from '@kiwi/cluster-config';
import type { Configuration } from '@kiwi/cluster-config';
import { silentLogger } from '@kiwi/kernel';
import { realDisk } from '../disk/real-disk.ts';
import { protectAfterRollback, reportProtection } from './defaults-by-release.ts';

let directory: string;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'kiwi-protected-'));
});
afterEach(() => rm(directory, { recursive: true }));

const configure = (...flags: string[]): Configuration =>
  parseConfig({ env: {}, argv: [`--cluster-data-dir=${directory}`, ...flags] });

it('leaves the file by which release 1.4 knows a protected node', async () => {
  await protectAfterRollback(directory, realDisk);
  expect(await readdir(directory)).toEqual(['protected']);
});

describe('reportProtection', () => {
  /** The level of the line at the start, if there is one. */
  function reported(flags: string[], protectedMode: boolean, isOpen = true): string | null {
    let level: string | null = null;
    const logger = {
      ...silentLogger,
      info: () => void (level = 'info'),
    };
    const context = { access: { defaultUser: { isOpen } }, settings: { protectedMode } };
    reportProtection(configure(...flags), context, logger);
    return level;
  }

  it('speaks up when other machines can reach a node without a password', () => {
    expect(reported(['--binding=0.0.0.0'], true)).toBe('info');
    expect(reported(['--binding=0.0.0.0', '--protected-mode=no'], false)).toBeNull();
    expect(reported(['--binding=0.0.0.0'], true, false)).toBeNull();
    expect(reported([], true)).toBeNull();
  });
});
