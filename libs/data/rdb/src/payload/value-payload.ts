import type { ReadonlyValue, Value } from '@kiwi/keyspace';
import { MalformedPayload } from '../primitives/malformed-payload.ts';
import { RdbReader } from '../primitives/rdb-reader.ts';
import { RdbWriter } from '../primitives/rdb-writer.ts';
import { baseVersion, fieldDeadlinesVersion, rdbTypes } from '../values/rdb-types.ts';
import { readValue } from '../values/read-value.ts';
import { writeValue } from '../values/write-value.ts';
import { footerBytes, isSealed, sealPayload, versionMax, versionOf } from './payload.ts';

/** The reply of DUMP: the value in Redis's RDB format with version and checksum. */
export function serialize(value: ReadonlyValue): string {
  const writer = new RdbWriter();
  writeValue(writer, value);
  return sealPayload(writer.take(), versionFor(value));
}

function versionFor(value: ReadonlyValue): number {
  const hasDeadlines = typeof value === 'object' && value.type === 'hash' && value.expiring > 0;
  return hasDeadlines ? fieldDeadlinesVersion : baseVersion;
}

/**
 * The value of a payload that DUMP of Kiwi or of Redis up to version 8 made. Null when version or
 * checksum is wrong. Throws `MalformedPayload` for any other invalid bytes.
 */
export function deserialize(payload: string): Value | null {
  const bytes = Buffer.from(payload, 'latin1');
  if (!isSealed(bytes) || versionOf(payload) > versionMax) return null;
  const reader = new RdbReader(bytes, bytes.length - footerBytes);
  const type = reader.byte();
  // With the versions above, Valkey's type means something else.
  if (type === rdbTypes.hashWithAbsoluteDeadlines) {
    throw new MalformedPayload(`a value of the unknown type ${type}`);
  }
  return readValue(reader, type);
}
