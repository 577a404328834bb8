import type { IndexedCollection } from '@kiwi/keyspace';
import type { RdbWriter } from '../primitives/rdb-writer.ts';
import { beginHash } from './hash-serializer.ts';
import { rdbTypes } from './rdb-types.ts';

/**
 * Writes the type and a value that may be larger than memory. It yields after each element.
 *
 * @param writer gives the present writer, which may be another one after each yield
 */
export function* writeIndexed(writer: () => RdbWriter, value: IndexedCollection): Generator<void> {
  if (value.type === 'hash') {
    const write = beginHash(writer(), value);
    for (const [field, text] of value.entries()) yield write(writer(), field, text);
    return;
  }
  writer().type(rdbTypes[value.type]);
  writer().size(value.size);
  if (value.type === 'set') {
    for (const member of value.members()) yield writer().string(member);
    return;
  }
  for (let position = 0; position < value.size; position++) {
    yield value.forRange(position, 1, (member, score) => {
      writer().string(member);
      writer().double(score);
    });
  }
}
