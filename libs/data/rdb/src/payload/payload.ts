import { crc64 } from '../primitives/crc64.ts';
import { RdbReader, unlessMalformed } from '../primitives/rdb-reader.ts';
import { RdbWriter } from '../primitives/rdb-writer.ts';
import { baseVersion } from '../values/rdb-types.ts';

/** Version and checksum at the end of a payload. */
export const footerBytes = 10;
/** The newest RDB version that Kiwi reads: that of Redis 7.4 and 8. */
export const versionMax = 12;

/**
 * Adds the footer to a serialised value. `version` is the oldest RDB version that supports its
 * type.
 */
export function sealPayload(value: Buffer, version: number): string {
  const payload = Buffer.allocUnsafe(value.length + footerBytes);
  value.copy(payload);
  return addFooter(payload, version).toString('latin1');
}

/** Works like {@link sealPayload}, for a value without its type. */
export function sealBytes(type: number, value: Buffer, version: number): Buffer {
  const payload = Buffer.allocUnsafe(1 + value.length + footerBytes);
  payload[0] = type;
  value.copy(payload, 1);
  return addFooter(payload, version);
}

function addFooter(payload: Buffer, version: number): Buffer {
  const end = payload.length - 8;
  payload.writeUInt16LE(version, end - 2);
  payload.writeBigUInt64LE(crc64(payload, end), end);
  return payload;
}

/** Whether a payload has the right checksum. */
export function isSealed(payload: Buffer): boolean {
  if (payload.length < footerBytes) return false;
  const end = payload.length - 8;
  return payload.readBigUInt64LE(end) === crc64(payload, end);
}

/** A checksum of 0 means that the server computed none. Returns such a payload with a real one. */
export function withChecksum(payload: string): string {
  if (payload.length <= footerBytes || !payload.endsWith('\0'.repeat(8))) return payload;
  return addFooter(Buffer.from(payload, 'latin1'), versionOf(payload)).toString('latin1');
}

/** The RDB version of a payload in latin1. NaN if it is too short. */
export function versionOf(payload: string): number {
  const at = payload.length - footerBytes;
  return payload.charCodeAt(at) + 256 * payload.charCodeAt(at + 1);
}

/** Marks a function library in an RDB file. */
const functionOpcode = 245;

/** The payload of FUNCTION DUMP for the source code of these libraries. */
export function writeFunctionPayload(sources: readonly string[]): string {
  const writer = new RdbWriter();
  for (const source of sources) {
    writer.byte(functionOpcode);
    writer.string(source);
  }
  return sealPayload(writer.take(), baseVersion);
}

/** The same libraries in a payload of a version that Kiwi reads. Any other text stays as it is. */
export function portableFunctionPayload(payload: string): string {
  const bytes = Buffer.from(payload, 'latin1');
  if (!isSealed(bytes) || versionOf(payload) <= versionMax) return payload;
  return sealPayload(bytes.subarray(0, -footerBytes), baseVersion);
}

/**
 * The source code of the libraries in a payload. Null if version, checksum or content is wrong.
 *
 * @param hold is told the length of each source before that is unpacked
 */
export function readFunctionPayload(
  payload: string,
  hold?: (bytes: number) => void,
): string[] | null {
  const bytes = Buffer.from(payload, 'latin1');
  if (!isSealed(bytes) || versionOf(payload) > versionMax) return null;
  const reader = new RdbReader(bytes, bytes.length - footerBytes);
  reader.onString = hold ?? null;
  return unlessMalformed(() => {
    const sources: string[] = [];
    while (reader.remaining > 0) {
      if (reader.byte() !== functionOpcode) return null;
      sources.push(reader.string());
    }
    return sources;
  });
}
