import { describe, expect, test } from '@jest/globals';
import { PacketReader, packetOf } from './packets.ts';

function recordingReader(bytesMax: number) {
  const events: string[] = [];
  const reader = new PacketReader(bytesMax, {
    packet: (body) => events.push(String(body)),
    tooLarge: (details) => events.push(details),
  });
  return { reader, events };
}

describe('the reader of packets', () => {
  const bodies = ['one', '', 'a longer one', ''];
  const bytes = Buffer.concat(bodies.map((body) => packetOf(Buffer.from(body))));

  test('finds the same packets wherever the bytes are divided', () => {
    for (let first = 0; first <= bytes.length; first++) {
      for (let second = first; second <= bytes.length; second++) {
        const { reader, events } = recordingReader(12);
        reader.read(bytes.subarray(0, first));
        reader.read(bytes.subarray(first, second));
        reader.read(bytes.subarray(second));
        expect(events).toEqual(bodies);
      }
    }
  });

  test('stops at the head of a packet that is too large', () => {
    const { reader, events } = recordingReader(11);
    reader.read(bytes);
    reader.read(bytes);
    expect(events).toEqual(['one', '', 'Received message larger than max (12 vs 11)']);
  });
});
