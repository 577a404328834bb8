import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { configNameOf, declaredSettings } from '@kiwi/cluster-config';
import { plainReply } from '@kiwi/resp-protocol/testing';
import type { RespClient } from '@kiwi/resp-protocol/testing';
import { MemoryServer } from '../../testing/memory-server.ts';

let server: MemoryServer;
let client: RespClient;
const config = async (...args: string[]) => plainReply(await client.command('CONFIG', ...args));

beforeAll(async () => {
  server = await MemoryServer.start({
    settings: { binding: '::1', tlsCertificate: '/A.crt', tlsKey: '/a.key' },
    view: { raftParameters: { 'heartbeat-interval-ms': '100' } },
  });
  client = await server.connect();
});
afterAll(async () => {
  await client.close();
  await server.stop();
});

it.each(['bind', 'port', 'raft.heartbeat-interval-ms', 'tls-cert-file', 'tls-key-file'])(
  'CONFIG SET %s accepts the present value and no other',
  async (name) => {
    const [, value = ''] = (await config('GET', name)) as string[];
    expect(await config('SET', name, value)).toBe('OK');
    expect(await config('SET', name, '7')).toEqual({ line: expect.stringContaining('failed') });
  },
);

it.each([
  ['acl-pubsub-default', 'allchannels'],
  ['list-compress-depth', '2'],
  ['stream-node-max-entries', '10'],
  ['hll-sparse-max-bytes', '100'],
  ['sanitize-dump-payload', 'clients'],
])('CONFIG SET %s %s shows in CONFIG GET', async (name, value) => {
  expect(await config('SET', name, value)).toBe('OK');
  expect(await config('SET', name, 'x')).toEqual({ line: expect.stringContaining('failed') });
  expect(await config('GET', name)).toEqual([name, value]);
});

it('shows each setting that the schema offers once, and takes back what it shows', async () => {
  for (const setting of declaredSettings.filter((one) => one.config !== undefined)) {
    const name = configNameOf(setting);
    const shown = (await config('GET', name)) as string[];
    expect(shown).toEqual([name, expect.not.stringMatching(/undefined|null|object/)]);
    if (setting.config === 'set') expect(await config('SET', ...shown)).toBe('OK');
  }
});

it('tells the audit log who changes users, parameters or functions, or flushes', async () => {
  const onSent = jest.spyOn(server.redis.context.audit, 'commandSent');
  const other = await server.connect();
  const library = "#!lua name=jobs\nredis.register_function('f', function() return 'secret' end)";
  await other.pipeline([
    ['ACL', 'SETUSER', 'ann', 'on', '>secret', '~*', '+@all', '-flushall'],
    ['AUTH', 'ann', 'secret'],
    ['CONFIG', 'SET', 'masterauth', 'secret', 'timeout', '0'],
    ['FUNCTION', 'LOAD', library],
    ['FLUSHALL'],
    ['SELECT', '3'],
    ['FLUSHDB'],
    ['EVAL', "redis.call('flushdb')", '0'],
    ['ACL', 'LIST'],
  ]);
  await other.close();
  const records = onSent.mock.calls.map(([call]) => Object.values(call).join(' ').trim());
  expect(records.map((record) => record.replace(/^127.0.0.1:\d+ /, ''))).toEqual([
    'default acl setuser ann',
    'ann config set masterauth timeout',
    'ann function load jobs',
    'ann flushdb 3',
    'ann flushdb',
  ]);
});

it('tells the audit log of parameters without their secrets, and of killed clients', async () => {
  const onParameterSet = jest.spyOn(server.redis.context.audit, 'parameterSet');
  const onClientKilled = jest.spyOn(server.redis.context.audit, 'clientKilled');
  await config('SET', 'timeout', 'never');
  await config('SET', 'MasterAuth', 'secret', 'timeout', '0');
  const own = expect.stringContaining('127.0.0.1:');
  expect(onParameterSet.mock.calls).toEqual([
    [own, 'masterauth', '***'],
    [own, 'timeout', '0'],
  ]);
  const victim = await server.connect();
  await client.command(
    'CLIENT',
    'KILL',
    'ID',
    String(plainReply(await victim.command('CLIENT', 'ID'))),
  );
  expect(onClientKilled.mock.calls).toEqual([[own, onParameterSet.mock.calls[0]?.[0]]]);
  await victim.close();
});
