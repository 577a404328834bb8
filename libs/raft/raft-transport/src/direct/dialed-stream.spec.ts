import { Duplex, PassThrough } from 'node:stream';
import { status } from '@grpc/grpc-js';
import { describe, expect, test } from '@jest/globals';
import { ManualClock } from '@kiwi/kernel/testing';
import { AcceptedStream } from './accepted-stream.ts';
import { DialedStream } from './dialed-stream.ts';
import { packetOf, packetType } from './packets.ts';

const codec = {
  encode: (text: string) => Buffer.from(text),
  decode(bytes: Buffer): string {
    if (bytes.includes('?')) throw new Error('unreadable');
    return bytes.toString();
  },
};

const settle = () => new Promise((resolve) => setImmediate(resolve));
const ignore = (): void => undefined;

/** Both ends of a stream in memory. The acceptor ends when the dialer has. */
async function connected() {
  const clock = new ManualClock();
  const cable = { isCut: false };
  const end = (other: () => Duplex): Duplex =>
    new Duplex({
      read: ignore,
      write(chunk, _, done) {
        if (!cable.isCut) process.nextTick(() => other().push(chunk));
        done();
      },
    });
  const here: Duplex = end(() => there);
  const there: Duplex = end(() => here);
  const seen = { dialer: [] as unknown[], acceptor: [] as string[] };
  const acceptor = new AcceptedStream(there, clock, () => ({ ...codec, serve: ignore }));
  acceptor.on('data', (text) => seen.acceptor.push(text)).on('end', () => acceptor.end());
  here.write(packetOf(packetType.open, Buffer.from('/path')));
  const timing = { keepaliveMs: 1000, keepaliveTimeoutMs: 500 };
  const dialer = new DialedStream(here, { ...codec, ...timing, clock, bytesMax: 100 });
  dialer.on('data', (text) => seen.dialer.push(text));
  dialer.on('status', ({ code }) => seen.dialer.push(code));
  const elapse = async (ms: number): Promise<void> => {
    for (let passed = 0; passed < ms; passed += 100) {
      await clock.advance(100);
      await settle();
    }
  };
  await settle();
  return { dialer, acceptor, seen, cable, there, elapse };
}

describe('a direct stream', () => {
  test('delivers the messages of both sides before its status', async () => {
    const { dialer, acceptor, seen } = await connected();
    dialer.write('ask', ignore);
    dialer.end();
    acceptor.write('answer', ignore);
    await settle();
    expect(seen).toEqual({ acceptor: ['ask'], dialer: ['answer', status.OK] });
  });

  test.each([
    ['unreadable', '?', status.INTERNAL],
    ['too large', 'x'.repeat(300), status.RESOURCE_EXHAUSTED],
  ])('ends at a message that is %s, in either direction', async (_, text, code) => {
    for (const sender of ['dialer', 'acceptor'] as const) {
      const pair = await connected();
      pair[sender].write(text, ignore);
      pair[sender].write('later', ignore);
      await settle();
      expect(pair.seen).toEqual({ acceptor: [], dialer: [code] });
    }
  });

  test('stays open without messages, and ends when a ping gets no answer', async () => {
    const { seen, cable, elapse } = await connected();
    await elapse(20_000);
    expect(seen.dialer).toEqual([]);
    cable.isCut = true;
    await elapse(1500);
    expect(seen.dialer).toEqual([status.UNAVAILABLE]);
  });

  test('closes the connection of a refused dialer that does not hang up', async () => {
    const { acceptor, cable, there, elapse } = await connected();
    cable.isCut = true;
    acceptor.emit('error', { code: status.FAILED_PRECONDITION, details: 'no' });
    await elapse(10_000);
    expect(there.destroyed).toBe(true);
  });

  test('closes a connection that never names its method', async () => {
    const clock = new ManualClock();
    const socket = new PassThrough();
    new AcceptedStream(socket, clock, () => undefined);
    await clock.advance(10_000);
    expect(socket.destroyed).toBe(true);
  });
});
