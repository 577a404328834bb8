import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { freePorts, KiwiCluster, runProgram, waitUntil } from '@kiwi/test-cluster';
import { needs, needsSystem } from '@kiwi/test-needs';

const withGrpcurl = needs(it, 'grpcurl');
const withRedisCli = needs(it, 'redis-cli');
const withSecondAddress = needsSystem(describe, 'the address 127.0.0.2');

withSecondAddress('a node with a port for each protocol', () => {
  let cluster: KiwiCluster;
  let raftPort = 0;
  let adminPort = 0;
  beforeAll(async () => {
    [raftPort = 0, adminPort = 0] = await freePorts(2);
    const flags = [`--server-raft-port=${raftPort}`, `--server-admin-port=${adminPort}`];
    cluster = await KiwiCluster.prepared(1, [...flags, '--server-admin-binding=127.0.0.2']);
    cluster.node(0).launch();
    await waitUntil('HTTP is served', async () => (await fetch(url('/readyz'))).ok);
  });
  afterAll(() => cluster.destroy());

  const url = (path: string): string => `http://127.0.0.2:${adminPort}${path}`;

  it('serves HTTP there, at its own binding, and no longer on the main port', async () => {
    expect((await fetch(url('/cluster/status'))).status).toBe(200);
    const response = await fetch(`http://127.0.0.1:${cluster.node(0).port}/cluster/status`);
    expect(response.status).toBe(421);
    await expect(fetch(`http://127.0.0.1:${adminPort}/healthz`)).rejects.toThrow();
  });

  it('answers health checks on the main port, and nothing else on their connection', async () => {
    const statuses: number[] = [];
    for (const path of ['/healthz', '/metrics', '/readyz', '/healthz/..%2fmetrics']) {
      const response = await fetch(`http://127.0.0.1:${cluster.node(0).port}${path}`);
      await response.text();
      statuses.push(response.status);
    }
    expect(statuses).toEqual([200, 421, 200, 421]);
  });

  withGrpcurl('serves gRPC only on its own port', async () => {
    const list = async (port: number, ...flags: string[]) =>
      (await runProgram('grpcurl', ['-plaintext', ...flags, `127.0.0.1:${port}`, 'list'])).output;
    expect(await list(raftPort)).toContain('kiwi.admin.v1.Admin');
    expect(await list(cluster.node(0).port, '-max-time', '2')).not.toContain('kiwi');
  });

  withRedisCli('serves Redis clients only on the main port', async () => {
    const ping = async (host: string, port: number) =>
      (await runProgram('redis-cli', ['-h', host, '-p', String(port), 'PING'])).output;
    expect(await ping('127.0.0.1', cluster.node(0).port)).toBe('PONG\n');
    expect(await ping('127.0.0.1', raftPort)).not.toContain('PONG');
    expect(await ping('127.0.0.2', adminPort)).not.toContain('PONG');
  });
});
