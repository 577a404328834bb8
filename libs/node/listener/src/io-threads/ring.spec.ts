import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it } from '@jest/globals';
import { SeededRandom } from '@kiwi/kernel/testing';
import { createRing, messageBytesMax, RingReader, RingWriter } from './ring.ts';

it.each([0, 2 ** 31 - 2 ** 20, -(2 ** 20)])(
  'delivers every message once and in order, also when it is full, from position %i',
  async (position) => {
    const random = new SeededRandom(101);
    const ring = createRing();
    const sent = [] as string[];
    const received = [] as string[];
    const describe = (kind: number, id: number, bytes: Buffer) =>
      [kind, id, bytes.length, bytes.at(0), bytes.at(-1)].join();
    new Int32Array(ring).fill(position);
    const writer = new RingWriter(ring);
    const reader = new RingReader(ring, (...message) => received.push(describe(...message)));
    const scratch = Buffer.alloc(messageBytesMax);
    let wasFull = false;
    for (let id = -1_000; id < 1_000; id++) {
      const length = random.pick([0, 1, 8, random.integer(0, messageBytesMax), messageBytesMax]);
      const kind = random.integer(1, 8);
      const bytes = scratch.subarray(0, length).fill(id);
      sent.push(describe(kind, id, bytes));
      writer.send(kind, id, scratch, length);
      wasFull ||= writer.isFull;
      if (random.chance(0.1)) await nextTurn();
    }
    while (received.length < sent.length) await nextTurn();
    reader.stop();
    expect([wasFull, writer.isFull, received]).toEqual([true, false, sent]);
  },
);
