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

beforeEach(async () => {
  asked = [];
  api = await createAdminApi({
    port: new FakeNode(),
    logger: silentLogger,
    routes: [{ method: 'GET', path: '/console/session', purpose: 'user', handle: () => ({}) }],
    access: {
      refusalOf(purpose) {
        asked.push(purpose);
        return null;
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

it('a POST needs the content type of JSON, however its path is spelled', async () => {
  expect((await client.request('POST', '/cluster/%74ransfer')).status).toBe(415);
});
