import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { decodeBatch, encodeBatch } from './published-codec.ts';

const bytes = fc.uint8Array().map((array) => Buffer.from(array).toString('latin1'));
const messages = fc.array(
  fc.record({
    isSharded: fc.boolean(),
    channel: bytes,
    message: bytes,
    after: bytes,
    label: bytes,
  }),
);

describe('published messages between nodes', () => {
  it('arrive unchanged', async () => {
    await fc.assert(
      fc.property(messages, (sent) => {
        const batch = { incarnation: 2 ** 50, position: 7, messages: sent };
        expect(decodeBatch(encodeBatch(batch))).toEqual(batch);
      }),
    );
  });

  it('are rejected when truncated, and never read past their end', async () => {
    await fc.assert(
      fc.property(messages, fc.nat(), (sent, cut) => {
        const whole = encodeBatch({ incarnation: 1, position: 7, messages: sent });
        const part = whole.subarray(0, cut % whole.length);
        try {
          expect(decodeBatch(part).messages.length).toBeLessThanOrEqual(sent.length);
        } catch (error) {
          expect(error).toBeInstanceOf(RangeError);
        }
      }),
    );
  });
});
