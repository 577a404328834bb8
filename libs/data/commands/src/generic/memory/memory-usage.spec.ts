import { describe, expect, it } from '@jest/globals';
import { revision } from '@kiwi/keyspace';
import type { Revision } from '@kiwi/keyspace';
import { MemoryCheckpoint } from '@kiwi/keyspace/testing';
import { dataCommands } from '../../data-commands.ts';
import { containerOf } from '../../table/container.ts';
import { CommandRunner } from '../../testing/run.ts';
import { memoryUsage } from './memory-usage.ts';

const memory = containerOf({ name: 'memory', group: 'server', since: '', summary: '' }, [
  memoryUsage,
]);

function start(rules: Revision): CommandRunner {
  const runner = new CommandRunner([...dataCommands, memory]);
  runner.keyspace.revision = rules;
  return runner;
}

const usageOf = (runner: CommandRunner) => Number(runner.raw(2, 'MEMORY', 'USAGE', 'k').slice(1));
const names = (count: number) => Array.from({ length: count }, (_, i) => `element ${i}`);

/** The commands that add and remove elements, and what an element needs before it. */
const types: [add: string, remove: string, prefix: (name: string) => string[]][] = [
  ['RPUSH', 'RPOP', () => []],
  ['SADD', 'SREM', () => []],
  ['ZADD', 'ZREM', () => ['1.5']],
  ['HSET', 'HDEL', (name) => [name]],
];

describe.each(types)('MEMORY USAGE after %s', (add, remove, prefix) => {
  function filled(count: number, rules: Revision): CommandRunner {
    const runner = start(rules);
    runner.run(add, 'k', ...names(count).flatMap((name) => [...prefix(name), name]));
    return runner;
  }

  function restarted({ keyspace }: CommandRunner): CommandRunner {
    const checkpoint = new MemoryCheckpoint();
    const runner = start(keyspace.revision);
    checkpoint.write(keyspace.beginCut());
    checkpoint.loadInto(runner.keyspace);
    return runner;
  }

  describe.each([revision.second, revision.third, revision.fifth])('at revision %d', (rules) => {
    it.each([12, 50, 100, 700])('is the same for %i elements, whatever came before', (count) => {
      const shrunk = filled(3_000, rules);
      const removed = add === 'RPUSH' ? [`${3_000 - count}`] : names(3_000).slice(count);
      shrunk.run(remove, 'k', ...removed);
      const expected = usageOf(filled(count, rules));
      expect([usageOf(shrunk), usageOf(restarted(shrunk))]).toEqual([expected, expected]);
    });

    it.each([3, 5_000])('is near the memory that %i elements take', (count) => {
      const runner = restarted(filled(count, rules));
      // Old logs keep their figure for sorted sets, which is too low.
      const isTooLow = add === 'ZADD' && rules < revision.fifth;
      const ratio =
        usageOf(runner) / (isTooLow ? nominalBytesOf(runner) : runner.keyspace.contentBytes);
      expect(Math.abs(ratio - 1)).toBeLessThan(0.15);
    });
  });

  it('is the memory on this node in a log of the first revision', () => {
    const runner = filled(200, revision.first);
    expect(Math.abs(usageOf(runner) - nominalBytesOf(runner))).toBeLessThan(10);
    expect(usageOf(runner)).not.toBe(usageOf(filled(200, revision.second)));
  });
});

it('MEMORY USAGE is near the memory that fields with deadlines take', () => {
  const runner = start(revision.fifth);
  const pairs = names(5_000).flatMap((name) => [name, name]);
  runner.run('HSETEX', 'k', 'EX', '99', 'FIELDS', '5000', ...pairs);
  expect(Math.abs(usageOf(runner) / runner.keyspace.contentBytes - 1)).toBeLessThan(0.15);
});

/** The memory of the only key without the spare room on this node, which no reply may show. */
function nominalBytesOf({ db, keyspace }: CommandRunner): number {
  const [key = ''] = db.keys();
  const value = db.sizes.heapMemoryOf(key) > 0 ? db.peek(key) : undefined;
  const spareBytes = typeof value === 'object' ? value.heapBytes - value.memoryBytes : 0;
  return keyspace.contentBytes - spareBytes;
}
