import { describe, expect, it } from '@jest/globals';
import { dataCommands } from '@kiwi/commands';
import { CommandRunner } from '@kiwi/commands/testing';
import { revision } from '@kiwi/keyspace';
import { MemoryRuns, onDisk } from '@kiwi/keyspace/testing';

const names = Array.from({ length: 1500 }, (_, i) => `${i}`.padEnd(200, 'x'));

describe.each([
  ['HSET', names.flatMap((name) => [name, '1']), 'HGETALL k'],
  ['SADD', names, 'SMEMBERS k'],
  ['ZADD', names.flatMap((name, i) => [`${i % 7}`, name]), 'ZRANGE k 0 -1 WITHSCORES'],
])('a large value of %s that moves to disk', (add, elements, read) => {
  function filled(hasBudget: boolean): CommandRunner {
    const runner = new CommandRunner(dataCommands);
    runner.keyspace.revision = revision.fifth;
    runner.run(add, 'k', ...elements);
    if (hasBudget) runner.keyspace.diskSettings = { ...onDisk(0), movedPerStep: 100 };
    runner.keyspace.settle();
    return runner;
  }

  it('takes several steps, and is copied once', () => {
    const { keyspace } = filled(true);
    const writtenBytes = () => keyspace.disk?.records.statistics.dirtyBytes ?? NaN;
    const steps = [writtenBytes()];
    while (keyspace.disk?.isMoving) {
      const before = writtenBytes();
      keyspace.tidy();
      steps.push(writtenBytes() - before);
    }
    expect(steps.length).toBeGreaterThan(3);
    expect(steps.at(-1)).toBeLessThan(writtenBytes() / 4);
  });

  it.each([read, `${add} k 0 0`, 'DEL k', 'RENAME k o;RENAME o k', `FLUSHDB;${add} k 0 0`])(
    'is right after %s in between',
    async (lines) => {
      const moving = filled(true);
      const plain = filled(false);
      expect(moving.keyspace.disk?.isMoving).toBe(true);
      for (const args of lines.split(';').map((line) => line.split(' '))) {
        expect(moving.run(...args)).toEqual(plain.run(...args));
      }
      const runs = new MemoryRuns();
      await runs.save(moving.keyspace);
      runs.loadInto(moving.keyspace);
      expect(moving.run(...read.split(' '))).toEqual(plain.run(...read.split(' ')));
    },
  );
});
