import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { helloTo } from '../handshake/greeting.ts';
import { until } from '../testing/local-transports.ts';
import { Stranger } from '../testing/stranger.ts';
import { resolveSettings } from '../transport-options.ts';
import { loadNodeServices } from '../wire/services.ts';
import { GrpcServer } from './grpc-server.ts';
import { IncomingPeers } from './incoming-peers.ts';

let server: GrpcServer;
let peers: IncomingPeers;
let left: string[];
let closed: string[];

beforeEach(async () => {
  [left, closed] = [[], []];
  const ignore = (): void => undefined;
  peers = new IncomingPeers(resolveSettings({ id: 'a', address: 'a:1' }), {
    arrived: ignore,
    closedByPeer: (peer) => closed.push(peer),
    raftMessage: ignore,
    peerFrame: ignore,
    left: (peer) => left.push(peer),
  });
  server = new GrpcServer({ grpcBytesMax: 1024 * 1024 });
  server.addService(loadNodeServices().raft, peers.raftService);
  await server.start({ host: '127.0.0.1', port: 0 });
});
afterEach(() => server.stop());

test('ids that strangers invent are forgotten with their streams', async () => {
  const ids = Array.from({ length: 20 }, (_, i) => `invented ${i}`);
  for (const id of ids) {
    const stranger = new Stranger(`127.0.0.1:${server.port}`);
    stranger.send({ hello: helloTo('a', { id, clusterId: '', address: 'x:1' }) });
    expect((await stranger.answer()).hello?.fromId).toBe('a');
    expect(peers.sendRaft(id, { type: 'timeoutNow', term: 1 })).toBe(true);
    stranger.close();
  }
  await until(() => left.length === ids.length, 'the end of all streams');
  expect([...left].sort()).toEqual([...ids].sort());
  expect(peers.sendRaft('invented 0', { type: 'timeoutNow', term: 1 })).toBe(false);
});

test('a peer that gives up a slow dial is not reported as dead', async () => {
  for (const id of ['dialing', 'connected']) {
    const peer = new Stranger(`127.0.0.1:${server.port}`);
    peer.send({ hello: helloTo('a', { id, clusterId: '', address: 'x:1' }) });
    await peer.answer();
    if (id === 'connected') {
      peer.send({ ping: { stamp: 1 } });
      await peer.answer();
    }
    peer.close();
  }
  await until(() => left.length === 2, 'the end of both streams');
  expect(closed).toEqual(['connected']);
});
