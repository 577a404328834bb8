import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import type { AddressInfo, Server, Socket } from 'node:net';
import { afterEach, describe, expect, test } from '@jest/globals';
import { silentLogger } from '@kiwi/kernel';
import type { Logger } from '@kiwi/kernel';
import { systemGrpc } from '../system-grpc.ts';
import {
  appendOf,
  LocalTransports,
  patientTiming,
  until,
  untilConnected,
} from '../testing/local-transports.ts';
import type { LocalNode } from '../testing/local-transports.ts';
import type { GrpcTransportOptions } from '../transport-options.ts';
import { loadNodeServices } from '../wire/services.ts';
import { packetOf, packetType, preface } from './packets.ts';

describe('the streams to a peer', () => {
  const local = new LocalTransports({ directStreams: true });
  const fronts: Server[] = [];
  const options = { timing: patientTiming, secrets: () => ({ accepted: ['s'], isRequired: true }) };

  afterEach(async () => {
    await local.stopAll();
    for (const front of fronts.splice(0)) front.close();
  });

  /** Returns the address of a port whose connections go to `accept`. */
  async function front(accept: (socket: Socket) => void): Promise<string> {
    const server = createServer((socket) => accept(socket.on('error', () => undefined)));
    fronts.push(server);
    await once(server.listen(0, '127.0.0.1'), 'listening');
    return `127.0.0.1:${(server.address() as AddressInfo).port}`;
  }

  /** Sends messages to the node at this address, and returns whether the streams were direct. */
  async function reach(b: LocalNode, address: string, more: Partial<GrpcTransportOptions> = {}) {
    const direct: unknown[] = [];
    const logger: Logger = {
      ...silentLogger,
      child: () => logger,
      info: (event, fields) => void (event === 'peer_connected' && direct.push(fields?.['direct'])),
    };
    const a = await local.start('a', { ...options, logger, ...more });
    a.transport.setPeers([{ id: 'b', address }]);
    await untilConnected(a.transport);
    const sent = [1, 70_000, 1].map((bytes, i) => appendOf(i + 1, Buffer.alloc(bytes, i)));
    for (const message of sent) a.transport.send('b', message);
    await until(() => b.handler.messages.length === sent.length, 'the messages');
    expect(b.handler.messages.map(({ message }) => message)).toEqual(sent);
    expect(b.handler.closed).toEqual([]);
    return direct;
  }

  test('are direct if both sides know how', async () => {
    const b = await local.start('b', options);
    expect(await reach(b, b.address)).toEqual([true]);
  });

  test('use gRPC unless the dialer wants direct ones', async () => {
    const b = await local.start('b', options);
    expect(await reach(b, b.address, { directStreams: false })).toEqual([false]);
  });

  test('use gRPC if the dialer knows nothing else', async () => {
    const b = await local.start('b', options);
    const grpc = { ...systemGrpc, connect: () => null };
    expect(await reach(b, b.address, { grpc })).toEqual([false]);
  });

  test('use gRPC if the acceptor gives every connection to gRPC, as older releases do', async () => {
    const endpoint = systemGrpc.createEndpoint({});
    const b = await local.start('b', {
      ...options,
      grpc: { ...systemGrpc, createEndpoint: () => endpoint },
    });
    expect(await reach(b, await front((socket) => endpoint.attach(socket)))).toEqual([false]);
  });

  test('use gRPC if a proxy hangs up on anything else', async () => {
    const b = await local.start('b', options);
    const address = await front((socket) =>
      socket.once('data', (chunk) => {
        if (chunk[preface.length] === packetType.open) return void socket.destroy();
        socket.pause().unshift(chunk);
        b.transport.server.attach(socket);
      }),
    );
    expect(await reach(b, address)).toEqual([false]);
  });

  test('limit the messages of a stranger before they arrive', async () => {
    const b = await local.start('b', options);
    const open = packetOf(packetType.open, Buffer.from(loadNodeServices().replicate.path));
    const head = packetOf(packetType.message, Buffer.alloc(5000)).subarray(0, 5);
    const socket = connect(b.port, '127.0.0.1').setEncoding('latin1');
    let answer = '';
    socket.on('data', (text) => (answer += text)).write(Buffer.concat([preface, open, head]));
    await until(() => answer.includes('larger than max (5000 vs 4096)'), 'the refusal');
    socket.destroy();
  });
});
