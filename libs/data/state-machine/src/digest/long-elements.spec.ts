import { describe, expect, it } from '@jest/globals';
import { dataCommands } from '@kiwi/commands';
import { CommandRunner } from '@kiwi/commands/testing';
import { revision } from '@kiwi/keyspace';
import type { Keyspace } from '@kiwi/keyspace';
import { MemoryRuns, onDisk } from '@kiwi/keyspace/testing';
import { areaCount, digestStep, startOf } from './digest-step.ts';

const count = 30;
const elementBytes = 140_000;

function* roundOf(keyspace: Keyspace) {
  for (let from = startOf(0); from.area < areaCount;) {
    const step = digestStep({ keyspace, scripts: null, users: { all: [] } }, from);
    yield step;
    from = step.next;
  }
}

describe.each(['HSET', 'ZADD', 'SADD', 'RPUSH'])('the digest of long elements of %s', (add) => {
  function filled(changed = -1): Keyspace {
    const runner = new CommandRunner(dataCommands);
    runner.keyspace.revision = revision.fifth;
    for (let i = 0; i < count; i++) {
      const text = `${i}`.padEnd(elementBytes, 'x') + (i === changed ? 'a' : 'b');
      runner.run(add, 'k', ...(add === 'HSET' || add === 'ZADD' ? [`${i}`] : []), text);
    }
    return runner.keyspace;
  }

  it('reads few of them in a step, and is the same as in memory', async () => {
    const keyspace = filled();
    const expected = [...roundOf(keyspace)];
    keyspace.diskSettings = onDisk(0);
    await new MemoryRuns().save(keyspace);
    const readBytes = () => keyspace.disk?.records.statistics.bytesRead ?? NaN;
    let before = readBytes();
    for (const step of roundOf(keyspace)) {
      expect(step).toEqual(expected.shift());
      expect(readBytes() - before).toBeLessThan((count * elementBytes) / 2);
      before = readBytes();
    }
  });

  it('covers the last byte of the last one', () => {
    expect([...roundOf(filled(count - 1))]).not.toEqual([...roundOf(filled())]);
  });
});
