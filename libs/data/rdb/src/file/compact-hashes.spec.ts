import { describe, expect, it } from '@jest/globals';
import type { Value } from '@kiwi/keyspace';
import * as fc from 'fast-check';
import { writeListpack } from '../packed/listpack.ts';
import { sealPayload } from '../payload/payload.ts';
import { portablePayload } from '../payload/portable-payload.ts';
import { deserialize } from '../payload/value-payload.ts';
import { RdbWriter } from '../primitives/rdb-writer.ts';
import { decodeValue, recordOfPayload } from './decode-value.ts';
import { inspectedBytesOf } from './inspected-bytes.ts';
import { RdbParser } from './rdb-parser.ts';
import type { RdbKey } from './rdb-record.ts';

type Part = number | string;

/** A number is a length or a small type, and a text is a string. */
function bytesOf(...parts: Part[]): Buffer {
  const writer = new RdbWriter();
  for (const part of parts) {
    if (typeof part === 'number') writer.size(part);
    else writer.string(part);
  }
  return writer.take();
}

function fieldsOf(value: Value | null): [string, string][] {
  const fields: [string, string][] = [];
  if (typeof value !== 'object' || value?.type !== 'hash') throw new Error('no hash');
  value.forEach((text, name) => void fields.push([name, text]));
  return fields;
}

/** Reads a file with one template, byte by byte. */
function hashesIn(names: readonly string[], ...keys: Part[]) {
  const start = Buffer.from('REDIS0015\xf2', 'latin1');
  const end = Buffer.from('ff0000000000000000', 'hex');
  const parser = new RdbParser({ splitsValues: true });
  const hashes = [];
  for (const byte of Buffer.concat([start, bytesOf(300, names.length, ...names, ...keys), end])) {
    parser.feed(Buffer.of(byte));
    const record = parser.next();
    if (record?.kind === 'key') hashes.push(fieldsOf(decodeValue(record)));
  }
  return hashes;
}

const text = fc.oneof(fc.string({ maxLength: 100 }), fc.integer().map(String));
const hash = fc.uniqueArray(fc.tuple(text, text), { minLength: 1, selector: ([name]) => name });

describe('A compact hash of Redis 8.10', () => {
  it('becomes an ordinary hash, from a file and from each form of payload', async () => {
    await fc.assert(
      fc.property(hash, (fields) => {
        const names = fields.map(([name]) => name);
        const values = fields.map(([, value]) => value);
        const packed = writeListpack(['300', ...values]);
        expect(hashesIn(names, 30, 'a', packed, 32, 'b', 300, ...values)).toEqual([fields, fields]);
        for (const head of [
          [0, writeListpack(names)],
          [1, names.length, ...names],
        ]) {
          for (const parts of [
            [29, ...head, packed],
            [31, ...head, ...values],
          ]) {
            const payload = sealPayload(bytesOf(...parts), 15);
            const record = recordOfPayload(0, 'k', Buffer.from(payload, 'latin1')) as RdbKey;
            expect(fieldsOf(decodeValue(record))).toEqual(fields);
            expect(fieldsOf(deserialize(portablePayload(payload) ?? ''))).toEqual(fields);
            expect(inspectedBytesOf(payload)).toBeGreaterThan(payload.length - 12);
          }
        }
      }),
      { numRuns: 30 },
    );
  });

  it.each<[string[], Part[], RegExp]>([
    [['f'], [32, 'k', 7, 'v'], /unknown template 7/],
    [['f'], [30, 'k', writeListpack(['300'])], /a value is missing/],
    [['f'], [30, 'k', writeListpack(['300', 'v', 'w'])], /a value has no field/],
    [['f', 'f'], [32, 'k', 300, 'v', 'w'], /a field comes twice/],
    [[], [32, 'k', 300], /an empty hash/],
  ])('is damaged with the fields %j and the record %j', (names, key, message) => {
    expect(() => hashesIn(names, ...key)).toThrow(message);
  });
});
