import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { realDisk } from '@kiwi/data-directory';
import { realClock, silentLogger } from '@kiwi/kernel';
import { ClusterSecrets } from './cluster-secrets.ts';

const [first, second] = ['first secret'.padEnd(20, '.'), 'second'.padEnd(20, '.')].map((text) =>
  text.replace(' ', '-'),
) as [string, string];

const world = { clock: realClock, disk: realDisk };

describe('the file with the secrets of a cluster', () => {
  let directory: string;
  let secretFile: string;
  let opened: ClusterSecrets | null = null;
  beforeEach(async () => {
    directory = await mkdtemp(join(tmpdir(), 'kiwi-secret-'));
    secretFile = join(directory, 'secret');
  });
  afterEach(async () => {
    opened?.stop();
    await rm(directory, { recursive: true });
  });

  const open = async (): Promise<ClusterSecrets> => {
    const settings = { secret: '', secretFile };
    return (opened = await ClusterSecrets.open(settings, silentLogger, world));
  };

  it('may begin with a byte-order mark', async () => {
    await writeFile(secretFile, `\uFEFF${first}\r\n`);
    expect((await open()).current.accepted).toEqual([first]);
  });

  it.each(['utf16le', 'latin1'] as const)('is refused in %s', async (encoding) => {
    await writeFile(secretFile, `${first}ü`, encoding);
    await expect(open()).rejects.toThrow(`${secretFile} (cluster.secret_file) is not in UTF-8`);
  });

  it('is read again, and kept when it cannot be used', async () => {
    await writeFile(secretFile, `${first}\n`);
    const secrets = await open();
    expect(secrets.current).toEqual({ accepted: [first], isRequired: true });
    await writeFile(secretFile, `${second}\n${first}\n`);
    await secrets.refresh();
    expect(secrets.current.accepted).toEqual([second, first]);
    await writeFile(secretFile, 'short');
    await secrets.refresh();
    await rm(secretFile);
    await secrets.refresh();
    expect(secrets.current.accepted).toEqual([second, first]);
  });

  it.each([
    [null, /cannot be read: there is no such file$/],
    [' \n', /is empty$/],
    ['short', /has a secret of fewer than 16 characters$/],
    [`${first}\n`.repeat(5), /has more than 4 secrets$/],
  ])('ends the start when it holds %j', async (text, problem) => {
    if (text !== null) await writeFile(secretFile, text);
    await expect(open()).rejects.toThrow(problem);
    await expect(open()).rejects.toThrow(secretFile);
  });
});
