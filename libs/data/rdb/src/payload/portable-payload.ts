import { estimateJson, jsonBytesMax } from '@kiwi/datatypes';
import type { StreamValue } from '@kiwi/datatypes';
import { RdbReader, unlessMalformed } from '../primitives/rdb-reader.ts';
import { RdbWriter } from '../primitives/rdb-writer.ts';
import { CompactHashReader, isCompactHash } from '../values/compact-hashes.ts';
import { isCborJson, readModuleJson, writeModuleJson } from '../values/module-serializer.ts';
import { baseVersion, moduleType, rdbTypes } from '../values/rdb-types.ts';
import { countEntriesRead } from '../values/stream-serializer.ts';
import { isKnownType, readValue } from '../values/value-types.ts';
import { footerBytes, isSealed, sealPayload, versionMax, versionOf } from './payload.ts';
import { deserialize, serialize } from './value-payload.ts';

/** A payload with the text of the document that a reader is at. It builds no document. */
export function jsonPayloadOf(reader: RdbReader): string {
  const writer = new RdbWriter();
  writeModuleJson(writer, readModuleJson(reader) as string);
  return sealPayload(writer.take(), baseVersion);
}

/**
 * The memory that RESTORE would take for the document in a payload, by `estimateJson`. It is 0 for
 * other types, and for what RESTORE refuses before it parses.
 *
 * @param isLogged whether `portablePayload` has had its turn, so that CBOR will be refused
 */
export function jsonBytesInPayload(payload: string, isLogged: boolean): number {
  if (payload.charCodeAt(0) !== moduleType) return 0;
  const value = Buffer.from(payload, 'latin1').subarray(1);
  if (isLogged && isCborJson(value)) return 0;
  const estimate = () => estimateJson(readModuleJson(new RdbReader(value)) ?? '', jsonBytesMax);
  return unlessMalformed(estimate) ?? 0;
}

/**
 * The same value in a payload that all releases of Kiwi restore alike, or null if this one is. The
 * node that receives RESTORE translates five kinds of payloads:
 *
 * - A newer RDB version with a type that Kiwi knows. The types themselves never change.
 * - JSON of Redis 8.8, which is in CBOR.
 * - A hash of Valkey 9 with field deadlines.
 * - A compact hash of Redis 8.10.
 * - A stream of Redis 5 or 6. It lacks the number of entries that each group has read, which
 *   follows from the stream for some positions.
 */
export function portablePayload(payload: string): string | null {
  const type = payload.charCodeAt(0);
  const isNewer = versionOf(payload) > versionMax;
  const isCbor = type === moduleType && isCborJson(Buffer.from(payload.slice(1, 16), 'latin1'));
  if (!isNewer && !isCbor && type !== rdbTypes.streamListpacks) return null;
  if (!isKnownType(type) && !isCompactHash(type)) return null;
  const bytes = Buffer.from(payload, 'latin1');
  if (!isSealed(bytes)) return null;
  const value = bytes.subarray(0, -footerBytes);
  if (isCompactHash(type)) return asOrdinaryHash(value);
  if (type === rdbTypes.hashWithAbsoluteDeadlines) return rewritten(value);
  const known = isNewer ? sealPayload(value, versionMax) : payload;
  if (isCbor)
    return unlessMalformed(() => jsonPayloadOf(new RdbReader(value.subarray(1)))) ?? known;
  return type === rdbTypes.streamListpacks ? withEntriesRead(known) : known;
}

function rewritten(value: Buffer): string | null {
  return unlessMalformed(() => {
    const reader = new RdbReader(value);
    return serialize(readValue(reader, reader.byte()));
  });
}

function asOrdinaryHash(value: Buffer): string | null {
  return unlessMalformed(() => {
    const reader = new RdbReader(value);
    // This reader has all its bytes, so the generator ends at its first step.
    const hash = new CompactHashReader(reader).hash(reader.byte()).next().value;
    return hash === null ? null : serialize(hash);
  });
}

function withEntriesRead(payload: string): string | null {
  return unlessMalformed(() => {
    const stream = deserialize(payload) as StreamValue;
    countEntriesRead(stream);
    return serialize(stream);
  });
}
