import { afterEach, expect, test } from '@jest/globals';
import { helloTo } from '../handshake/handshake.ts';
import { until } from '../testing/local-transports.ts';
import { RawPeer } from '../testing/raw-peer.ts';
import { resolveSettings } from '../transport-options.ts';
import type { RaftFrame } from '../wire/frames.ts';
import { loadNodeServices } from '../wire/services.ts';
import { GrpcServer } from './grpc-server.ts';
import { IncomingPeers } from './incoming-peers.ts';
import type { IncomingCall } from './incoming-stream.ts';

const server = new GrpcServer({ grpcBytesMax: 1024 * 1024 });
afterEach(() => server.stop());

test('ids that non-members invent are forgotten with their streams', async () => {
  const left: string[] = [];
  const ignore = (): void => undefined;
  const peers = new IncomingPeers(resolveSettings({ id: 'a', address: 'a:1' }), {
    arrived: ignore,
    heard: ignore,
    closedByPeer: ignore,
    raftMessage: ignore,
    peerFrame: ignore,
    left: (peer) => left.push(peer),
  });
  server.addService(loadNodeServices().raft, {
    Control: (call: IncomingCall<RaftFrame>) => peers.acceptControl(call),
  });
  await server.start({ host: '127.0.0.1', port: 0 });
  const ids = Array.from({ length: 20 }, (_, i) => `invented ${i}`);
  for (const id of ids) {
    const rawPeer = new RawPeer(`127.0.0.1:${server.port}`);
    rawPeer.send({ hello: helloTo('a', { id, clusterId: '', address: 'x:1' }) });
    expect((await rawPeer.answer()).hello?.fromId).toBe('a');
    expect(peers.sendRaft(id, { type: 'timeoutNow', term: 1 })).toBe(true);
    rawPeer.close();
  }
  await until(() => left.length === ids.length, 'the end of all streams');
  expect([...left].sort()).toEqual([...ids].sort());
  expect(peers.sendRaft('invented 0', { type: 'timeoutNow', term: 1 })).toBe(false);
});
