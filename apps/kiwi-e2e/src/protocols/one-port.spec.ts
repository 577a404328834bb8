import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { KiwiCluster, runProgram } from '@kiwi/test-cluster';
import { needs } from '@kiwi/test-needs';

const withGrpcurl = needs(it, 'grpcurl');
const withRedisCli = needs(it, 'redis-cli');

describe('the single port of a node', () => {
  let cluster: KiwiCluster;
  beforeAll(async () => {
    cluster = await KiwiCluster.start(3);
  });
  afterAll(() => cluster.destroy());

  const url = (path: string): string => `http://127.0.0.1:${cluster.node(0).port}${path}`;

  withRedisCli('speaks RESP with redis-cli, without warnings', async () => {
    const port = String(cluster.node(0).port);
    const cli = (...args: string[]) => runProgram('redis-cli', ['-p', port, ...args]);
    expect((await cli('SET', 'a', '1')).output).toBe('OK\n');
    expect((await cli('-3', 'INCR', 'a')).output).toBe('2\n');
    expect((await cli('EXPIRE', 'a', '100')).output).toBe('1\n');
    expect((await cli('-c', 'GET', 'a')).output).toBe('2\n');
  });

  withGrpcurl('speaks gRPC with reflection and health', async () => {
    const address = `127.0.0.1:${cluster.node(0).port}`;
    const listed = await runProgram('grpcurl', ['-plaintext', address, 'list']);
    expect(listed.output.split('\n')).toEqual(
      expect.arrayContaining(['grpc.health.v1.Health', 'kiwi.raft.v1.Raft']),
    );
    const described = await runProgram('grpcurl', [
      '-plaintext',
      address,
      'describe',
      'kiwi.raft.v1.Raft',
    ]);
    expect(described.output).toContain('service Raft');
    const health = await runProgram('grpcurl', [
      '-plaintext',
      address,
      'grpc.health.v1.Health/Check',
    ]);
    expect(health.output).toContain('"SERVING"');
  });

  withGrpcurl('answers the calls of grpcurl that the manual shows', async () => {
    const manual = readFileSync(
      new URL('../../../../docs/operating/operations.md', import.meta.url),
      'utf8',
    );
    const calls = [...manual.matchAll(/^ +grpcurl -plaintext \S+ (.+)$/gm)];
    const address = `127.0.0.1:${(await cluster.leader()).port}`;
    let outputs = '';
    for (const [, call = ''] of calls) {
      const result = await runProgram('grpcurl', ['-plaintext', address, ...call.split(' ')]);
      expect(result).toMatchObject({ code: 0 });
      outputs += result.output;
    }
    for (const field of [/"cluster_?id"/i, /"health"/, /"match_?index"/i])
      expect(outputs).toMatch(field);
  });

  it('speaks HTTP: status, members, metrics, health', async () => {
    const status = (await (await fetch(url('/cluster/status'))).json()) as Record<string, unknown>;
    expect(status).toMatchObject({ node_id: 1, term: expect.any(Number) });
    expect(['leader', 'follower']).toContain(status['role']);
    const members = (await (await fetch(url('/cluster/members'))).json()) as { node_id: number }[];
    expect(members.map((member) => member.node_id)).toEqual([1, 2, 3]);
    const metrics = await (await fetch(url('/metrics'))).text();
    expect(metrics).toMatch(/^kiwi_raft_term \d+$/m);
    expect((await fetch(url('/healthz'))).status).toBe(200);
    expect((await fetch(url('/readyz'))).status).toBe(200);
  });

  it('rejects an invalid membership request with an explanation', async () => {
    const response = await fetch(url('/cluster/join'), {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ address: '127.0.0.1:1' }),
    });
    expect(response.status).toBe(422);
    expect(await response.json()).toMatchObject({ error: { code: 'unreachable' } });
  });
});
