import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { freePorts, KiwiCluster, runKiwi } from '@kiwi/test-cluster';
import { needs } from '@kiwi/test-needs';
import { CertificateAuthority } from '../security/certificate-authority.ts';
import { Connections } from './connections.ts';
import { keyOfShard } from '../harness/slot-leaders.ts';

type SlotRange = [first: number, last: number, leader: [host: string, port: number]];

const itWithOpenssl = needs(it, 'openssl');

itWithOpenssl('shards work with a password, and with TLS on a port for members', async () => {
  const cluster = await KiwiCluster.prepared(1, ['--shards=2', '--requirepass=secret']);
  const authority = new CertificateAuthority(cluster.directory);
  const { certificate, key } = authority.issue('node');
  const [raftPort] = await freePorts(1, 2);
  const node = cluster.node(0);
  node.launch([
    ...[
      `--tls-certificate=${certificate}`,
      `--tls-key=${key}`,
      `--tls-ca=${authority.certificate}`,
    ],
    ...[
      '--tls-members=true',
      '--tls-clients=off',
      '--tls-client-certificates=required',
      `--server-raft-port=${raftPort}`,
    ],
  ]);
  await node.ready();
  const connections = new Connections();
  const client = await connections.open(node.port + 1);
  const write = ['INCR', keyOfShard(0, 2, 'key')];
  expect(await client.pipeline(write, ['AUTH', 'secret'], write)).toEqual([
    { line: 'NOAUTH Authentication required.' },
    'OK',
    1,
  ]);
  const [, , [, clusterPort]] = ((await client('CLUSTER', 'SLOTS')) as unknown[])[0] as SlotRange;
  expect(clusterPort).not.toBe(node.port);
  const clusterClient = await connections.open(clusterPort);
  expect(await clusterClient('DBSIZE')).toEqual({ line: 'NOAUTH Authentication required.' });
  const refusal = await runKiwi('rebalance', `--address=127.0.0.1:${node.port}`);
  expect(refusal.output).toContain('This needs a password');
  const address = `--address=redis://:secret@127.0.0.1:${node.port}`;
  expect((await runKiwi('export', join(cluster.directory, 'all.rdb'), address)).output).toContain(
    'Exported 1 key ',
  );
  await connections.closeAll();
  await cluster.destroy();
});
