import { describe, expect, it } from '@jest/globals';
import { RdbWriter, rdbTypes, sealPayload } from '../testing/index.ts';
import { moduleType } from '../values/rdb-types.ts';
import {
  footerBytes,
  portableFunctionPayload,
  readFunctionPayload,
  versionMax,
  versionOf,
  writeFunctionPayload,
} from './payload.ts';
import { jsonBytesInPayload, portablePayload } from './portable-payload.ts';
import { deserialize, serialize } from './value-payload.ts';

const bodyOf = (payload: string): Buffer => Buffer.from(payload.slice(0, -footerBytes), 'latin1');
const ofNewerVersion = (payload: string): string => sealPayload(bodyOf(payload), versionMax + 1);

/** Valkey 9 marks a field without a deadline with -1. */
function hashOfValkey(): Buffer {
  const writer = new RdbWriter();
  writer.byte(rdbTypes.hashWithAbsoluteDeadlines);
  writer.size(1);
  for (const text of ['field', 'value']) writer.string(text);
  return Buffer.concat([writer.take(), Buffer.alloc(8, 0xff)]);
}

describe('A portable payload', () => {
  it('is not needed for what Kiwi writes', () => {
    expect(portablePayload(serialize('text'))).toBeNull();
  });

  it('has the value of a newer version in a version that Kiwi reads', () => {
    const portable = portablePayload(ofNewerVersion(serialize('text'))) ?? '';
    expect([versionOf(portable), deserialize(portable)]).toEqual([versionMax, 'text']);
  });

  it('never gives a new checksum to damaged bytes', () => {
    expect(portablePayload(ofNewerVersion(serialize('text')).replace('text', 'next'))).toBeNull();
  });

  it('has a hash of Valkey in a type of Redis, unless that hash is cut off', () => {
    const portable = portablePayload(sealPayload(hashOfValkey(), 80)) ?? '';
    expect(portable.charCodeAt(0)).not.toBe(rdbTypes.hashWithAbsoluteDeadlines);
    expect(serialize(deserialize(portable) ?? '')).toMatch(/field.*value/s);
    expect(portablePayload(sealPayload(hashOfValkey().subarray(0, -1), 80))).toBeNull();
  });
});

describe('The memory for JSON in a payload', () => {
  it('is 0 for another type, and for a module value that RESTORE refuses', () => {
    expect(jsonBytesInPayload(serialize('text'), true)).toBe(0);
    expect(jsonBytesInPayload(String.fromCharCode(moduleType), true)).toBe(0);
  });
});

describe('A payload of functions', () => {
  const sources = ['#!lua name=a', '#!lua name=b'];
  const payload = writeFunctionPayload(sources);

  it('of a newer version is read only once it is portable', () => {
    expect(readFunctionPayload(ofNewerVersion(payload))).toBeNull();
    expect(readFunctionPayload(portableFunctionPayload(ofNewerVersion(payload)))).toEqual(sources);
  });

  it('is refused if a library is cut off', () => {
    expect(readFunctionPayload(sealPayload(bodyOf(payload).subarray(0, -1), 10))).toBeNull();
  });
});
