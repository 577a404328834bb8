import { describe, expect, it } from '@jest/globals';
import { HashValue, JsonValue } from '@kiwi/datatypes';
import type { ReadonlyValue } from '@kiwi/keyspace';
import { finish } from '@kiwi/keyspace';
import type { Field } from '../definition/index-definition.ts';
import { parseDefinition } from '../definition/parse-definition.ts';
import { documentBytesMax, fieldValuesMax } from '../limits.ts';
import { readDocument, readSortKey } from './read-document.ts';

const bytes = (text: string) => Buffer.from(text).toString('latin1');
const define = (line: string) => parseDefinition('idx', line.split(' '));
const vector = (type: string) => `VECTOR FLAT 6 TYPE ${type} DIM 2 DISTANCE_METRIC L2`;
const floats = (...numbers: number[]) =>
  Buffer.from(Float32Array.from(numbers).buffer).toString('latin1');

/** The value of the first field, or the reason why there is no document. */
function outcome(line: string, value: ReadonlyValue): unknown {
  const result = finish(readDocument(define(line), value));
  return result?.kind === 'document' ? result.values[0] : result?.reason;
}

const inHash = (type: string, text: string) =>
  outcome(`SCHEMA f ${type}`, HashValue.of(['f', text]));
const inJson = (type: string, json: string, path = '$.f') =>
  outcome(`ON JSON SCHEMA ${path} AS f ${type}`, JsonValue.parse(`{"f":${json}}`));

describe('a hash as a document', () => {
  it('numbers its words through all fields, without the stop words', () => {
    const hash = HashValue.of(['b', 'Long live the King', 'a', 'Henry IV']);
    expect(finish(readDocument(define('SCHEMA a TEXT gone TAG b TEXT'), hash))).toMatchObject({
      values: [
        { words: ['henry', 'iv'], positions: [1, 2] },
        null,
        { words: ['long', 'live', 'king'], positions: [3, 4, 5] },
      ],
    });
  });

  it.each([
    ['TEXT', '', { words: [] }],
    ['TEXT INDEXEMPTY', '', { words: [''], positions: [1] }],
    ['TEXT', 'Ab', { sortKey: 'Ab' }],
    ['TEXT SORTABLE', 'Ab', { sortKey: 'ab' }],
    ['TEXT SORTABLE UNF', 'Ab', { sortKey: 'Ab' }],
    ['TEXT SORTABLE NOINDEX', 'Ab', { words: [], sortKey: 'ab' }],
    ['TAG', ' New York ,b,,B', { tags: ['new york', 'b'] }],
    ['TAG', bytes('VoilÀ,à'), { tags: [bytes('voilà'), bytes('à')] }],
    ['TAG SEPARATOR | CASESENSITIVE SORTABLE', 'A,b|a', { tags: ['A,b', 'a'], sortKey: 'A,b|a' }],
    ['TAG INDEXEMPTY', 'a,', { tags: ['a', ''] }],
    ['NUMERIC', '-1.5e3', { numbers: [-1500], sortKey: -1500 }],
    ['NUMERIC', 'inf', { numbers: [Infinity] }],
    ['GEO', '13.4, 52.5', { points: [{ longitude: 13.4, latitude: 52.5 }] }],
    [vector('FLOAT32'), floats(1, 3e38), { vectors: [floats(1, 3e38)] }],
    [vector('INT8'), '\xff\xff', { vectors: ['\xff\xff'] }],
  ])('reads %s from %j', (type, text, value) => {
    expect(inHash(type, text)).toMatchObject(value);
  });

  it.each([
    ['NUMERIC', '', 'not a number'],
    ['NUMERIC', 'nan', 'not a number'],
    ['GEO', '13.4', 'not a place'],
    ['GEO', '0,90', 'not a place'],
    [vector('FLOAT32'), 'abc', 'has 3 bytes, but 2 numbers of FLOAT32 have 8'],
  ])('cannot read %s from %j', (type, text, reason) => {
    expect(inHash(type, text)).toMatch(new RegExp(`^Field \`f\`: .*${reason}`));
  });

  it('has limits', () => {
    expect(inHash('TEXT', 'a'.repeat(documentBytesMax + 1))).toContain('bytes to index');
    expect(inHash('TAG', 'a,'.repeat(fieldValuesMax + 1))).toContain('values');
  });

  it('is nothing to an index of another type', () => {
    expect(
      finish(readDocument(define('ON JSON SCHEMA $.f TAG'), HashValue.of(['f', 'a']))),
    ).toBeNull();
    expect(finish(readDocument(define('SCHEMA f TAG'), 'a string'))).toBeNull();
  });

  it('gives a single field, whatever is wrong with the others', () => {
    const definition = define('SCHEMA a NUMERIC b NUMERIC');
    const hash = HashValue.of(['a', 'x', 'b', '2']);
    const read = (field: Field) => readSortKey(definition, field, hash);
    expect(definition.fields.map(read)).toEqual([null, 2]);
  });
});

