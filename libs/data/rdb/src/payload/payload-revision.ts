import { revision } from '@kiwi/keyspace';
import type { Revision } from '@kiwi/keyspace';
import { MalformedPayload } from '../primitives/malformed-payload.ts';
import { moduleType, rdbTypes } from '../values/rdb-types.ts';
import { isLaterStream } from '../values/stream-serializer.ts';
import { deserialize } from './value-payload.ts';

/** The first revision under which RESTORE keeps all that a payload holds. */
export function revisionOfPayload(payload: string): Revision {
  const type = payload.charCodeAt(0);
  if (type === moduleType) return revision.second;
  if (type !== rdbTypes.streamListpacks4 && type !== rdbTypes.streamListpacks5) {
    return revision.first;
  }
  try {
    const value = deserialize(payload);
    return value !== null && isLaterStream(value) ? revision.second : revision.first;
  } catch (error) {
    // RESTORE itself reports it.
    if (error instanceof MalformedPayload) return revision.first;
    throw error;
  }
}
