import { expect, it } from '@jest/globals';
import { lessIoThreads } from './thread-memory.ts';

const mebibyte = 1024 * 1024;
const factsOf = (size: number) => ({ memoryBytes: size * mebibyte, heapLimitBytes: 2 ** 27 });

it('takes nothing for the main thread, however small the machine is', () => {
  expect(lessIoThreads(factsOf(100), 1)).toEqual(factsOf(100));
});

it('counts the threads of all shards against the machine', () => {
  expect(lessIoThreads(factsOf(2048), 3, 4)).toMatchObject({
    memoryBytes: (2048 - 32) * mebibyte,
    sharedMemoryBytes: (2048 - 128) * mebibyte,
  });
});

it('refuses too many, and names a number that fits', () => {
  expect(() => lessIoThreads(factsOf(400), 32)).toThrow('Set it to at most 13,');
  expect(lessIoThreads(factsOf(400), 13).memoryBytes).toBe(208 * mebibyte);
  expect(() => lessIoThreads(factsOf(1024), 8, 4)).toThrow('at most 2,');
});

it('counts the range for compiled code where a limit does', () => {
  const facts = { ...factsOf(400), threadCodeBytes: 64 * mebibyte };
  expect(() => lessIoThreads(facts, 4)).toThrow('takes 80 MiB. Set it to at most 3,');
});
