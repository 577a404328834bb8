import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import type { AddressInfo, Server, Socket } from 'node:net';
import { PassThrough } from 'node:stream';
import { TLSSocket } from 'node:tls';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { until } from '../testing/until.ts';
import { DirectWrites } from './direct-writes.ts';

describe('direct writes', () => {
  let server: Server;
  let near: Socket;
  let far: Socket;

  beforeEach(async () => {
    server = createServer().listen(0, '127.0.0.1');
    await once(server, 'listening');
    const accepted = once(server, 'connection');
    far = connect((server.address() as AddressInfo).port, '127.0.0.1');
    [near] = (await accepted) as [Socket];
    near.on('error', () => undefined);
    far.on('error', () => undefined);
  });
  afterEach(async () => {
    near.destroy();
    far.destroy();
    await new Promise((resolve) => server.close(resolve));
  });

  /** Writes as a session does, whose buffer then gets the replies of another client. */
  function send(direct: DirectWrites, text: string): 'directly' | 'by the stream' {
    const buffer = Buffer.from(`${text}foreign`, 'latin1');
    const sent = direct.write(buffer, text.length);
    buffer.fill('foreign');
    if (sent === text.length) return 'directly';
    near.write(text.slice(sent), 'latin1');
    return 'by the stream';
  }

  async function received(length: number): Promise<Buffer> {
    const chunks: Buffer[] = [];
    far.on('data', (chunk: Buffer) => chunks.push(chunk));
    await until(() => chunks.reduce((sum, chunk) => sum + chunk.length, 0) >= length);
    return Buffer.concat(chunks);
  }

  test('work in this release of Node.js', async () => {
    const direct = new DirectWrites(near);
    expect(send(direct, 'ab\xe9\xff')).toBe('directly');
    expect((await received(4)).toString('latin1')).toBe('ab\xe9\xff');
  });

  test('keep the order with writes of the stream, even when the system accepts no more', async () => {
    const direct = new DirectWrites(near);
    let sent = '';
    const ways = new Set<string>();
    for (let i = 0; i < 3000; i++) {
      const text = `${i} ${'x'.repeat(10_000)}`;
      ways.add(send(direct, text));
      sent += text;
      if (i % 100 === 0) await new Promise((resolve) => setImmediate(resolve));
    }
    expect([...ways].sort()).toEqual(['by the stream', 'directly']);
    expect(near.writableLength).toBeGreaterThan(0);
    const all = await received(sent.length);
    expect(all.toString('latin1') === sent).toBe(true);
    await until(() => near.writableLength === 0);
    expect(send(direct, 'b')).toBe('directly');
  });

  test('are complete before the end of the stream', async () => {
    const direct = new DirectWrites(near);
    const ended = once(far, 'end');
    const all = received(3);
    expect(send(direct, 'abc')).toBe('directly');
    near.end();
    expect((await all).toString()).toBe('abc');
    await ended;
  });

  test('to a disconnected client fail like those of the stream', async () => {
    const direct = new DirectWrites(near);
    const closed = new Promise((resolve) => near.once('close', resolve));
    far.resetAndDestroy();
    while (!near.destroyed) {
      send(direct, 'b');
      await new Promise((resolve) => setTimeout(resolve, 1));
    }
    await closed;
    expect(direct.write(Buffer.of(1), 1)).toBe(0);
  });

  test('never reach the connection that inherits the descriptor of a closed one', async () => {
    const direct = new DirectWrites(near);
    near.destroy();
    const accepted = once(server, 'connection');
    const heir = connect((server.address() as AddressInfo).port, '127.0.0.1');
    [near] = (await accepted) as [Socket];
    const sent = direct.write(Buffer.of(1), 1);
    heir.destroy();
    expect(sent).toBe(0);
  });

  test('are left to the stream of an encrypted connection', () => {
    expect(new DirectWrites(new TLSSocket(near, { isServer: true })).write(Buffer.of(1), 1)).toBe(
      0,
    );
  });

  test('are not used without a system socket', () => {
    expect(new DirectWrites(new PassThrough()).write(Buffer.of(1), 1)).toBe(0);
  });
});
