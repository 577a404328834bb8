import { expect, it } from '@jest/globals';
import { HashValue, VisibleHash } from '@kiwi/datatypes';
import { Keyspace, revision } from '@kiwi/keyspace';
import type { Database } from '@kiwi/keyspace';
import { onDisk } from '@kiwi/keyspace/testing';

it.each(['in memory', 'in pieces'])('a hash %s finds its visible fields by position', (form) => {
  const keyspace = new Keyspace();
  const db = keyspace.databases[0] as Database;
  keyspace.revision = revision.fifth;
  if (form === 'in pieces') keyspace.diskSettings = onDisk(0);
  db.put('h', HashValue.of(['long', 'x'.repeat(20_000)]));
  keyspace.settle();
  const hash = db.lookupForWrite('h') as HashValue;
  expect(hash instanceof HashValue).toBe(form === 'in memory');
  // The hash splits and merges, deadlines move in both directions, and so does the time.
  for (let i = 0; i < 4200; i++) {
    if (i < 2100) {
      hash.set(`f${i}`, 'v');
      hash.setDeadline(`f${i}`, i % 100);
      if (i % 3 === 0) hash.clearDeadline(`f${i >> 1}`);
      else hash.setDeadline(`f${i >> 1}`, i % 97);
    } else hash.delete(`f${i - 2100}`);
    if (i % 173 > 0) continue;
    const visible = new VisibleHash(hash, i % 110);
    const fields = Array.from(visible.entries(), ([field]) => field);
    expect(visible.entriesAt([fields.length - 1])[0]?.[0]).toBe(fields.at(-1));
    const sizes = visible.partSizes();
    expect(sizes).toEqual(sizes.map((_, part) => [...visible.entriesOfPart(part)].length));
  }
});
