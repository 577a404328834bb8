import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { silentLogger } from '@kiwi/kernel';
import { createAdminApi } from '../create-admin-api.ts';
import type { AdminApi } from '../create-admin-api.ts';
import { FakeNode } from '../testing/fake-node.ts';
import { HttpConnection } from '../testing/http-connection.ts';
import type { AccessPurpose } from './admin-access.ts';

let api: AdminApi;
let client: HttpConnection;
let asked: AccessPurpose[];
let refused: AccessPurpose[];
let node: FakeNode;

beforeEach(async () => {
  asked = [];
  refused = [];
  node = new FakeNode();
  api = await createAdminApi({
    port: node,
    logger: silentLogger,
    routes: [
      { method: 'GET', path: '/console/session', purpose: 'user', handle: () => ({}) },
      { method: 'GET', path: '/cluster/settings', purpose: 'metrics', handle: () => ({}) },
      {
        method: 'GET',
        path: '/metrics/targets',
        purpose: 'metrics',
        isForScrapers: true,
        handle: () => ({}),
      },
    ],
    hostNames: [],
    access: {
      refusalOf(purpose) {
        asked.push(purpose);
        return refused.includes(purpose) ? { reason: 'denied', message: 'No.' } : null;
      },
    },
  });
  client = await HttpConnection.open((await api.listen(0)).port);
});

afterEach(async () => {
  client.socket.destroy();
  await api.close();
});

it.each([
  ['GET', '/metrics', 'metrics'],
  ['GET', '/%6detrics', 'metrics'],
  ['GET', '/metrics#x', 'metrics'],
  ['GET', 'http://127.0.0.1/metrics', 'metrics'],
  ['GET', '/console/%73ession', 'user'],
  ['GET', '/%68ealthz', 'health'],
  ['GET', '/cluster/status', 'read'],
  ['POST', '/cluster/%74ransfer', 'change'],
  ['GET', '/nothing', 'user'],
  ['DELETE', '/healthz', 'user'],
])('%s %s needs access for the purpose %s', async (method, target, purpose) => {
  await client.request(method, target);
  expect(asked.filter((one) => one !== 'names')).toEqual([purpose]);
});

it('the status shows indexes to readers of the metrics, and names them only after a login', async () => {
  const figures = {
    progress: 1,
    documents: 1,
    failures: 0,
    bytes: 1,
    fault: 'patients:7 is too large',
  };
  const indexes = [{ name: 'patients', state: 'ready', ...figures }] as const;
  const status = { ...node.status(), indexes };
  node.status = () => status;
  expect(JSON.stringify(await client.request('GET', '/cluster/status'))).toContain('patients');
  refused = ['names'];
  const numbered = JSON.stringify(await client.request('GET', '/cluster/status'));
  expect(numbered).toContain('#1');
  expect(numbered).not.toContain('patients');
  refused = ['names', 'metrics'];
  const response = await client.request('GET', '/cluster/status');
  expect(response.status).toBe(200);
  expect(JSON.stringify(response)).not.toContain('indexes');
});

function underForeignName(path: string) {
  client.send(`GET ${path} HTTP/1.1\r\nHost: foreign.example\r\n\r\n`);
  return client.answer();
}

it('the metrics have names only after a login, under a known host name', async () => {
  node.metrics = (showsNames = false) =>
    Promise.resolve({ contentType: 'text/plain', text: showsNames ? 'named' : 'merged' });
  const scrape = async (...headers: string[]) =>
    (await client.request('GET', '/metrics', headers)).body;
  expect(await scrape()).toBe('named');
  expect((await underForeignName('/metrics')).body).toBe('merged');
  expect(await scrape('Origin: http://foreign.example')).toBe('merged');
  refused = ['names'];
  expect(await scrape()).toBe('merged');
});

it.each([
  ['/cluster/settings', 403],
  ['/cluster/status', 403],
  ['/metrics/targets', 200],
  ['/healthz', 200],
])('under a foreign host name, %s has the status %d', async (path, status) => {
  expect((await underForeignName(path)).status).toBe(status);
});

it('a POST needs the content type of JSON, however its path is spelled', async () => {
  expect((await client.request('POST', '/cluster/%74ransfer')).status).toBe(415);
});
