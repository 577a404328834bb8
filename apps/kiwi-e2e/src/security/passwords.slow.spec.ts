import { execFileSync } from 'node:child_process';
import { readdirSync, statSync } from 'node:fs';
import { request } from 'node:http';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { KiwiCluster, runProgram, secretFlag } from '@kiwi/test-cluster';
import { Redis } from 'ioredis';
import { needs } from '@kiwi/test-needs';

const withPs = needs(it, 'ps');
const withGrpcurl = needs(it, 'grpcurl');
const password = 'correct horse';

/** A status code, and the body. */
function http(
  port: number,
  path: string,
  headers: Record<string, string> = {},
  body?: object,
): Promise<{ status: number | undefined; text: string }> {
  return new Promise((resolve, reject) => {
    const method = body === undefined ? 'GET' : 'POST';
    const sent = { 'content-type': 'application/json', connection: 'close', ...headers };
    const call = request({ host: '127.0.0.1', port, path, method, headers: sent }, (response) => {
      let text = '';
      response.on('data', (chunk) => (text += chunk));
      response.on('end', () => resolve({ status: response.statusCode, text }));
    });
    call.on('error', reject);
    call.end(body === undefined ? '' : JSON.stringify(body));
  });
}

const basic = (user: string, secret: string) => ({
  authorization: `Basic ${Buffer.from(`${user}:${secret}`).toString('base64')}`,
});

describe('a cluster with a password', () => {
  let cluster: KiwiCluster;
  beforeAll(async () => {
    process.env['KIWI_REQUIREPASS'] = password;
    cluster = await KiwiCluster.start(3, [
      secretFlag,
      '--server-host-names=kiwi.example',
      '--server-public-metrics=false',
    ]);
  });
  afterAll(async () => {
    delete process.env['KIWI_REQUIREPASS'];
    await cluster.destroy();
  });

  const port = (): number => cluster.node(0).port;

  it('changes its members over HTTP only for users who may administer it', async () => {
    const leave = (headers: Record<string, string>) =>
      http(port(), '/cluster/leave', headers, { node_id: 9 });
    expect(await leave({})).toMatchObject({ status: 401 });
    expect(await leave(basic('default', 'wrong'))).toMatchObject({ status: 401 });
    expect(await leave({ authorization: 'Bearer x' })).toMatchObject({ status: 401 });
    expect(await leave(basic('default', password))).toMatchObject({ status: 404 });
    const follower = (await cluster.followers())[0]?.port ?? 0;
    const forwarded = await http(follower, '/cluster/leave', basic('', password), { node_id: 9 });
    expect(forwarded).toMatchObject({ status: 404 });
  });

  it('lets users without @admin change nothing', async () => {
    const admin = new Redis({ port: port(), host: '127.0.0.1', password });
    await admin.call('ACL', 'SETUSER', 'reader', 'on', '>r', '~*', '+@read');
    admin.disconnect();
    const leave = await http(port(), '/cluster/leave', basic('reader', 'r'), { node_id: 9 });
    expect(leave).toMatchObject({ status: 403 });
  });

  it('tells strangers nothing about the addresses that they name', async () => {
    const [first, second] = await Promise.all(
      ['127.0.0.1:1', `127.0.0.1:${port()}`].map((address) =>
        http(port(), '/cluster/join', {}, { address }),
      ),
    );
    expect(first).toMatchObject({ status: 401 });
    expect(second).toEqual(first);
  });

  withGrpcurl('changes its members over gRPC only with a password', async () => {
    const call = (method: string, ...headers: string[]) =>
      runProgram('grpcurl', [
        '-plaintext',
        ...headers.flatMap((header) => ['-H', header]),
        '-d',
        method === 'RemoveNode' ? '{"node_id": 9}' : '{}',
        `127.0.0.1:${port()}`,
        `kiwi.admin.v1.Admin/${method}`,
      ]);
    const authorization = `authorization: ${basic('default', password).authorization}`;
    for (const method of ['AddLearner', 'RemoveNode', 'TransferLeader', 'ChangeMembership']) {
      expect((await call(method)).output).toContain('Code: Unauthenticated');
    }
    expect((await call('Metrics')).output).toContain('Code: Unauthenticated');
    expect((await call('RemoveNode', authorization)).output).toContain('Code: NotFound');
    expect((await call('Identify')).output).toContain('"nodeId"');
  });

  it('answers probes without a password, and metrics as configured', async () => {
    expect(await http(port(), '/healthz')).toMatchObject({ status: 200 });
    expect(await http(port(), '/readyz', { host: 'any.example' })).toMatchObject({ status: 200 });
    expect(await http(port(), '/metrics')).toMatchObject({ status: 401 });
    const metrics = await http(port(), '/metrics', basic('default', password));
    expect(metrics.text).toMatch(/^kiwi_logins_failed_total [1-9]/m);
    expect(metrics.text).not.toContain(password);
  });

  it('refuses requests that a web page makes a browser send', async () => {
    const status = async (headers: Record<string, string>) =>
      (await http(port(), '/cluster/status', headers)).status;
    expect(await status({ host: 'evil.example' })).toBe(403);
    expect(await status({ origin: 'http://evil.example' })).toBe(403);
    expect(await status({ host: 'kiwi.example:80' })).toBe(200);
  });

  withPs('keeps its data and its password to itself', () => {
    const folders = [join(cluster.directory, 'node-1')];
    for (const folder of folders) {
      expect([folder, statSync(folder).mode & 0o077]).toEqual([folder, 0]);
      for (const entry of readdirSync(folder, { withFileTypes: true })) {
        const path = join(folder, entry.name);
        if (entry.isDirectory()) folders.push(path);
        else expect([path, statSync(path).mode & 0o077]).toEqual([path, 0]);
      }
    }
    for (const { output, pid } of cluster.nodes) {
      expect(output).not.toContain(password);
      expect(execFileSync('ps', ['-o', 'args=', '-p', String(pid)]).toString()).not.toContain(
        password,
      );
    }
  });
});

withPs('a password among the flags disappears from the list of processes', async () => {
  const node = await KiwiCluster.start(1, [`--requirepass=${password}`]);
  const list = execFileSync('ps', ['-o', 'args=', '-p', String(node.node(0).pid)]).toString();
  await node.destroy();
  expect(list).toMatch(/^kiwi-server/);
  expect(list).not.toContain(password);
});
