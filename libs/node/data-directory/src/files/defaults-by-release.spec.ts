import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { parseConfig } from '@kiwi/cluster-config';
import type { Configuration } from '@kiwi/cluster-config';
import { silentLogger } from '@kiwi/kernel';
import { isProtected, reportProtection } from './defaults-by-release.ts';

let directory: string;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'kiwi-protected-'));
});
afterEach(() => rm(directory, { recursive: true }));

const configure = (...flags: string[]): Configuration =>
  parseConfig({ env: {}, argv: [`--cluster-data-dir=${directory}`, ...flags] });

describe('isProtected', () => {
  it('is true for data of this release, also after a restart', async () => {
    expect(await isProtected(configure(), true)).toBe(true);
    expect(await isProtected(configure(), false)).toBe(true);
  });

  it('is false for data of an earlier release, until the setting is set', async () => {
    expect(await isProtected(configure(), false)).toBe(false);
    expect(await isProtected(configure('--protected-mode=yes'), false)).toBe(true);
  });

  it('follows the setting', async () => {
    expect(await isProtected(configure('--protected-mode=no'), true)).toBe(false);
  });
});

describe('reportProtection', () => {
  /** The level of the line at the start, if there is one. */
  function reported(flags: string[], protectedMode: boolean, isOpen = true): string | null {
    let level: string | null = null;
    const logger = {
      ...silentLogger,
      info: () => void (level = 'info'),
      warn: () => void (level = 'warn'),
    };
    const context = { access: { defaultUser: { isOpen } }, settings: { protectedMode } };
    reportProtection(configure(...flags), context, logger);
    return level;
  }

  it('speaks up when other machines can reach a node without a password', () => {
    expect(reported(['--binding=0.0.0.0'], true)).toBe('info');
    expect(reported(['--binding=0.0.0.0'], false)).toBe('warn');
    expect(reported(['--binding=0.0.0.0', '--protected-mode=no'], false)).toBeNull();
    expect(reported(['--binding=0.0.0.0'], false, false)).toBeNull();
    expect(reported([], false)).toBeNull();
  });
});
