import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import type { AddressInfo, Socket } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { expect, test } from '@jest/globals';
import { SocketConnection } from './socket-connection.ts';

const ignore = (): void => undefined;

test.each([0, 5, 1e6, 20e6])(
  'a client that has ended its side still gets all of %i bytes',
  async (length) => {
    const server = createServer({ allowHalfOpen: true }).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const far = connect((server.address() as AddressInfo).port, '127.0.0.1').end('request');
    const [near] = (await once(server, 'connection')) as [Socket];
    server.close();
    const connection = new SocketConnection(near, null);
    const ended = () => {
      const reply = Buffer.alloc(length);
      const sent = connection.tryWrite(reply, length);
      if (sent < length) connection.write(reply.subarray(sent));
      connection.end();
    };
    const hasClosed = new Promise<void>((closed) =>
      connection.listen({ received: ignore, drained: ignore, ended, closed }),
    );
    expect((await buffer(far)).length).toBe(length);
    await hasClosed;
  },
);
