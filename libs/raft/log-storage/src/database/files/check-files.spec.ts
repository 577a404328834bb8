import { cp, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { Level } from 'level';
import { checkFiles } from './check-files.ts';
import { firstDamageOfTable, LogFileReader } from './leveldb-files.ts';

/**
 * Length of a table's footer. The bytes between its numbers and its magic number have no meaning.
 */
const footerBytes = 48;
const valueBytes = 3000;
const count = 200;

let directory: string;
let table: Buffer;
let log: Buffer;

/** A database with tables and a log of many blocks, as another program might write it. */
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'kiwi-leveldb-files-'));
  for (let run = 0; run < 2; run++) {
    const database = new Level<string, Buffer>(directory, {
      valueEncoding: 'buffer',
      compression: false,
    });
    for (let i = 0; i < count; i++) {
      await database.put(`key ${run} ${i}`, Buffer.alloc(valueBytes, `value ${i}.`));
    }
    await database.put(`long ${run}`, Buffer.alloc(100_000, 'long.'));
    await database.close();
  }
  const newest = async (extension: string) => {
    const names = (await readdir(directory)).filter((name) => name.endsWith(extension)).sort();
    return readFile(join(directory, names.at(-1) ?? ''));
  };
  table = await newest('.ldb');
  log = await newest('.log');
});
afterAll(async () => {
  await rm(directory, { recursive: true });
});

/** Reads in chunks that end within blocks. */
function readLogFile(bytes: Buffer) {
  const records: Buffer[] = [];
  const reader = new LogFileReader((record) => records.push(record));
  for (let at = 0; at < bytes.length; at += 50_001) reader.write(bytes.subarray(at, at + 50_001));
  return { ...reader.end(), records };
}

function flipped(bytes: Buffer, at: number, bit: number): Buffer {
  const changed = Buffer.from(bytes);
  changed.writeUInt8(changed.readUInt8(at) ^ (1 << bit), at);
  return changed;
}

const bit = fc.nat({ max: 7 });

describe('The check of LevelDB’s files', () => {
  it('finds nothing in undamaged files', async () => {
    expect(await checkFiles(directory)).toEqual([]);
    expect(firstDamageOfTable(table)).toBeNull();
    expect(readLogFile(log)).toMatchObject({ damagedAt: null, tornAt: null });
    expect(readLogFile(log).records).toHaveLength(count + 1);
  });

  it('finds nothing in an empty directory', async () => {
    expect(await checkFiles(join(directory, 'missing'))).toEqual([]);
  });

  it('finds every changed bit of the blocks of a table', async () => {
    await fc.assert(
      fc.property(fc.nat({ max: table.length - footerBytes - 1 }), bit, (at, which) => {
        expect(firstDamageOfTable(flipped(table, at, which))).not.toBeNull();
      }),
    );
  });

  it('finds a truncated table', async () => {
    await fc.assert(
      fc.property(fc.nat({ max: table.length - 1 }), (length) => {
        expect(firstDamageOfTable(table.subarray(0, length))).not.toBeNull();
      }),
    );
  });

  it('finds every changed bit of a log before its last record', async () => {
    const lastRecordBytes = 100_000 + 500;
    await fc.assert(
      fc.property(fc.nat({ max: log.length - lastRecordBytes }), bit, (at, which) => {
        const { damagedAt } = readLogFile(flipped(log, at, which));
        // Up to six meaningless bytes may follow the last fragment of a block.
        const isPadding = (at % 32_768) + 6 >= 32_768;
        expect(damagedAt !== null || isPadding).toBe(true);
        if (damagedAt !== null) expect(damagedAt).toBeLessThanOrEqual(at);
      }),
    );
  });

  it('treats a log that ends anywhere as one whose process died, and keeps the records before', async () => {
    const whole = readLogFile(log).records;
    await fc.assert(
      fc.property(fc.nat({ max: log.length }), (length) => {
        const { records, damagedAt } = readLogFile(log.subarray(0, length));
        expect(damagedAt).toBeNull();
        expect(records.length).toBeGreaterThanOrEqual(Math.floor(length / (valueBytes + 100)) - 33);
        expect(records.every((record, i) => record.equals(whole[i] ?? record))).toBe(true);
      }),
    );
  });

  it('treats the rest of the last write after a crash of the machine as a torn end', () => {
    const lastRecordAt = log.length - 100_100;
    const zeros = Buffer.from(log).fill(0, lastRecordAt);
    expect(readLogFile(zeros)).toMatchObject({ damagedAt: null });
    expect(readLogFile(zeros).tornAt).not.toBeNull();
    // A write that spans several blocks may lack one in the middle.
    const hole = Buffer.from(log).fill(0, lastRecordAt + 40_000, lastRecordAt + 60_000);
    expect(readLogFile(hole)).toMatchObject({ damagedAt: null });
    expect(readLogFile(hole).tornAt).not.toBeNull();
  });

  it('checks only the files that LevelDB uses', async () => {
    const copy = await mkdtemp(join(tmpdir(), 'kiwi-leveldb-files-'));
    try {
      await cp(directory, copy, { recursive: true });
      await writeFile(join(copy, '000999.ldb'), 'a table that a crash cut short');
      await writeFile(join(copy, '000001.log'), log.subarray(5000));
      expect(await checkFiles(copy)).toEqual([]);
    } finally {
      await rm(copy, { recursive: true });
    }
  });
});

it('passes on the records of a log file before its end, so that its size does not matter', () => {
  let records = 0;
  new LogFileReader(() => (records += 1)).write(log);
  expect(records).toBe(count);
});
