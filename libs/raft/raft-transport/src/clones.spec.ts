import { once } from 'node:events';
import { createServer } from 'node:net';
import type { AddressInfo, Socket } from 'node:net';
import { afterEach, expect, test } from '@jest/globals';
import {
  LocalTransports,
  patientTiming,
  until,
  untilConnected,
} from './testing/local-transports.ts';
import type { LocalNode } from './testing/local-transports.ts';

const transports = new LocalTransports({ timing: patientTiming });
afterEach(() => transports.stopAll());

/** Starts a second node with the id `b`, and waits until `a` has refused it. */
async function refusedClone(a: LocalNode): Promise<LocalNode> {
  const clone = await transports.start('b', { address: 'clone:1' });
  clone.transport.setPeers([a]);
  await until(() => clone.transport.status.peers[0]?.isRefused === true, 'the refusal');
  return clone;
}

test('a peer at another address is refused until the original has stopped', async () => {
  const [a, b] = (await transports.startConnected(['a', 'b'])) as [LocalNode, LocalNode];
  const clone = await refusedClone(a);
  expect(a.handler.closed).toEqual([]);
  await b.transport.stop();
  await untilConnected(clone.transport);
  expect(a.transport.announcedAddressOf('b')).toBe('clone:1');
});

test('it is refused too while the first dial of the original is in flight', async () => {
  const silent = createServer();
  await once(silent.listen(0, '127.0.0.1'), 'listening');
  const sockets: Socket[] = [];
  silent.on('connection', (socket) => sockets.push(socket));
  const a = await transports.start('a');
  const { port } = silent.address() as AddressInfo;
  a.transport.setPeers([{ id: 'b', address: `127.0.0.1:${port}` }]);
  const clone = await refusedClone(a);
  silent.close();
  for (const socket of sockets) socket.destroy();
  await untilConnected(clone.transport);
});
