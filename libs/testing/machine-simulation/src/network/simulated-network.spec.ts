import { once } from 'node:events';
import { Metadata, status } from '@grpc/grpc-js';
import { describe, expect, test } from '@jest/globals';
import type { MethodDefinition, sendUnaryData, ServerUnaryCall } from '@grpc/grpc-js';
import { keepAlive } from '@kiwi/kernel';
import { SeededRandom } from '@kiwi/kernel/testing';
import { memberCredentials } from '@kiwi/raft-transport';
import type { ClientSocket } from '@kiwi/redis-server';
import { EventLoop } from '../time/event-loop.ts';
import { Scheduler } from '../time/scheduler.ts';
import { SimulatedNetwork } from './simulated-network.ts';

const place = { host: '10.0.0.2', port: 7379, ipv6Only: false, tls: null };
const everywhere = { affects: () => true };

/** A client and a server, each with a host of its own. */
function twoHosts() {
  const scheduler = new Scheduler();
  const network = new SimulatedNetwork(scheduler, new SeededRandom(1));
  const serverLoop = new EventLoop(scheduler);
  const client = network.attach('10.0.0.1', new EventLoop(scheduler));
  const server = network.attach(place.host, serverLoop);
  async function connect(): Promise<[ClientSocket, ClientSocket]> {
    const accepted = new Promise<ClientSocket>((resolve) => void server.listen(place, resolve));
    return [client.connect(place), await accepted];
  }
  return { scheduler, network, serverLoop, client, server, connect };
}

function scenario(name: string, body: (hosts: ReturnType<typeof twoHosts>) => Promise<void>): void {
  test(name, () => {
    const hosts = twoHosts();
    return hosts.scheduler.run(() => body(hosts));
  });
}

async function failureOf(socket: ClientSocket): Promise<string | undefined> {
  const [error] = (await once(socket, 'error')) as [NodeJS.ErrnoException];
  return error.code;
}

describe('a simulated connection', () => {
  scenario('delivers bytes in order and in other chunks, despite loss', async (hosts) => {
    const [dialer, acceptor] = await hosts.connect();
    hosts.network.links.impair({ ...everywhere, loss: 0.1 });
    const lines = Array.from({ length: 100 }, (_, i) => `line ${i}\n`);
    const chunks: string[] = [];
    acceptor.on('data', (chunk: Buffer) => chunks.push(chunk.toString()));
    for (const line of lines) {
      dialer.write(line);
      await hosts.scheduler.sleep(20);
    }
    dialer.end();
    await once(acceptor, 'end');
    expect(chunks.join('')).toBe(lines.join(''));
    expect(chunks).not.toEqual(lines);
  });

  scenario('carries an answer after the client has ended its side', async ({ connect }) => {
    const [dialer, acceptor] = await connect();
    dialer.end();
    await once(acceptor, 'end');
    acceptor.end('late');
    expect(String(await once(dialer, 'data'))).toBe('late');
  });

  scenario('takes only what its buffers hold while the reader is paused', async (hosts) => {
    const [dialer, acceptor] = await hosts.connect();
    acceptor.resume();
    hosts.serverLoop.pause();
    const written: string[] = [];
    dialer.write('a little', () => written.push('a little'));
    dialer.write(Buffer.alloc(2 ** 21), () => written.push('much'));
    await hosts.scheduler.sleep(60_000);
    expect(written).toEqual(['a little']);
    hosts.serverLoop.resume();
    await hosts.scheduler.sleep(1_000);
    expect(written).toEqual(['a little', 'much']);
  });

  scenario('is reset when a process dies with unread data, and then refused', async (hosts) => {
    const [dialer] = await hosts.connect();
    hosts.serverLoop.pause();
    dialer.write('unread');
    await hosts.scheduler.sleep(100);
    hosts.serverLoop.end();
    expect(await failureOf(dialer)).toBe('ECONNRESET');
    expect(await failureOf(hosts.client.connect(place))).toBe('ECONNREFUSED');
  });

  scenario('is silent after a power loss, until the host is back', async (hosts) => {
    const [dialer] = await hosts.connect();
    hosts.network.losePower(place.host);
    hosts.serverLoop.end();
    const failure = failureOf(dialer.resume());
    dialer.write('anybody there?');
    await hosts.scheduler.sleep(10_000);
    expect(dialer.destroyed).toBe(false);
    hosts.network.attach(place.host, new EventLoop(hosts.scheduler));
    expect(await failure).toBe('ECONNRESET');
  });

  scenario('delivers after a short cut, and times out in a long one', async (hosts) => {
    const [dialer, acceptor] = await hosts.connect();
    hosts.scheduler.after(5_000, hosts.network.links.impair({ ...everywhere, isCut: true }));
    dialer.write('!');
    await once(acceptor, 'data');
    expect(hosts.scheduler.now).toBeGreaterThan(5_000);
    hosts.network.links.impair({ ...everywhere, isCut: true });
    dialer.write('?');
    expect(await failureOf(dialer)).toBe('ETIMEDOUT');
  });

  scenario('that is idle ends only when all its keepalive probes are lost', async (hosts) => {
    const { scheduler, network } = hosts;
    const [, acceptor] = await hosts.connect();
    keepAlive(acceptor, 300);
    await scheduler.sleep(295_000);
    scheduler.after(200_000, network.links.impair({ ...everywhere, isCut: true }));
    await scheduler.sleep(400_000);
    expect(acceptor.destroyed).toBe(false);
    network.links.impair({ ...everywhere, isCut: true });
    expect(await failureOf(acceptor)).toBe('ETIMEDOUT');
  });
});

describe('simulated gRPC', () => {
  const serialize = (message: object) => Buffer.from(JSON.stringify(message));
  const deserialize = (bytes: Buffer) => JSON.parse(bytes.toString()) as object;
  const echo: MethodDefinition<object, object> = {
    path: '/Test/Echo',
    requestStream: false,
    responseStream: false,
    requestSerialize: serialize,
    requestDeserialize: deserialize,
    responseSerialize: serialize,
    responseDeserialize: deserialize,
  };

  async function echoing({ client, server }: ReturnType<typeof twoHosts>) {
    const endpoint = server.grpc.createEndpoint({});
    const serve = (call: ServerUnaryCall<object, object>, answer: sendUnaryData<object>) =>
      answer(null, call.request);
    endpoint.addService({ echo }, { echo: serve });
    await server.listen(place, (socket) => socket.once('data', () => endpoint.attach(socket)));
    const channel = client.grpc.openChannel('10.0.0.2:7379', memberCredentials(null)(), {
      'grpc.keepalive_time_ms': 10_000,
    });
    return (timeoutMs: number) => channel.call(echo, { n: 1 }, new Metadata(), timeoutMs);
  }

  scenario('gives up on a paused server at the deadline or after a ping', async (hosts) => {
    const call = await echoing(hosts);
    expect(await call(1_000)).toEqual({ n: 1 });
    hosts.serverLoop.pause();
    await expect(call(1_000)).rejects.toMatchObject({ code: status.DEADLINE_EXCEEDED });
    await expect(call(60_000)).rejects.toMatchObject({ details: 'Connection dropped' });
    hosts.serverLoop.resume();
    expect(await call(1_000)).toEqual({ n: 1 });
  });

  scenario('says when a call was never sent', async (hosts) => {
    const call = await echoing(hosts);
    hosts.serverLoop.end();
    await expect(call(1_000)).rejects.toThrow(/UNAVAILABLE: No connection established/);
  });
});
