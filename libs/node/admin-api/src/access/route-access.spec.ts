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
let refused: AccessPurpose | null;
let node: FakeNode;

beforeEach(async () => {
  asked = [];
  refused = null;
  node = new FakeNode();
  api = await createAdminApi({
    port: node,
    logger: silentLogger,
    routes: [{ method: 'GET', path: '/console/session', purpose: 'user', handle: () => ({}) }],
    access: {
      refusalOf(purpose) {
        asked.push(purpose);
        return purpose === refused ? { reason: 'denied', message: 'No.' } : null;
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
  expect(asked).toEqual([purpose]);
});

it('the status names indexes only to those who may read the metrics', async () => {
  const figures = { progress: 1, documents: 1, failures: 0, bytes: 1, fault: null };
  const indexes = [{ name: 'patients', state: 'ready', ...figures }] as const;
  const status = { ...node.status(), indexes };
  node.status = () => status;
  expect(JSON.stringify(await client.request('GET', '/cluster/status'))).toContain('patients');
  refused = 'metrics';
  const response = await client.request('GET', '/cluster/status');
  expect(response.status).toBe(200);
  expect(JSON.stringify(response)).not.toContain('patients');
});

it('a POST needs the content type of JSON, however its path is spelled', async () => {
  expect((await client.request('POST', '/cluster/%74ransfer')).status).toBe(415);
});
