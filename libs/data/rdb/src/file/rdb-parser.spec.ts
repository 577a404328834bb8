import { describe, expect, it } from '@jest/globals';
import { deserialize, serializeForRedis7 } from '../payload/value-payload.ts';
import { crc64 } from '../primitives/crc64.ts';
import { RdbWriter } from '../primitives/rdb-writer.ts';
import { sampleFile, sampleValues } from '../testing/samples.ts';
import { moduleId } from '../values/module-fields.ts';
import { decodeValue, payloadOf, recordOfPayload } from './decode-value.ts';
import { RdbParser } from './rdb-parser.ts';
import type { RdbRecord } from './rdb-record.ts';

/** Reads a file that arrives in pieces of this size. */
function recordsOf(file: Buffer, pieceBytes = file.length): RdbRecord[] {
  const parser = new RdbParser();
  const records: RdbRecord[] = [];
  for (let at = 0; at < file.length; at += pieceBytes) {
    parser.feed(file.subarray(at, at + pieceBytes));
    for (let record = parser.next(); record !== null; record = parser.next()) records.push(record);
  }
  parser.end();
  return records;
}

function errorOf(file: Buffer): string {
  try {
    for (const record of recordsOf(file)) if (record.kind === 'key') decodeValue(record);
  } catch (error) {
    return (error as Error).message;
  }
  return 'no error';
}

/** A file with records that Kiwi does not write. */
function fileOf(write: (writer: RdbWriter) => void, header = 'REDIS0011'): Buffer {
  const writer = new RdbWriter();
  writer.bytes(header);
  write(writer);
  writer.byte(255);
  writer.uint64(crc64(writer.take()));
  return writer.take();
}

describe('An RDB file', () => {
  it.each([1, 7, 4096, 1e9])('has the same records in pieces of %d bytes', (pieceBytes) => {
    const keys = recordsOf(sampleFile(), pieceBytes).filter((record) => record.kind === 'key');
    const expected = sampleValues().map(([key, value], i) => [
      key,
      i % 2 === 0 ? null : 5e12 + i,
      serializeForRedis7(value),
    ]);
    expect(
      keys.map((record) => [
        record.key,
        record.deadlineMs,
        serializeForRedis7(decodeValue(record)),
      ]),
    ) //
      .toEqual(expected);
    expect(keys.every(({ database }) => database === 3)).toBe(true);
  });

  it('gives payloads for RESTORE', () => {
    for (const record of recordsOf(sampleFile())) {
      if (record.kind !== 'key') continue;
      const value = deserialize(payloadOf(record).toString('latin1'));
      expect(value === null ? null : serializeForRedis7(value)).toBe(
        serializeForRedis7(decodeValue(record)),
      );
    }
  });

  it('tells about functions, sizes, and how keys are used', () => {
    const file = fileOf((writer) => {
      writer.byte(245);
      writer.string('#!lua name=one');
      for (const byte of [254, 2, 251, 3, 1, 244, 5, 2, 0]) writer.byte(byte);
      writer.byte(253);
      writer.uint32(1_800_000_000);
      for (const byte of [248, 9, 0]) writer.byte(byte);
      for (const text of ['a', '1']) writer.string(text);
      for (const byte of [249, 200, 0]) writer.byte(byte);
      for (const text of ['b', '2']) writer.string(text);
    });
    const common = { kind: 'key', database: 2, type: 0 };
    expect(recordsOf(file)).toMatchObject([
      { kind: 'function', source: '#!lua name=one' },
      { kind: 'sizes', database: 2, keys: 3, expiring: 1 },
      { ...common, key: 'a', deadlineMs: 1.8e12, idleSeconds: 9, frequency: null },
      { ...common, key: 'b', deadlineMs: null, idleSeconds: null, frequency: 200 },
    ]);
  });

  it('names the data of modules, and goes on after it', () => {
    const data = (writer: RdbWriter) => {
      writer.size(moduleId('TSDB-TYPE', 3));
      for (const byte of [1, 5, 2, 6, 3, 0, 0, 0, 0, 4, 0, 0, 0, 0, 0, 0, 0, 0, 5]) {
        writer.byte(byte);
      }
      writer.string('{"a":1}');
      writer.byte(0);
    };
    const file = fileOf((writer) => {
      writer.byte(247);
      data(writer);
      writer.byte(7);
      writer.string('document');
      data(writer);
      for (const byte of [0, 1, 97, 1, 98]) writer.byte(byte);
    });
    expect(recordsOf(file, 1)).toMatchObject([
      { kind: 'module', module: 'TSDB-TYPE', key: null },
      { kind: 'module', module: 'TSDB-TYPE', key: 'document' },
      { kind: 'key', key: 'a' },
    ]);
  });

  it('may be of Valkey 9, with deadlines of fields', () => {
    const file = fileOf((writer) => {
      writer.byte(22);
      for (const text of ['hash', 2, 'f', 'v'] as const) {
        if (typeof text === 'number') writer.size(text);
        else writer.string(text);
      }
      writer.uint64(5_000_000_000_000n);
      for (const text of ['g', 'w']) writer.string(text);
      writer.uint64(-1n);
    }, 'VALKEY080');
    const [record] = recordsOf(file, 1);
    if (record?.kind !== 'key') throw new Error('no key');
    const value = deserialize(payloadOf(record).toString('latin1'));
    if (typeof value !== 'object' || value?.type !== 'hash') throw new Error('no hash');
    expect([value.get('f'), value.deadlineOf('f')]).toEqual(['v', 5e12]);
    expect([value.get('g'), value.deadlineOf('g')]).toEqual(['w', undefined]);
  });
});

