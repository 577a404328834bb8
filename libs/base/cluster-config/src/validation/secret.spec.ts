import { expect, it } from '@jest/globals';
import { parseConfig } from '../parse-config.ts';

const parse = (...argv: string[]) => parseConfig({ env: {}, argv });
const member = ['--cluster-enabled', '--node-id=1', '--cluster-members=1:127.0.0.1:7379'];
const joiner = ['--cluster-enabled', '--node-id=4', '--cluster-join=127.0.0.1:7380'];
const ownPort = (host: string) => [
  '--server-port=7000',
  '--server-raft-port=7379',
  `--server-raft-binding=${host}`,
];

it.each([
  [[...member, '--requirepass=hidden'], 'server.requirepass is set'],
  [[...member, '--server-users=app on >hidden'], 'server.users is set'],
  [[...member, '--server-acl-file=users.acl'], 'server.acl_file'],
  [[...member, '--binding=0.0.0.0'], 'server.binding = 0.0.0.0'],
  [[...member, '--server-extra-bindings=-10.0.0.1'], 'server.extra_bindings'],
  [[...member, ...ownPort('10.0.0.1')], 'server.raft_binding'],
  [
    [...member, '--binding=::', '--server-raft-port=7000', '--server-raft-binding=::1'].concat(
      '--cluster-announce-port=7379',
    ),
    'server.binding = ::',
  ],
  [[...joiner, '--requirepass=hidden'], 'server.requirepass'],
  [[...joiner, '--standby', '--binding=10.0.0.4'], 'server.binding'],
])('%j needs a secret, and says how to make one', (flags, reason) => {
  expect(() => parse(...flags)).toThrow(`cluster.secret_file, if ${reason}`);
  expect(() => parse(...flags)).toThrow('openssl rand');
  expect(() => parse(...flags)).not.toThrow('hidden');
  expect(() => parse(...flags, '--cluster-secret-file=secret')).not.toThrow();
});

it.each([
  [member],
  [[...member, '--binding=10.0.0.1', ...ownPort('127.0.0.1')]],
  [['--binding=0.0.0.0', '--requirepass=password', '--shards=2']],
])('%j needs no secret', (flags) => {
  expect(() => parse(...flags)).not.toThrow();
});

it('names everything at once that a file of 1.4 needs', () => {
  const text = `
[server]
requirepass = "password"
[tls]
certificate = "a.crt"
key = "a.key"
[cluster]
secret_required = false`;
  const check = () => parseConfig({ file: { name: 'old.toml', text }, env: {}, argv: member });
  expect(check).toThrow('old.toml:8: cluster.secret_required: unknown since Kiwi 2.0; remove it');
  expect(check).toThrow('--cluster-secret-file=kiwi.secret');
  expect(check).toThrow('old.toml:5: tls.certificate: clients without TLS are refused');
});

it('refuses a removed setting as a flag and as a variable', () => {
  expect(() => parse('--cluster-secret-required=false')).toThrow('remove it');
  expect(() => parse('--raft-direct-streams=false')).toThrow('remove it');
  const env = { KIWI_CLUSTER_SECRET_REQUIRED: 'false' };
  expect(() => parseConfig({ env, argv: [] })).toThrow('remove it');
});
