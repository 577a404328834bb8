import { expect, it } from '@jest/globals';
import { HashValue } from '@kiwi/datatypes';
import { decodeValue, RdbFileWriter, readRdb } from './index.ts';

it('runs the example of the README', async () => {
  const writer = new RdbFileWriter();
  const user = new HashValue();
  user.set('name', 'Alice');
  writer.key(0, 'user:1', user, null);
  writer.key(0, 'session', 'abc', 1_900_000_000_000);
  const file = [writer.take(), writer.end()];

  const found = [];
  for await (const record of readRdb(file)) {
    if (record.kind === 'key') found.push([record.key, record.deadlineMs, decodeValue(record)]);
  }
  expect(found).toEqual([
    ['user:1', null, expect.any(HashValue)],
    ['session', 1_900_000_000_000, 'abc'],
  ]);
});
