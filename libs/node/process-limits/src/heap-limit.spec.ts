import { totalmem } from 'node:os';
import { describe, expect, it } from '@jest/globals';
import { configuredHeapBytes, heapLimitBytes, startFlags } from './heap-limit.ts';

const mebibyte = 1024 * 1024;

describe('the configured size of the heap', () => {
  it.each([
    [[], '', null],
    [[], '--max-old-space-size=0', null],
    [['--enable-source-maps'], '--max_old_space_size=100', 100],
    [[], '"--max-old-space-size=100"', 100],
    [['--max-old-space-size=1', '--max-old-space-size=2'], '--max-old-space-size=3', 2],
  ])('of %j with NODE_OPTIONS=%s is %p MiB', (execArgv, options, size) => {
    expect(configuredHeapBytes(startFlags(execArgv, options))).toBe(size && size * mebibyte);
  });

  it.each(['=', ' '])('follows a percentage behind "%s", which overrides any size', (between) => {
    const options = `--max-old-space-size-percentage${between}2.5`;
    const bytes = configuredHeapBytes(startFlags(['--max-old-space-size=9999999'], options));
    expect(bytes).toBeGreaterThan(0);
    expect(bytes).toBeLessThanOrEqual(totalmem() / 40);
  });
});

describe('the heap for long-lived objects, where V8 has 320 MiB in all', () => {
  it.each([
    ['', 300],
    ['--max-old-space-size=128', 128],
    ['--max-old-space-size=296 --max-semi-space-size=8', 296],
    ['--max-semi-space-size=64', 128],
    ['--max-semi-space-size=40', 128],
    // These flags have not reached V8, as when a program changes NODE_OPTIONS while it runs.
    ['--max-old-space-size=9000 --max-semi-space-size=8', 296],
    ['--max-old-space-size=9000', 300],
    ['--max-semi-space-size=512', 300],
  ])('with "%s" is %p MiB', (flags, size) => {
    expect(heapLimitBytes(flags, 320 * mebibyte)).toBe(size * mebibyte);
  });
});