describe('a JSON value as a document', () => {
  it.each([
    ['TEXT', '"a\\nb c"', { words: ['b', 'c'], sortKey: 'a\nb c' }],
    ['TEXT', '["x y",null,"z"]', { words: ['x', 'y', 'z'], positions: [1, 2, 102] }],
    ['TAG', '"A, b"', { tags: ['a, b'] }],
    ['TAG SEPARATOR ,', '["A, b",true]', { tags: ['a', 'b', 'true'] }],
    ['TAG', '[]', { tags: [], sortKey: null }],
    ['NUMERIC', '[2.0,18446744073709551615]', { numbers: [2, 2 ** 64], sortKey: 2 }],
    ['GEO', '["1,2","3 4"]', { points: [{ latitude: 2 }, { latitude: 4 }] }],
    [vector('FLOAT32'), '[1,2.0]', { vectors: [Float64Array.of(1, 2)] }],
    [
      vector('UINT8'),
      '[[1,2],[3,255]]',
      { vectors: [Float64Array.of(1, 2), Float64Array.of(3, 255)] },
    ],
  ])('reads %s from %s', (type, json, value) => {
    expect(inJson(type, json)).toMatchObject(value);
  });

  it('takes all values of a path', () => {
    expect(inJson('TAG', '[{"n":"x"},{"n":["y"]},{}]', '$.f[*].n')).toMatchObject({
      tags: ['x', 'y'],
    });
  });

  it('lacks a field that is null, or that the path does not find', () => {
    expect([inJson('TAG', 'null'), inJson('TAG', '1', '$.g')]).toEqual([null, null]);
  });

  it.each([
    ['TEXT', '1', 'a TEXT field cannot hold a number'],
    ['TAG', '{}', 'a TAG field cannot hold an object'],
    ['TAG', '[["a"]]', 'a TAG field cannot hold a nested array'],
    ['NUMERIC', '"1"', 'a NUMERIC field cannot hold a string'],
    [vector('FLOAT32'), '[1]', 'the vector has 1 numbers, and not 2'],
    [vector('FLOAT32'), '[1,null]', 'a vector cannot hold null'],
    [vector('FLOAT32'), '"12345678"', 'a VECTOR field cannot hold a string'],
    [vector('FLOAT32'), '[1,1e39]', 'does not fit FLOAT32'],
    [vector('INT8'), '[1,128]', 'does not fit INT8'],
  ])('cannot read %s from %s', (type, json, reason) => {
    expect(inJson(type, json)).toContain(reason);
  });

  it('cannot grow by giving one value to many fields', () => {
    const fields = Array.from({ length: 20 }, (_, i) => `$.f AS f${i} NUMERIC`).join(' ');
    const value = JsonValue.parse(`{"f":[${'1,'.repeat(fieldValuesMax - 1)}1]}`);
    expect(outcome(`ON JSON SCHEMA ${fields}`, value)).toContain('bytes to index');
  });

  it('cannot be indexed if its path takes too much work', () => {
    const nested = `${'['.repeat(100)}${']'.repeat(100)}`;
    expect(inJson('TAG', nested, '$..*..*..*..*..*.x')).toContain('use a narrower path');
  });
});
