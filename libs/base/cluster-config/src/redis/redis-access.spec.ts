import { describe, expect, it } from '@jest/globals';
import { parseConfig, printConfiguration } from '../index.ts';

const parse = (text: string, ...argv: string[]) =>
  parseConfig({ file: { name: 'redis.conf', text }, env: {}, argv });

const files = 'tls-cert-file a.crt\ntls-key-file a.key\ntls-ca-cert-file ca.crt\n';
const cluster = 'cluster-enabled yes\nnode-id 1\ncluster-members 1:a:6380\n';
const hash = 'a'.repeat(64);

describe('The ports of a redis.conf', () => {
  it.each(['port 0\n', ''])(
    'with %j and tls-port serve only clients with a certificate',
    (port) => {
      const { server, tls } = parse(`${port}tls-port 6380\n${files}`);
      expect(server.port).toBe(6380);
      expect(tls).toMatchObject({ port: 0, clients: 'required', clientCertificates: 'required' });
    },
  );

  it('serve no plain gRPC either if certificates are optional', () => {
    const { tls } = parse(`port 0\ntls-port 6380\ntls-auth-clients no\n${files}`);
    expect(tls).toMatchObject({ clients: 'required', clientCertificates: 'off', plainGrpc: false });
  });

  it('keep a plain port beside tls-port, and say so', () => {
    const { server, tls, notices } = parse(`port 6379\ntls-port 6380\n${files}`);
    expect([server.port, tls.port, tls.clients]).toEqual([6379, 6380, 'allowed']);
    expect(notices).toEqual([expect.stringContaining('without TLS and without a certificate')]);
  });

  it('with port 0 and a Unix socket do not include TCP', () => {
    expect(parse('port 0\nunixsocket /s\n').server.tcp).toBe(false);
    expect(parse('#', '--port=0', '--unixsocket=/s').server.tcp).toBe(false);
    expect(parse('#', '--server-port=0', '--unixsocket=/s').server.tcp).toBe(true);
    expect(parse('#', '--port=0').server.tcp).toBe(true);
  });

  it('are on every address of bind, unless a flag names another', () => {
    const text = 'bind 127.0.0.1 10.0.0.1 -::*\n';
    const extraBindings = ['10.0.0.1', '-::'];
    expect(parse(text).server).toMatchObject({ binding: '127.0.0.1', extraBindings });
    expect(parse(text, '--binding=::1').server.extraBindings).toEqual([]);
  });
});

describe('The users of a redis.conf', () => {
  it('keep their hashes and quoted passwords', () => {
    const text = `user a on #${hash} ~* +@all # why\nuser b on ">x y" (~b +get)\n`;
    expect(parse(text, '--user', 'c', 'off').server.users).toEqual([
      ['a', 'on', `#${hash}`, '~*', '+@all'],
      ['b', 'on', '>x y', '(~b', '+get)'],
      ['c', 'off'],
    ]);
  });

  it.each([
    'nopass sanitize-payload ~* &*',
    'nopass sanitize-payload ~* &* alldbs',
    'nopass ~* &*',
  ])('do not include the open default user with %s', (rules) =>
    expect(parse(`user default on ${rules} +@all\naclfile f\n`).server.users).toEqual([]),
  );

  it('are hidden by --print-config, like the new names of commands', () => {
    const text = 'user a on >secret\nrename-command CONFIG secret\nrename-command KEYS ""\n';
    expect(parse(text).server.renamedCommands).toEqual([
      ['CONFIG', 'secret'],
      ['KEYS', ''],
    ]);
    expect(printConfiguration(parse(text))).not.toMatch(/(>| )secret"/);
  });
});

it.each([
  [`${files}tls-auth-clients yes\ntls-clients allowed`, 'tls.clients: found "allowed"'],
  [
    `${files}${cluster}port 0\ntls-port 6380\ntls-cluster no`,
    'tls.members: found false; allowed: true if',
  ],
  [
    `${files}shards 2\ntls-auth-clients yes\ntls-cluster no`,
    'tls.members: found false; allowed: true if',
  ],
  [`${files}tls-port 6380\ntls-clients off`, 'is the only port'],
  [`${files}port 6379\ntls-port 6380\nshards 2`, 'tls.port: found 6380'],
  [`${files}tls-protocols TLSv1.1`, 'tls.protocols: found'],
  [`${files}tls-protocols "TLSv1.3 SSLv3"`, 'tls.protocols: found'],
  [`${files}tls-client-cert-file b.crt`, 'tls.outgoing_key: found ""'],
  ['tls-port 6380', 'tls.certificate: found ""'],
  ['port 0', 'unless unixsocket or tls-port is set'],
  ['port 0\nunixsocket /s\nshards 2', 'members and shards use TCP'],
  ['user a on\naclfile f', 'move them into that file'],
  ['rename-command A B C', 'at most one new name'],
  ['tls-auth-clients-user CN', 'give the user a password'],
  ['bind 10.0.0.1\nserver-admin-binding 127.0.0.1', 'server.admin_port: found 0'],
  ['bind 10.0.0.1\nserver-raft-binding 10.1.0.1', 'server.raft_port: found 0'],
  ['unixsocketgroup wheel', 'setgid'],
])('A protection that cannot be in force is refused: %j', (text, advice) => {
  expect(() => parse(text)).toThrow(advice);
});
