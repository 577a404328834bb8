import { existsSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import { silentLogger } from '@kiwi/kernel';
import type { Logger } from '@kiwi/kernel';
import { realDisk } from '../disk/real-disk.ts';
import { deleteFormerMembers } from './former-members.ts';
import { memberDirectory } from './machine-file.ts';

const data = mkdtempSync(join(tmpdir(), 'kiwi-former-'));
afterAll(() => rmSync(data, { recursive: true }));

describe('the data of a former member', () => {
  it('stay with a warning if the disk refuses to delete them, until the next attempt', async () => {
    const folders = [1, 1_001].map((member) => memberDirectory(data, 3, member));
    for (const folder of folders) mkdirSync(folder, { recursive: true });
    const warnings: string[] = [];
    const logger: Logger = { ...silentLogger, warn: (event) => void warnings.push(event) };
    const failing = { ...realDisk, removeAll: () => Promise.reject(new Error('EIO')) };
    await deleteFormerMembers(data, 3, 1_001, failing, logger);
    expect(warnings).toEqual(['shard_data_not_deleted']);
    await deleteFormerMembers(data, 3, 1_001, realDisk, logger);
    expect(folders.map((folder) => existsSync(folder))).toEqual([false, true]);
  });
});
