import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import { CpuThrottling } from './cpu-throttling.ts';
import {
  controlGroupBytes,
  dataLimitBytes,
  mappedFileBytes,
  reservedCodeBytes,
} from './system-limits.ts';

const folder = mkdtempSync(join(tmpdir(), 'kiwi-limits-'));
afterAll(() => rmSync(folder, { recursive: true }));

type Files = Readonly<Record<string, string>>;

function machine(files: Files): string {
  const root = mkdtempSync(join(folder, 'root-'));
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), `${text}\n`);
  }
  return root;
}

const limitIn = (mounts: string, groups: string, files: Files): number =>
  controlGroupBytes(
    machine({ 'proc/self/mountinfo': mounts, 'proc/self/cgroup': groups, ...files }),
  );

const version2 = '42 32 0:39 / /v2 rw shared:9 - cgroup2 cgroup2 rw';
const version1 = (top: string) => `36 32 0:33 ${top} /v1 rw - cgroup cgroup rw,cpu,memory`;

describe('the throttling of a control group', () => {
  it.each([
    ['its own', version2, '0::/a/b', 'v2/a/b/cpu.stat'],
    ['a parent', version2, '0::/a/b', 'v2/a/cpu.stat'],
    ['version 1', version1('/'), '5:cpuset:/other\n4:cpu,cpuacct:/a', 'v1/a/cpu.stat'],
  ])('is the share of the last minute, in %s', (_, mounts, groups, file) => {
    const stat = (all: number, throttled: number) => `nr_periods ${all}\nnr_throttled ${throttled}`;
    const files = { 'proc/self/mountinfo': mounts, 'proc/self/cgroup': groups };
    const root = machine({ ...files, [file]: stat(900, 900) });
    const throttling = new CpuThrottling(root);
    expect(throttling.share).toBe(0);
    writeFileSync(join(root, file), stat(1_000, 940));
    throttling.sample();
    expect(throttling.share).toBe(0.4);
    for (let i = 0; i < 6; i++) throttling.sample();
    writeFileSync(join(root, file), stat(1_100, 940));
    expect(throttling.share).toBe(0);
  });
});

describe('the memory of a control group', () => {
  it.each(['v2/memory.max', 'v2/a/memory.max', 'v2/a/memory.high', 'v2/a/b/c/memory.max'])(
    'is the lowest limit on the way to the root, here %s',
    (lowest) => {
      const others = {
        'v2/a/b/c/memory.max': 'max',
        'v2/a/b/memory.max': '900',
        'v2/a/sibling/memory.max': '1',
      };
      expect(limitIn(version2, '0::/a/b/c', { ...others, [lowest]: '500' })).toBe(500);
    },
  );

  it('is found in version 1, also beside version 2', () => {
    const files = {
      'v1/a/b/memory.limit_in_bytes': '9223372036854771712',
      'v1/a/memory.limit_in_bytes': '500',
    };
    const groups = '5:pids:/x\n4:cpu,memory:/a/b\n0::/';
    expect(limitIn(`${version2}\n${version1('/')}`, groups, files)).toBe(500);
  });

  it('includes the parents that a container of version 1 cannot see', () => {
    const files = { 'v1/memory.stat': 'rss 1\nhierarchical_memory_limit 500' };
    expect(limitIn(version1('/task/a\\040b'), '4:memory:/task/a b', files)).toBe(500);
  });

  it('is unlimited without groups, and where only those of others are visible', () => {
    const files = { 'v1/memory.limit_in_bytes': '1', 'v2/memory.max': '1' };
    expect(controlGroupBytes(machine({}))).toBe(Infinity);
    expect(limitIn(version1('/other'), '4:memory:/own', files)).toBe(Infinity);
    expect(limitIn(version2, '0::/../own', files)).toBe(Infinity);
  });
});

it.each([
  ['500       900', 500],
  ['unlimited unlimited', Infinity],
])('the limit for the data of a process is the soft one of "%s"', (limits, bytes) => {
  const text = `Max file size  7  7  bytes\nMax data size  ${limits}  bytes`;
  expect(dataLimitBytes(machine({ 'proc/self/limits': text }))).toBe(bytes);
});

it.each([
  ['7f0000000000-7f001fd00000 rwxp', 640],
  ['7f0000000000-7f0000300000 rwxp\n7f0000300000-7f0008000000 ---p', 0],
])('the mappings %j reserve %d MiB of that limit for code', (maps, mebibytes) => {
  expect(reservedCodeBytes(machine({ 'proc/self/maps': maps }))).toBe(mebibytes * 2 ** 20);
});

it('only Linux tells which resident memory holds files', () => {
  const status = 'RssAnon:\t 9 kB\nRssFile:\t 2 kB';
  expect(mappedFileBytes(machine({ 'proc/self/status': status }))).toBe(2048);
  expect(mappedFileBytes(machine({}))).toBe(0);
});
