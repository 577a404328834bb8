import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { get } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { calmFlags, KiwiCluster, patientFlags, runProgram, waitUntil } from '@kiwi/test-cluster';
import { Redis } from 'ioredis';
import { needs } from '@kiwi/test-needs';
import { CertificateAuthority } from './certificate-authority.ts';

const withPrograms = needs(describe, 'openssl', 'redis-cli', 'curl', 'grpcurl');

withPrograms.each([1, 3])('a cluster that speaks only TLS, with io-threads %i', (threads) => {
  let directory: string;
  let authority: CertificateAuthority;
  let cluster: KiwiCluster;
  let ca: Buffer;

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'kiwi-tls-'));
    authority = new CertificateAuthority(directory);
    const { certificate, key } = authority.issue('node');
    ca = readFileSync(authority.certificate);
    cluster = await KiwiCluster.prepared(3, [
      `--tls-certificate=${certificate}`,
      `--tls-key=${key}`,
      `--tls-ca=${authority.certificate}`,
      '--tls-client-certificates=allowed',
      `--io-threads=${threads}`,
      ...calmFlags,
      ...patientFlags,
    ]);
    for (const node of cluster.nodes) node.launch();
    for (const { port } of cluster.nodes) {
      const isReady = async () => (await status(port, '/readyz').catch(() => 0)) === 200;
      await waitUntil(() => `node on ${port}\n${cluster.node(0).output}`, isReady);
    }
  });
  afterAll(async () => {
    await cluster.destroy();
    rmSync(directory, { recursive: true });
  });

  const port = (index: number): string => String(cluster.node(index).port);

  function status(ofPort: number, path: string): Promise<number | undefined> {
    return new Promise((resolve, reject) => {
      get({ host: '127.0.0.1', port: ofPort, path, ca, agent: false }, (response) => {
        response.resume();
        resolve(response.statusCode);
      }).on('error', reject);
    });
  }

  /** The serial number of the certificate that a node shows. */
  function serial(index: number): Promise<string> {
    return new Promise((resolve, reject) => {
      const socket = connect({ host: '127.0.0.1', port: cluster.node(index).port, ca }, () => {
        resolve(socket.getPeerCertificate().serialNumber);
        socket.destroy();
      });
      socket.on('error', reject);
    });
  }

  it('serves redis-cli, curl and grpcurl with the authority', async () => {
    const trust = ['--cacert', authority.certificate];
    const cli = (...args: string[]) => runProgram('redis-cli', ['--tls', ...trust, ...args]);
    expect((await cli('-p', port(0), 'SET', 'a', '1')).output).toBe('OK\n');
    expect((await cli('-p', port(1), 'GET', 'a')).output).toBe('1\n');
    const curl = await runProgram('curl', ['-s', ...trust, `https://localhost:${port(2)}/healthz`]);
    expect(curl.output).toContain('"ok"');
    const grpc = ['-cacert', authority.certificate, `localhost:${port(2)}`];
    const health = await runProgram('grpcurl', [...grpc, 'grpc.health.v1.Health/Check']);
    expect(health.output).toContain('"SERVING"');
  });

  it('refuses plain connections', async () => {
    const plain = await runProgram('redis-cli', ['-p', port(0), 'GET', 'a']);
    expect(plain.output).toContain('This node serves only TLS connections');
    expect((await fetch(`http://127.0.0.1:${port(0)}/cluster/status`)).status).toBe(421);
    const grpc = ['-plaintext', '-max-time', '2', `127.0.0.1:${port(0)}`, 'list'];
    expect((await runProgram('grpcurl', grpc)).code).not.toBe(0);
  });

  it('refuses certificates of other authorities', async () => {
    const elsewhere = mkdtempSync(join(directory, 'other-'));
    const ping = async (issuer: CertificateAuthority) => {
      const { certificate, key } = issuer.issue('client');
      const shown = ['--cert', certificate, '--key', key, '--cacert', authority.certificate];
      return (await runProgram('redis-cli', ['--tls', ...shown, '-p', port(0), 'PING'])).output;
    };
    expect(await ping(authority)).toContain('PONG');
    expect(await ping(new CertificateAuthority(elsewhere))).not.toContain('PONG');
  });

  it('takes new certificates without an error and without an election', async () => {
    const client = new Redis({ port: cluster.node(0).port, host: '127.0.0.1', tls: { ca } });
    const errors: unknown[] = [];
    client.on('error', (error) => errors.push(error));
    let isOver = false;
    const load = (async () => {
      let count = 0;
      while (!isOver) count = await client.incr('count');
      return count;
    })();
    const term = async () => /raft_term:\d+/.exec(await client.info('raft'))?.[0];
    const termBefore = await term();
    const serialBefore = await serial(0);
    authority.issue('node');
    for (const index of [0, 1, 2]) {
      const isNew = async () => (await serial(index)) !== serialBefore;
      await waitUntil(`node ${index} shows the new certificate`, isNew);
    }
    isOver = true;
    const count = await load;
    expect(await client.get('count')).toBe(String(count));
    expect(termBefore).toEqual(expect.any(String));
    expect([await term(), errors]).toEqual([termBefore, []]);
    client.disconnect();
  });

  it('keeps its leader while a slow command blocks every member', async () => {
    const client = new Redis({ port: cluster.node(0).port, host: '127.0.0.1', tls: { ca } });
    const term = async () => /raft_term:\d+/.exec(await client.info('raft'))?.[0];
    const termBefore = await term();
    await client.rpush(
      'numbers',
      ...Array.from({ length: 20_000 }, (_, i) => (i * 7_919) % 20_000),
    );
    const longestElectionTimeoutMs = 3_500;
    for (let count = 1, tookMs = 0; tookMs < 1.25 * longestElectionTimeoutMs;) {
      const sorts = Array.from({ length: count }, () => ['sort', 'numbers', 'store', 'sorted']);
      const startedMs = performance.now();
      expect((await client.multi(sorts).exec())?.at(-1)).toEqual([null, 20_000]);
      tookMs = performance.now() - startedMs;
      count = Math.ceil(count * Math.min(4, (1.5 * longestElectionTimeoutMs) / tookMs));
    }
    // It needs a follower, and those apply the command after the leader.
    expect(await client.set('after', '1')).toBe('OK');
    expect(termBefore).toEqual(expect.any(String));
    expect(await term()).toBe(termBefore);
    client.disconnect();
  });
});
