import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { parseConfig } from '@kiwi/cluster-config';
import { realClock as clock, silentLogger } from '@kiwi/kernel';
import { realDisk as disk } from '../disk/real-disk.ts';
import { settleData } from './settle-data.ts';

let data = '';
beforeEach(() => void (data = mkdtempSync(join(tmpdir(), 'kiwi-beside-'))));
afterEach(() => rmSync(data, { recursive: true }));

function lay(name: string, content = ''): void {
  mkdirSync(dirname(join(data, name)), { recursive: true });
  writeFileSync(join(data, name), content);
}

const member = ['--cluster-enabled', '--node-id=1', '--cluster-members=1:127.0.0.1:7001'];
const start = (...flags: string[]) =>
  settleData(
    parseConfig({ env: {}, argv: [`--dir=${data}`, ...flags] }),
    { disk, clock },
    silentLogger,
  );

it.each([
  ['dump.rdb', ''],
  ['appendonly.aof', ''],
  ['appendonlydir/appendonly.aof.manifest', ''],
  ['snapshot', 'REDIS0011'],
  ['journal', '*2\r\n$6\r\nSELECT\r\n'],
  ['journals/journal.1.incr.aof', ''],
])('a new node refuses to start beside %s, and changes nothing', async (name, content) => {
  lay(name, content);
  for (const flags of [[], ['--shards=2'], member]) {
    await expect(start(...flags)).rejects.toThrow(`kiwi import ${data} --address 127.0.0.1:`);
  }
  expect(readdirSync(data)).toHaveLength(1);
  await start(`--dir=${data}/kiwi`);
});

it.each([
  ['log/CURRENT', []],
  ['shards.json', ['--shards=2']],
  ['node-1/log/CURRENT', member],
])('a node that has %s starts beside the files of Redis', async (name, flags) => {
  lay('dump.rdb');
  lay(name);
  await expect(start(...flags)).resolves.toBeUndefined();
});

it('other files do not stop a new node', async () => {
  lay('redis.conf', 'port 6379');
  lay('app.manifest');
  lay('exports/dump.rdb');
  await expect(start()).resolves.toBeUndefined();
});
