import { expect, it } from '@jest/globals';
import { writeListpack } from '../packed/listpack.ts';
import { RdbWriter } from '../primitives/rdb-writer.ts';
import { baseVersion, rdbTypes } from '../values/rdb-types.ts';
import { sealPayload } from './payload.ts';
import { deserialize } from './value-payload.ts';

it.each(['setListpack', 'hashListpack', 'zsetListpack'] as const)(
  'a giant %s counts as the value that it becomes',
  (type) => {
    const writer = new RdbWriter();
    writer.type(rdbTypes[type]);
    writer.string(writeListpack(Array.from({ length: 40_000 }, (_, i) => String(i))));
    let heldBytes = 0;
    const value = deserialize(
      sealPayload(writer.take(), baseVersion),
      undefined,
      (bytes) => (heldBytes += bytes),
    );
    expect(heldBytes).toBeGreaterThan((value as { memoryBytes: number }).memoryBytes);
  },
);
