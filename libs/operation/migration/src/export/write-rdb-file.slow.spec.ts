import { createReadStream } from 'node:fs';
import { mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { CheckpointStore } from '@kiwi/checkpoint';
import { CheckpointStorage } from '@kiwi/checkpoint-storage';
import { dataCommands } from '@kiwi/commands';
import { CommandRunner } from '@kiwi/commands/testing';
import { inMemory } from '@kiwi/keyspace';
import type { Database, Keyspace } from '@kiwi/keyspace';
import { decodeValue, readRdbInBatches, serialize } from '@kiwi/rdb';
import { encodeCommand } from '@kiwi/resp-protocol';
import { stateMachineOf } from '@kiwi/state-machine/testing';
import { appendOnlySource } from '../import/sources/append-only-source.ts';
import type { ImportRecord } from '../import/sources/import-source.ts';
import { Pace } from './pace.ts';
import { writeRdbFile } from './write-rdb-file.ts';

let folder: string;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'kiwi-export-'));
});
afterEach(() => rm(folder, { recursive: true }));

/**
 * The list and the stream have too many parts to be loaded, and their parts are out of order.
 * Each of the other collections spans several pieces of the file.
 */
function* commands(): Generator<string[]> {
  for (let i = 1; i <= 400; i++) {
    const text = `${i}`.padEnd(2100, '.');
    yield [i % 3 === 0 ? 'LPUSH' : 'RPUSH', 'list', i === 200 ? text.repeat(9) : text];
    yield ['XADD', 'stream', `${i}-1`, 'field', text.slice(0, 900)];
    yield ['SET', `key${i}`, text, 'PXAT', `${9e12 + i}`];
    yield ['HSET', 'hash', `f${i}`, text.repeat(3)];
    yield ['SADD', 'set', text.repeat(3)];
    yield ['ZADD', 'zset', `${i % 7}`, text.repeat(3)];
    if (i === 100) yield ['XGROUP', 'CREATE', 'stream', 'group', '0'];
    if (i > 100) yield ['XCLAIM', 'stream', 'group', 'c', '0', `${i}-1`, 'TIME', '5', 'FORCE'];
  }
  yield ['XTRIM', 'stream', 'MINID', '50'];
  yield ['XDEL', 'stream', '50-1', '77-1', '200-1', '201-1', '202-1', '203-1', '204-1'];
  yield ['HPEXPIREAT', 'hash', `${9e12}`, 'FIELDS', '2', 'f3', 'f399'];
  yield ['LTRIM', 'list', '20', '-20'];
  yield ['PEXPIREAT', 'list', `${9e12}`];
}

function rowsIn({ databases }: Keyspace): string[] {
  const db = databases[0] as Database;
  return [...db.keys()].map((key) => `${key} ${db.deadline(key)} ${serialize(db.peek(key) ?? '')}`);
}

async function rowsOf(batches: AsyncIterable<Iterable<ImportRecord>>): Promise<string[]> {
  const rows: string[] = [];
  for await (const batch of batches) {
    for (const record of batch) {
      if (record.kind !== 'key') continue;
      rows.push(`${record.key} ${record.deadlineMs} ${serialize(decodeValue(record))}`);
    }
  }
  return rows;
}

async function checkpointOf(keyspace: Keyspace, stateMachine = stateMachineOf(keyspace)) {
  const files = await CheckpointStorage.open({ directory: join(folder, 'node'), release: '1' });
  const store = new CheckpointStore({
    files,
    keyspace,
    stateMachine,
    release: '1',
    now: () => 0,
    wallClock: () => 0,
    nextTurn: () => Promise.resolve(),
    onReplaced: () => undefined,
  });
  await store.save({ index: 7, term: 1, membership: { index: 0, data: Uint8Array.of(7) } });
  return files;
}

it.each([null, 0])('an export has all data of a node with the budget %p', async (memoryBytes) => {
  const runner = new CommandRunner(dataCommands);
  const { keyspace } = runner;
  for (const args of commands()) runner.run(...args);
  const expected = rowsIn(keyspace);
  keyspace.diskSettings = { ...inMemory, memoryBytes };
  const files = await checkpointOf(keyspace);
  const path = join(folder, 'dump.rdb');
  const pace = new Pace();
  pace.hurry();
  const written = await writeRdbFile(files, path, () => undefined, pace);
  await files.close();
  expect(written).toMatchObject({ keys: 405, index: 7 });
  const rows = await rowsOf(readRdbInBatches(createReadStream(path)));
  expect(rows.filter((row) => !expected.includes(row)).map((row) => row.slice(0, 20))).toEqual([]);
  expect(rows).toHaveLength(405);
});

it('a checkpoint with staged keys is not exported', async () => {
  const { keyspace } = new CommandRunner(dataCommands);
  const stateMachine = stateMachineOf(keyspace);
  const move = { first: 0, last: 9, from: 1, number: 1, pieces: 1 };
  stateMachine.slots.incoming = { ...move, phase: 'staging' };
  const files = await checkpointOf(keyspace, stateMachine);
  const written = writeRdbFile(files, join(folder, 'dump.rdb'), () => undefined);
  await expect(written).rejects.toThrow('Slots are moving');
  await files.close();
  expect(await readdir(folder)).toEqual(['node']);
});

it('an append-only file that exceeds the memory is replayed on disk', async () => {
  const path = join(folder, 'appendonly.aof');
  const all = [...commands()].filter(([name]) => name !== 'XCLAIM');
  await writeFile(path, Buffer.concat(all.map((args) => encodeCommand(args))));
  const whole = await appendOnlySource(path, {});
  const bounded = await appendOnlySource(path, {}, { memoryBytes: 1000, parent: folder });
  expect(await readdir(folder)).toHaveLength(2);
  const expected = await rowsOf(whole.batches);
  const rows = await rowsOf(bounded.batches);
  expect([rows.length, rows.join() === expected.join()]).toEqual([405, true]);
  bounded.close?.();
  expect(await readdir(folder)).toEqual(['appendonly.aof']);
});
