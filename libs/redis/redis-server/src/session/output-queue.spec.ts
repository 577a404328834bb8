import { expect, it } from '@jest/globals';
import { SeededRandom } from '@kiwi/kernel/testing';
import type { Connection } from '../connection/connection.ts';
import { OutputQueue } from './output-queue.ts';
import { SharedMessages } from './shared-messages.ts';

/** The long ones differ only in the middle, which the index of messages does not see. */
const texts = [0, 10, 9_000].flatMap((length) =>
  ['a', 'b', '\xff'].map((middle) => 'x'.repeat(length) + middle + 'y'.repeat(length)),
);

it.each([1, 2, 3])('queues keep their order, and free all that they share (seed %i)', (seed) => {
  const random = new SeededRandom(seed);
  const memory = { windowBytes: 5_000, messages: new SharedMessages() };
  const clients = [0, 1, 2].map(() => {
    const end = { unsentBytes: 0, sent: '', wanted: '' };
    const write = (text: string) => {
      end.sent += text;
      end.unsentBytes += text.length;
    };
    const connection = Object.assign(end, { write }) as unknown as Connection;
    return { end, queue: new OutputQueue(connection, memory) };
  });
  for (let step = 0; step < 1_000; step++) {
    const { end, queue } = random.pick(clients);
    const text = random.pick(texts);
    const action = random.pick(['write', 'share', 'hold', 'release', 'release', 'read'] as const);
    if (action === 'read') end.unsentBytes = 0;
    else queue[action](text);
    if (action === 'write' || action === 'share') end.wanted += text;
    queue.pump();
    expect(queue.bytes).toBe(end.wanted.length - end.sent.length + end.unsentBytes);
  }
  for (const { end, queue } of clients) {
    expect(end.wanted.startsWith(end.sent)).toBe(true);
    queue.discard();
    expect([queue.messageCount, queue.ownBytes]).toEqual([0, end.unsentBytes]);
  }
  expect(memory.messages.bytes).toBe(0);
});
