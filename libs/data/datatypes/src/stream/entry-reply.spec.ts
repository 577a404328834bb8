import { expect, it } from '@jest/globals';
import { ReplyEncoder } from '@kiwi/resp-protocol';
import * as fc from 'fast-check';
import { formatStreamId, streamIdMax, streamIdMin } from './stream-id.ts';
import { StreamValue } from './stream-value.ts';

const value = fc
  .tuple(fc.constantFrom('a', 'b\xff', '\0\r\n'), fc.constantFrom(0, 1, 1, 1, 70, 70, 3000))
  .map(([text, times]) => text.repeat(times));
const fields = fc.array(fc.tuple(fc.constantFrom('f', 'g'), value), { minLength: 1, maxLength: 2 });
const seq = fc.constantFrom(0, 10, Number.MAX_SAFE_INTEGER, 2n ** 64n - 1n);

it('a cursor writes the entries that were added, also between changes of several streams', async () => {
  await fc.assert(
    fc.property(fc.array(fc.tuple(fc.boolean(), seq, fields), { size: 'medium' }), (entries) => {
      const one = new StreamValue();
      const other = new StreamValue();
      const reply = new ReplyEncoder();
      const expected = new ReplyEncoder();
      for (const [i, [isOther, seq, pairs]] of entries.entries()) {
        const stream = isOther ? other : one;
        const id = { ms: 1e12 + i, seq };
        const texts = pairs.flat();
        stream.append(id, texts, 0);
        const cursor = stream.entries(streamIdMin, streamIdMax, true);
        cursor.next();
        expect(cursor.writeId(reply)).toBe(formatStreamId(id).length);
        expect(cursor.writeFields(reply, 1)).toBe(texts.join('').length + texts.length);
        expected.bulk(formatStreamId(id));
        expected.array(texts.length);
        for (const text of texts) expected.bulk(text);
        expect(reply.take()).toBe(expected.take());
      }
    }),
    { numRuns: 30 },
  );
});
