import { crc64 } from '../primitives/crc64.ts';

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

/** The RDB version of a payload in latin1. NaN if it is too short. */
export function versionOf(payload: string): number {
  const at = payload.length - footerBytes;
  return payload.charCodeAt(at) + 256 * payload.charCodeAt(at + 1);
}
