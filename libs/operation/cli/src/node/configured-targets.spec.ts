import { expect, it } from '@jest/globals';
import { parseConfig } from '@kiwi/cluster-config';
import { configuredTargets } from './own-node.ts';

const originsOf = async (...argv: string[]): Promise<readonly string[]> =>
  (await configuredTargets(parseConfig({ env: {}, argv, isForClient: true }))).map(
    ({ origin }) => origin,
  );

const cluster = [
  '--cluster-enabled=true',
  '--node-id=2',
  '--cluster-members=1:10.0.0.1:7000,2:10.0.0.2:7000',
];

it.each<[string, string[], string[]]>([
  ['the default port', [], ['http://127.0.0.1:7379']],
  ['its port', ['--server-port=7000'], ['http://127.0.0.1:7000']],
  ['all interfaces', ['--server-binding=0.0.0.0'], ['http://127.0.0.1:7379']],
  ['IPv6', ['--server-binding=::1'], ['http://[::1]:7379']],
  ['a port for HTTP', ['--server-admin-port=9000'], ['http://127.0.0.1:9000']],
  [
    'a cluster: the node itself first',
    [...cluster, '--server-binding=10.0.0.2'],
    ['http://10.0.0.2:7000', 'http://10.0.0.1:7000'],
  ],
  [
    'a cluster with a port for HTTP, which all members have',
    [...cluster, '--server-admin-port=9000'],
    ['http://127.0.0.1:9000', 'http://10.0.0.1:9000'],
  ],
  [
    'a cluster without an id: all members',
    cluster.toSpliced(1, 1),
    ['http://10.0.0.1:7000', 'http://10.0.0.2:7000'],
  ],
  [
    'a node that joins, without an id',
    ['--cluster-enabled=true', '--cluster-join=10.0.0.1:7000'],
    ['http://127.0.0.1:7379'],
  ],
  // The flags of the running node supply what these lack.
  ['a port for shards', ['--server-cluster-port=9000'], ['http://127.0.0.1:7379']],
  [
    'shards without their secret',
    [...cluster, '--shards=2'],
    ['http://127.0.0.1:7000', 'http://10.0.0.1:7000'],
  ],
  ['a cluster without its members', cluster.slice(0, 2), ['http://127.0.0.1:7379']],
  ['a certificate without its key', ['--tls-certificate=a.pem'], ['https://127.0.0.1:7379']],
  ['TLS without its certificate', ['--tls-clients=required'], ['https://127.0.0.1:7379']],
])('a node is found by %s', async (_, argv, origins) => {
  expect(await originsOf(...argv)).toEqual(origins);
});

it('the password is the one of the configuration', async () => {
  const [target] = await configuredTargets(
    parseConfig({ env: { KIWI_REQUIREPASS: 'secret' }, argv: [] }),
  );
  expect(target).toMatchObject({ user: 'default', password: 'secret' });
});

it('a node that chooses its port must be named', async () => {
  await expect(originsOf('--server-port=0')).rejects.toThrow(/Name it by --address/);
});

it.each([
  ['--server-port=99999', /server.port: found/],
  ['--cluster-members=1:nowhere', /cluster.members: found/],
  ['--tls-client-certificates=required', /tls.certificate and tls.key/],
])('%s is still refused', async (flag, text) => {
  await expect(originsOf(flag)).rejects.toThrow(text);
});
