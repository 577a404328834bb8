import { decodeString } from '@kiwi/datatypes';
import type { ReadonlyValue } from '@kiwi/keyspace';
import type { RdbWriter } from '../primitives/rdb-writer.ts';
import { writeHash } from './hash-serializer.ts';
import { writeList } from './list-serializer.ts';
import { writeModuleValue } from './module-serializer.ts';
import { rdbTypes } from './rdb-types.ts';
import { writeSet } from './set-serializer.ts';
import { writeSortedSet } from './sorted-set-serializer.ts';
import { writeStream } from './stream-serializer.ts';

/** Writes the type and the value. */
export function writeValue(writer: RdbWriter, value: ReadonlyValue): void {
  if (typeof value !== 'object' || value.type === 'string') {
    writer.type(rdbTypes.string);
    writer.string(typeof value === 'object' ? value.toString() : decodeString(value));
    return;
  }
  switch (value.type) {
    case 'hash':
      return writeHash(writer, value);
    case 'list':
      return writeList(writer, value);
    case 'set':
      return writeSet(writer, value);
    case 'stream':
      return writeStream(writer, value);
    case 'zset':
      return writeSortedSet(writer, value);
    case 'MBbloom--':
    case 'ReJSON-RL':
      return writeModuleValue(writer, value);
  }
}