describe('What Kiwi lacks', () => {
  const hex = (text: string) => Buffer.from(text.replaceAll(' ', ''), 'hex').toString('latin1');
  /** A file with these bytes, and then the key `z`. */
  const fileWith = (bytes: string, header: string) =>
    fileOf((writer) => writer.bytes(hex(`${bytes} 00 017a 0176`)), header);
  const next = { kind: 'key', key: 'z', deadlineMs: null };

  it.each([
    ['a short string', '01 00 00 03 0178'],
    ['an index for insertions', '02 01 4045 00 03 0170 01 00 08 6c6f6e6765727374'],
    ['numbers', '02 00 06 01 0c00000000000000 81000000174876e800 02 000000000000f83f'],
  ])('is named, and the next key follows: an array with %s', (_, value) => {
    expect(recordsOf(fileWith(`fc 0000000000000100 1c 0161 ${value}`, 'REDIS0014'), 1)).toEqual([
      { kind: 'unsupported', what: 'an array', database: 0, key: 'a' },
      expect.objectContaining(next),
    ]);
  });

  it('is named after its key if a module has attached it', () => {
    expect(
      recordsOf(fileWith('f3 01 01020304 0205 00 00 0161 0176', 'REDIS0013'), 1),
    ).toMatchObject([
      { kind: 'key', key: 'a' },
      { kind: 'unsupported', what: 'metadata of a module', key: 'a' },
      next,
    ]);
  });

  it("does not include Valkey's record of a slot migration", () => {
    expect(recordsOf(fileWith('f3 036a6f62 01 05 4100', 'VALKEY080'), 1)).toMatchObject([next]);
  });

  it.each([
    ['16 0168 02 810000048c27395000 0166 0176 00 0167 0177'],
    ['17 0168 1f 1f000000 0600 816602 817602 f4005039278c04000009 816702 817702 0001 ff'],
  ])('does not include the field deadlines of Redis before 7.4.0: %s', (bytes) => {
    const [record, last] = recordsOf(fileWith(bytes, 'REDIS0012'), 1);
    if (record?.kind !== 'key') throw new Error('no key');
    const value = deserialize(payloadOf(record).toString('latin1'));
    if (typeof value !== 'object' || value?.type !== 'hash') throw new Error('no hash');
    expect([value.deadlineOf('f'), value.get('g'), value.deadlineOf('g')]).toEqual([
      5e12,
      'w',
      undefined,
    ]);
    expect(last).toMatchObject(next);
  });

  it.each([
    ['REDIS0018', '28 0161', 'the key "a" of the unknown type 40', 'A newer server'],
    ['VALKEY081', '28 0161', 'the key "a" of the unknown type 40', 'A newer server'],
    ['REDIS0018', 'f0', 'a record of the unknown type 240', 'A newer server'],
    ['REDIS0011', '63', 'a record of the unknown type 99', 'A server other than Redis and Valkey'],
  ])('ends a file of %s if its length is unknown: %s', (header, bytes, record, cause) => {
    expect(errorOf(fileWith(bytes, header))).toContain(
      `The RDB file has ${record} at byte 9. Kiwi cannot find the end of this record, so it ` +
        `cannot read what follows. ${cause} has written the file`,
    );
  });

  it.each([
    ['REDIS0017', '21 0161', /type 33 .* a Roaring bitmap\. Store/],
    ['REDIS0017', '23 0161', /type 35 .* members have TTLs\. Remove/],
    ['REDIS0017', 'f1', /type 241 .* BLESS CLEAR/],
    ['VALKEY081', '17 0161', /"a" of the unknown type 23 .* a path hash\. Copy/],
    ['VALKEY081', 'f2', /type 242 .* running server/],
    ['VCS\x01\x00\x00\x00\x00\x00', '00', /rdbcompression/],
  ])('is named with a remedy in a file of %j: %s', (header, bytes, message) => {
    expect(errorOf(fileWith(bytes, header))).toMatch(message);
  });

  it.each([
    ['1c 01 00 00 03 0178 0e00', 'an array'],
    ['28 0102 1200', 'a value of the unknown type 40'],
    ['22 0102 1100', 'a value of the unknown type 34 (a set whose members have TTLs)'],
    ['f3 01 01020304 00 00 0176 0e00', 'a value with metadata of a module'],
  ])('concerns one key only in a payload of DUMP: %s', (bytes, what) => {
    const payload = Buffer.from(hex(`${bytes} 0000000000000000`), 'latin1');
    expect(recordOfPayload(3, 'k', payload)).toEqual({
      kind: 'unsupported',
      what,
      database: 3,
      key: 'k',
    });
  });
});

