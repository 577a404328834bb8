import { unlessMalformed } from '../primitives/rdb-reader.ts';
import { isCompactHash, nameEncodings } from '../values/compact-hashes.ts';
import { moduleType, rdbTypes } from '../values/rdb-types.ts';
import { RdbInput } from './rdb-input.ts';
import { skipModuleData, skipValue } from './skip-value.ts';

const inspectedTypes: ReadonlySet<number> = new Set([
  moduleType,
  rdbTypes.hashWithAbsoluteDeadlines,
  rdbTypes.streamListpacks,
  rdbTypes.streamListpacks4,
  rdbTypes.streamListpacks5,
]);

/**
 * How many bytes `portablePayload`, `revisionOfPayload` and `jsonBytesInPayload` may unpack from a
 * payload. That can be 88 times its length. This function unpacks nothing.
 */
export function inspectedBytesOf(payload: string): number {
  const type = payload.charCodeAt(0);
  if (!inspectedTypes.has(type) && !isCompactHash(type)) return 0;
  const input = new RdbInput();
  input.feed(Buffer.from(payload, 'latin1').subarray(1));
  // What stands before a malformed part would be unpacked too.
  unlessMalformed(() => {
    if (isCompactHash(type)) skipCompactHash(input);
    else if (type !== moduleType) skipValue(input, type).next();
    else if (input.size() !== null) skipModuleData(input).next();
  });
  return input.expandedOffset;
}

/** The number of values is known only after unpacking the names, so this skips all strings. */
function skipCompactHash(input: RdbInput): void {
  if (input.size() === nameEncodings.strings) input.size();
  while (input.skipString());
}
