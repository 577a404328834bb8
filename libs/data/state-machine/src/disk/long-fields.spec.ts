import { describe, expect, it } from '@jest/globals';
import { dataCommands } from '@kiwi/commands';
import { CommandRunner } from '@kiwi/commands/testing';
import { revision } from '@kiwi/keyspace';
import { MemoryRuns, onDisk } from '@kiwi/keyspace/testing';

const text = 'x'.repeat(1024 * 1024);

function runnerWith(fields: readonly string[]): CommandRunner {
  const runner = new CommandRunner(dataCommands);
  runner.keyspace.revision = revision.fifth;
  runner.keyspace.hasSizeLimits = true;
  runner.run('HSET', 'h', ...fields.flatMap((field) => [field, text]));
  return runner;
}

describe('a write that returns fields', () => {
  const all = Array.from({ length: 66 }, (_, i) => `f${i}`);
  const repeated = all.map(() => 'f0');
  const call = (runner: CommandRunner, line: string, fields: readonly string[]) =>
    runner.run(...line.split(' '), 'FIELDS', String(fields.length), ...fields);

  it.each([
    ['HGETDEL h', all],
    ['HGETEX h EX 5', all],
    ['HGETEX h', repeated],
  ])('%s is refused beyond the limit from the fifth revision on', (line, fields) => {
    const runner = runnerWith(all);
    const { changes } = runner.keyspace;
    expect(call(runner, line, fields)).toEqual({ error: expect.stringMatching(/elements of 'h'/) });
    expect(runner.keyspace.changes).toBe(changes);
    runner.keyspace.revision = revision.fourth;
    expect(call(runner, line, fields)).toHaveLength(66);
  });

  it.each(['HGETDEL h', 'HGETEX h PXAT 1'])('%s counts a repeated field once', (line) => {
    expect(call(runnerWith(all), line, repeated)).toHaveLength(66);
  });

  it('has no such limit without a budget', () => {
    const runner = runnerWith(all);
    runner.keyspace.hasSizeLimits = false;
    expect(call(runner, 'HGETDEL h', all)).toHaveLength(66);
  });
});

it.each([
  ['HKEYS h', 0],
  ['HSTRLEN h a', 0],
  ['HRANDFIELD h 5', 0],
  ['HGETALL h', 5],
])('%s on a hash in pieces reads up to %i long values', async (line, count) => {
  const fields = ['a', 'b', 'c', 'd', 'e'];
  const runner = runnerWith([...fields, 'due']);
  const inMemory = runnerWith(fields);
  const { keyspace } = runner;
  keyspace.diskSettings = onDisk(0);
  runner.run(...'HPEXPIRE h 1 FIELDS 1 due'.split(' '));
  await new MemoryRuns().save(keyspace);
  runner.advance(5);
  const readBytes = () => keyspace.disk?.records.statistics.bytesRead ?? NaN;
  const before = readBytes();
  expect(runner.run(...line.split(' '))).toEqual(inMemory.run(...line.split(' ')));
  expect(Math.round((readBytes() - before) / text.length)).toBeLessThanOrEqual(count);
});