describe('A bad file', () => {
  it.each([
    ['', 'This is not an RDB file: it is empty.'],
    ['hello world', 'it does not begin with "REDIS" or "VALKEY" and a version.'],
    ['\x1f\x8b\x08 compressed', 'it is compressed by gzip. Decompress it first.'],
    ['*2\r\n$6\r\nSELECT\r\n$1\r\n0\r\n', 'it is an append-only file.'],
    ['*', 'it is an append-only file.'],
  ])('that begins with %j is refused by what it is', (text, message) => {
    expect(errorOf(Buffer.from(text, 'latin1'))).toContain(message);
  });

  it('that was cut off anywhere is incomplete', () => {
    const file = fileOf((writer) => {
      for (const byte of [250, 1, 97, 1, 98, 0, 1, 97, 1, 98]) writer.byte(byte);
    });
    for (let length = 9; length < file.length; length++) {
      expect(errorOf(file.subarray(0, length))).toMatch(
        `The RDB file is incomplete: it ends at byte ${length}, within the record at byte `,
      );
    }
  });

  it('with a changed byte anywhere is damaged, or its checksum is wrong', () => {
    const file = fileOf((writer) => {
      for (const byte of [254, 1, 0, 3, 97, 98, 99, 3, 100, 101, 102]) writer.byte(byte);
    });
    for (let at = 9; at < file.length - 8; at++) {
      const damaged = Buffer.from(file);
      damaged[at] = (damaged[at] as number) ^ 0x10;
      expect(errorOf(damaged)).toMatch(
        /^The RDB file (is damaged at byte \d+:|is incomplete:|has a record of the unknown type) /,
      );
    }
  });

  it('is refused where a value is damaged, by the name of its key', () => {
    const file = fileOf((writer) => {
      writer.byte(16);
      for (const text of ['user:1', 'no listpack']) writer.string(text);
    });
    expect(errorOf(file)).toBe(
      'The value of the key "user:1" is damaged at byte 29: a listpack of another length.',
    );
  });
});
