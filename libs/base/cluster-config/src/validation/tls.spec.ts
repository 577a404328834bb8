import { expect, it } from '@jest/globals';
import { parseConfig } from '../parse-config.ts';

const parse = (...argv: string[]) => parseConfig({ env: {}, argv });
const pair = ['--tls-certificate=a.crt', '--tls-key=a.key'];

it.each([
  [['--tls-certificate=a.crt'], 'tls.key'],
  [['--tls-key=a.key'], 'tls.certificate'],
  [['--tls-members=true'], 'tls.certificate'],
  [['--tls-clients=required'], 'tls.certificate'],
  // Otherwise every certificate of a public authority would do.
  [[...pair, '--tls-client-certificates=allowed'], 'tls.ca'],
])('%j needs %s', (flags, path) => {
  expect(() => parse(...flags)).toThrow(`${path}:`);
});

const member = ['--cluster-enabled', '--node-id=1', '--cluster-members=1:127.0.0.1:7379'];

it.each([
  [[], 'required', false, false],
  [['--shards=2'], 'required', false, false],
  [['--tls-clients=allowed'], 'allowed', false, true],
  [member, 'required', true, false],
  [[...member, '--tls-clients=allowed'], 'allowed', true, false],
  [[...member, '--tls-members=false'], 'required', false, true],
  [[...member, '--tls-plain-grpc'], 'required', true, true],
  [[...member, '--port=7379', '--tls-port=7380', '--tls-ca=ca.crt'], 'allowed', true, false],
])('a certificate encrypts as far as %j allows', (flags, clients, members, plainGrpc) => {
  expect(parse(...pair, ...flags).tls).toMatchObject({ clients, members, plainGrpc });
});

it.each([
  [[...member, '--tls-members=false', '--tls-plain-grpc=false']],
  [['--tls-ca=ca.crt', '--tls-client-certificates=required', '--tls-plain-grpc']],
])('refuses %j, which contradict each other', (flags) => {
  expect(() => parse(...pair, ...flags)).toThrow('tls.plain_grpc:');
});
