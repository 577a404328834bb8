import { once } from 'node:events';
import { connect as connectHttp2 } from 'node:http2';
import { setTimeout as pause } from 'node:timers/promises';
import { afterEach, expect, it } from '@jest/globals';
import { adminProtoFile, adminServiceName, GrpcRemoteNodes } from '@kiwi/admin-api';
import { GrpcTransport, loadServices, memberCredentials } from '@kiwi/raft-transport';
import { Partitions } from './partitions.ts';
import { realNetwork } from './real-network.ts';

const host = '127.0.0.1';
const [admin = {}] = loadServices([adminProtoFile], [adminServiceName]);
const ignore = () => undefined;
const stops: (() => Promise<void>)[] = [];
afterEach(() => Promise.all(stops.splice(0).map((stop) => stop())));

async function startNode(partitions: Partitions, id: string) {
  const { port, close } = await realNetwork.listen({ host, port: 0, ipv6Only: false }, (socket) =>
    transport.server.attach(socket),
  );
  const address = `${host}:${port}`;
  const network = partitions.networkOf(address);
  const transport: GrpcTransport = new GrpcTransport({ id, address, grpc: network.grpc });
  transport.server.addService(admin, {
    Identify: (_: unknown, respond: (error: null, answer: object) => void) => respond(null, {}),
  });
  await transport.start({ message: ignore, peerClosed: ignore, peerUnreachable: ignore });
  stops.push(() => transport.stop().then(close));
  const openChannel = (to: string) => network.grpc.openChannel(to, memberCredentials(null)());
  return {
    id,
    address,
    port,
    network,
    transport,
    remote: new GrpcRemoteNodes(admin, { openChannel }),
  };
}

it('an isolated node has no peers and keeps its clients, until it is reconnected', async () => {
  const partitions = new Partitions();
  const start = (id: string) => startNode(partitions, id);
  const nodes = await Promise.all([start('a'), start('b'), start('c')]);
  const [a, b, c] = nodes;
  const links = () =>
    nodes
      .flatMap(({ id, transport }) =>
        transport.status.peers.flatMap((peer) => (peer.state === 'connected' ? id + peer.id : [])),
      )
      .join(' ');
  const untilLinks = async (wanted: string) => {
    while (links() !== wanted) await pause(5);
  };
  for (const { transport } of nodes) transport.setPeers(nodes);
  await untilLinks('ab ac ba bc ca cb');
  const link = b.network.connect({ host, port: a.port, tls: null });
  await once(link, 'connect');

  partitions.isolate(a.address);
  await once(link, 'error');
  await untilLinks('bc cb');
  await expect(a.remote.identify(b.address)).rejects.toMatchObject({ reason: 'unreachable' });
  const removal = b.remote.ask(a.address, { type: 'removeMember', nodeId: 3 });
  await expect(removal).rejects.toMatchObject({ reason: 'no_leader' });
  await b.remote.identify(c.address);
  const client = connectHttp2(`http://${a.address}`);
  await once(client, 'remoteSettings');
  client.destroy();
  // The nodes redial several times meanwhile.
  await pause(400);
  expect(links()).toBe('bc cb');

  partitions.reconnect(a.address);
  await untilLinks('ab ac ba bc ca cb');
  await a.remote.identify(b.address);
});
