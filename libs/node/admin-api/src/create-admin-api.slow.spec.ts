import { createServer } from 'node:net';
import type { AddressInfo, Server, Socket } from 'node:net';
import { afterEach, beforeEach, describe, expect, jest, test } from '@jest/globals';
import { silentLogger } from '@kiwi/kernel';
import type { Condition } from './admin-port.ts';
import { createAdminApi } from './create-admin-api.ts';
import type { AdminApi } from './create-admin-api.ts';
import { FakeNode } from './testing/fake-node.ts';
import { HttpConnection } from './testing/http-connection.ts';

let node: FakeNode;
let api: AdminApi;
let client: HttpConnection;

/** No timeout ends within a test, unless the test shortens it. */
const endless = {
  requestTimeoutMs: 3_600_000,
  closeTimeoutMs: 3_600_000,
  keepAliveTimeoutMs: 3_600_000,
};

async function start(timeouts: Partial<typeof endless> = {}): Promise<void> {
  api = await createAdminApi({ port: node, logger: silentLogger, ...endless, ...timeouts });
  const { port } = await api.listen(0);
  client = await HttpConnection.open(port);
}

/** Resolves when the node is asked whether it is ready. It gives this answer. */
function untilAsked(answer: Promise<Condition>): Promise<void> {
  return new Promise((resolve) => {
    jest.spyOn(node, 'ready').mockImplementation(() => {
      resolve();
      return answer;
    });
  });
}

beforeEach(async () => {
  node = new FakeNode();
  await start();
});

afterEach(async () => {
  client.socket.destroy();
  await api.close();
});

/** A promise that the test resolves, for a node that answers late. */
function later(): { promise: Promise<Condition>; resolve: (condition: Condition) => void } {
  let resolve: (condition: Condition) => void = () => undefined;
  const promise = new Promise<Condition>((r) => (resolve = r));
  return { promise, resolve };
}

describe('a connection', () => {
  test('stays open between requests', async () => {
    expect((await client.request('GET', '/healthz')).status).toBe(200);
    expect((await client.request('GET', '/nowhere')).status).toBe(404);
    expect((await client.request('GET', '/readyz')).status).toBe(200);
  });

  test('answers pipelined requests in order', async () => {
    const slow = later();
    node.readiness = slow.promise;
    client.send('GET /readyz HTTP/1.1\r\nHost: x\r\n\r\nGET /healthz HTTP/1.1\r\nHost: x\r\n\r\n');
    setTimeout(() => slow.resolve({ ok: false, reason: 'catching up' }), 20);
    expect(JSON.parse((await client.answer()).body)).toEqual({
      status: 'not_ready',
      reason: 'catching up',
    });
    expect(JSON.parse((await client.answer()).body)).toEqual({ status: 'ok' });
  });

  test('is closed with 400 when it does not speak HTTP', async () => {
    client.send('PING\r\n\r\n');
    const answer = await client.answer();
    expect(answer.status).toBe(400);
    expect(JSON.parse(answer.body)).toEqual({
      error: { code: 'bad_request', message: 'This is not a valid HTTP/1.1 request.' },
    });
    await client.closed;
  });

  test('is closed with 431 when the head of its request is too large', async () => {
    client.send(`GET / HTTP/1.1\r\nX: ${'x'.repeat(20_000)}\r\n\r\n`);
    expect((await client.answer()).status).toBe(431);
    await client.closed;
  });
});

describe('listen', () => {
  test('rejects an address that is in use, and names it', async () => {
    const port = client.socket.remotePort ?? 0;
    const second = await createAdminApi({ port: node, logger: silentLogger });
    await expect(second.listen(port)).rejects.toMatchObject({
      code: 'KIWI_ADMIN_LISTEN_FAILED',
      message: expect.stringContaining(`127.0.0.1:${port}`),
    });
    await second.close();
  });
});

/** The two ways to read the first bytes of a socket and put them back. */
const sniffers: Readonly<Record<string, (socket: Socket, handOver: () => void) => void>> = {
  paused: (socket, handOver) => {
    socket.once('data', (chunk) => {
      socket.pause();
      socket.unshift(chunk);
      handOver();
    });
  },
  readable: (socket, handOver) => {
    socket.once('readable', () => {
      const chunk = socket.read() as Buffer | null;
      if (chunk !== null) socket.unshift(chunk);
      handOver();
    });
  },
};

