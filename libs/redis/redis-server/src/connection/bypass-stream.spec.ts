import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import type { AddressInfo, Server, Socket } from 'node:net';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { until } from '../testing/until.ts';
import { bypassStream } from './bypass-stream.ts';

describe('a socket that bypasses its stream', () => {
  let server: Server;
  let near: Socket;
  let far: Socket;
  let chunks: Buffer[];
  const received = () => Buffer.concat(chunks).toString('latin1');

  beforeEach(async () => {
    server = createServer().listen(0, '127.0.0.1');
    await once(server, 'listening');
    const accepted = once(server, 'connection');
    far = connect((server.address() as AddressInfo).port, '127.0.0.1');
    [near] = (await accepted) as [Socket];
    chunks = [];
  });
  afterEach(async () => {
    near.destroy();
    far.destroy();
    await new Promise((resolve) => server.close(resolve));
  });

  it("keeps the order of short and long texts when the system's buffer is full", async () => {
    const write = bypassStream(far, () => undefined);
    const lengths = [1, 60_000, 70_000, 3];
    const texts = Array.from({ length: 400 }, (_, i) =>
      String.fromCharCode(i % 256).repeat(lengths[i % lengths.length] ?? 0),
    );
    for (const text of texts) write(text);
    expect(far.writableLength).toBeGreaterThan(0);
    bypassStream(near, (bytes) => chunks.push(bytes));
    const sent = texts.join('');
    await until(() => near.bytesRead === sent.length);
    expect(received() === sent).toBe(true);
  });

  it('first delivers what a handshake has put back, in however many chunks', async () => {
    near.pause().unshift(Buffer.from('st '));
    near.unshift(Buffer.from('fir'));
    bypassStream(far, () => undefined)('second');
    bypassStream(near, (bytes) => chunks.push(bytes));
    expect(received()).toBe('first ');
    near.resume();
    await until(() => received().length >= 12);
    expect(received()).toBe('first second');
  });
});