describe.each(Object.keys(sniffers))('a connection passed on by the shared port (%s)', (way) => {
  let front: Server;
  let shared: AdminApi;
  let guest: HttpConnection;

  async function shorten(timeouts: Partial<typeof endless>): Promise<void> {
    await shared.close();
    shared = await createAdminApi({ port: node, logger: silentLogger, ...endless, ...timeouts });
  }

  beforeEach(async () => {
    shared = await createAdminApi({ port: node, logger: silentLogger, ...endless });
    // Does what the single port does: reads the first bytes, puts them back, and passes the socket
    // on.
    front = createServer({ allowHalfOpen: true, noDelay: true }, (socket) => {
      sniffers[way]?.(socket, () => shared.attach(socket));
      socket.on('error', () => undefined);
    });
    await new Promise<void>((resolve) => front.listen(0, '127.0.0.1', resolve));
    guest = await HttpConnection.open((front.address() as AddressInfo).port);
  });

  afterEach(async () => {
    guest.socket.destroy();
    await shared.close();
    await new Promise((resolve) => front.close(resolve));
  });

  test('is served from its first byte on, and kept open', async () => {
    expect((await guest.request('GET', '/healthz')).status).toBe(200);
    expect((await guest.request('GET', '/cluster/members')).status).toBe(200);
  });

  test('may send its request in pieces', async () => {
    guest.send('GET /hea');
    await new Promise((resolve) => setTimeout(resolve, 20));
    guest.send('lthz HTTP/1.1\r\nHost: x\r\n\r\n');
    expect((await guest.answer()).status).toBe(200);
  });

  test('may send pipelined requests in its first bytes', async () => {
    guest.send('GET /healthz HTTP/1.1\r\nHost: x\r\n\r\n'.repeat(3));
    for (let i = 0; i < 3; i += 1) expect((await guest.answer()).status).toBe(200);
  });

  test('is closed with 408 when its request stays incomplete', async () => {
    await shorten({ requestTimeoutMs: 200 });
    guest.send('GET /healthz HTTP/1.1\r\nHost:');
    expect((await guest.answer()).status).toBe(408);
    await guest.closed;
  });

  test('is closed when it is idle for too long', async () => {
    await shorten({ keepAliveTimeoutMs: 200 });
    await guest.request('GET', '/healthz');
    // Newer releases of Node.js add a second of grace to the keep-alive time-out.
    await guest.closed;
  });

  test('ends when the API closes, and later ones are rejected', async () => {
    await guest.request('GET', '/healthz');
    await shared.close();
    await guest.closed;
    const late = await HttpConnection.open((front.address() as AddressInfo).port);
    late.send('GET /healthz HTTP/1.1\r\nHost: x\r\n\r\n');
    await late.closed;
    await expect(late.answer()).rejects.toThrow('closed after ""');
  });
});

describe('close', () => {
  test('ends idle connections at once, including new ones without a request', async () => {
    await client.request('GET', '/healthz');

    await api.close();
    await expect(client.answer()).rejects.toThrow('closed after ""');
  });

  test('lets a request in progress finish and then closes its connection', async () => {
    const slow = later();
    const asked = untilAsked(slow.promise);
    const answer = client.request('GET', '/readyz');
    await asked;
    const closing = api.close();
    slow.resolve({ ok: true, reason: null });
    expect((await answer).status).toBe(200);
    expect((await answer).headers.get('connection')).toBe('close');
    await closing;
    await client.closed;
  });

  test('ends a request that takes longer than the close time-out', async () => {
    await api.close();
    await start({ closeTimeoutMs: 200 });
    const asked = untilAsked(later().promise);
    client.send('GET /readyz HTTP/1.1\r\nHost: x\r\n\r\n');
    await asked;
    await api.close();
    await client.closed;
    await expect(client.answer()).rejects.toThrow('closed after ""');
  });

  test('may be called twice', async () => {
    await Promise.all([api.close(), api.close()]);
    await api.close();
    await client.closed;
  });
});
