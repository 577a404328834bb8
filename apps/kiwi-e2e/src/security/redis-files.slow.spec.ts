import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import type { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect as connectTls } from 'node:tls';
import type { ConnectionOptions } from 'node:tls';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import {
  freePorts,
  KiwiProcess,
  runKiwi,
  runProgram,
  startChild,
  waitUntil,
} from '@kiwi/test-cluster';
import { inSoak, needs, needsSystem } from '@kiwi/test-needs';
import { CertificateAuthority } from './certificate-authority.ts';

let directory: string;
let node: KiwiProcess | undefined;
const path = (name: string): string => join(directory, name);

beforeEach(() => void (directory = mkdtempSync(join(tmpdir(), 'kiwi-conf-'))));
afterEach(async () => {
  await node?.kill();
  rmSync(directory, { recursive: true });
});

/** Starts a node with the file redis.conf. */
async function start(...flags: string[]): Promise<KiwiProcess> {
  const started = new KiwiProcess(0, [path('redis.conf'), `--dir=${path('data')}`, ...flags]);
  node = started;
  started.launch();
  await waitUntil(
    () => `the node serves\n${started.output}`,
    () => Promise.resolve(started.output.includes('Connect:')),
  );
  return started;
}

/** All replies to some inline commands. Empty if the connection is refused. */
async function talk(socket: Socket, ...commands: string[]): Promise<string> {
  let text = '';
  socket.on('error', () => undefined).on('data', (chunk) => (text += String(chunk)));
  socket.write([...commands, 'QUIT', ''].join('\r\n'));
  await new Promise((resolve) => socket.once('close', resolve));
  return text;
}

for (const program of ['redis-server', 'redis-server-8.8', 'valkey-server-9.1'] as const) {
  needs(
    it,
    program,
    'redis-cli',
  )(`the files that ${program} writes work`, async () => {
    const socket = path('s');
    const lines = ['port 0', `unixsocket ${socket}`, `dir ${directory}`, 'requirepass p'];
    const protections = ['rename-command FLUSHALL ""', 'user a on >q ~a* +@all (~b* +get)'];
    writeFileSync(path('redis.conf'), [...lines, ...protections, ''].join('\n'));
    const redis = startChild(program, [path('redis.conf')], {});
    await waitUntil('it listens', () => Promise.resolve(existsSync(socket)));
    const cli = (...call: string[]) =>
      runProgram('redis-cli', ['-s', socket, '--no-auth-warning', '-a', 'p', ...call]);
    const parameters = (await cli('CONFIG', 'GET', '*')).output.split('\n');
    const commands = (await cli('COMMAND', 'LIST')).output.trim().split('\n');
    await cli('CONFIG', 'REWRITE');
    redis.kill('SIGKILL');
    await once(redis, 'exit');

    const { output } = await start();
    expect(output).toContain('on the Unix socket');
    expect(await talk(connect(socket), 'PING', 'AUTH p', 'FLUSHALL')).toMatch(
      /^-NOAUTH.*\r\n\+OK\r\n-ERR unknown command/,
    );
    expect(await talk(connect(socket), 'AUTH a q', 'SET b 1', 'GET b')).toMatch(
      /^\+OK\r\n-NOPERM.*\r\n\$-1/,
    );
    expect((await cli('ACL', 'SETUSER', 'b', ...commands.map((name) => `-${name}`))).output).toBe(
      'OK\n',
    );

    // Every directive that this server has, with its value.
    const all = parameters.flatMap((name, i) =>
      i % 2 === 0 && name !== '' ? [`${name} "${parameters[i + 1]}"\n`] : [],
    );
    writeFileSync(path('all.conf'), all.join(''));
    const check = await runKiwi('--check-config', path('all.conf'), '--tls-auth-clients=no');
    expect(check.output).toContain('all.conf is valid');
  });
}

describe('An ACL file', () => {
  needsSystem(it, 'the address 127.0.0.2').each(inSoak([1, 2], [2]))(
    'is in force from the first start, with %d shards',
    async (shards) => {
      const [port = 0] = await freePorts(1, shards);
      const lines = [`port ${port}`, `aclfile ${path('users.acl')}`, 'bind 127.0.0.1 127.0.0.2'];
      writeFileSync(path('redis.conf'), [...lines, ''].join('\n'));
      const users = (password: string): string =>
        `# The shop.\nuser default off\nuser shop on >${password} ~shop:* alldbs +@all -delex\n`;
      const ask = (...commands: string[]) =>
        talk(connect(port + shards - 1, '127.0.0.2'), ...commands);
      const restart = async (): Promise<void> => {
        await node?.stop();
        await start(`--shards=${shards}`);
      };

      writeFileSync(path('users.acl'), users('old'));
      await restart();
      expect(await ask('SET a 1', 'AUTH shop old', 'SET shop:a 1', 'ACL SETUSER b')).toMatch(
        /^-NOAUTH.*\r\n(\+OK\r\n){4}$/,
      );
      await restart();
      expect(await ask('AUTH shop old', 'GET shop:a', 'ACL USERS')).toContain('\r\nb\r\n');
      writeFileSync(path('users.acl'), users('new'));
      await restart();
      expect(await ask('AUTH shop old', 'AUTH shop new', 'ACL DELUSER b')).toMatch(
        /^-WRONGPASS.*\r\n\+OK\r\n:0/,
      );
    },
  );

  it('that is missing stops the start', async () => {
    const flags = ['--port=0', `--dir=${path('data')}`, `--aclfile=${path('none')}`];
    const { code, output } = await runKiwi(...flags);
    expect(code).not.toBe(0);
    expect(output).toContain('Correct server.acl_file');
  });
});

needs(it, 'openssl')('the directives about TLS are in force', async () => {
  const [port = 0] = await freePorts(1);
  const authority = new CertificateAuthority(directory);
  const own = authority.issue('node');
  const client = authority.issue('client');
  const encrypted = ['-aes256', '-passout', 'pass:phrase', '-out', path('secret.key')];
  execFileSync('openssl', ['pkey', '-in', own.key, ...encrypted]);
  const lines = [
    `port 0\ntls-port ${port}`,
    `tls-cert-file ${own.certificate}\ntls-key-file ${path('secret.key')}\ntls-key-file-pass phrase`,
    `tls-ca-cert-dir ${directory}`,
    'tls-protocols TLSv1.3\ntls-ciphersuites TLS_AES_256_GCM_SHA384\n',
  ];
  writeFileSync(path('redis.conf'), lines.join('\n'));
  await start();
  const ca = readFileSync(authority.certificate);
  const shown = { cert: readFileSync(client.certificate), key: readFileSync(client.key) };
  const ping = (options: ConnectionOptions, ...more: string[]) =>
    talk(connectTls({ host: '127.0.0.1', port, ca, ...options }), 'PING', ...more);
  expect(await ping(shown, `CONFIG SET tls-cert-file ${own.certificate}`)).toBe(
    '+PONG\r\n+OK\r\n+OK\r\n',
  );
  expect(await ping(shown, 'CONFIG SET tls-key-file other')).toContain('put the new content there');
  expect(await ping({})).toBe('');
  expect(await ping({ ...shown, maxVersion: 'TLSv1.2' })).toBe('');
  expect(await ping({ ...shown, ciphers: 'TLS_AES_128_GCM_SHA256' })).toBe('');
  expect(await talk(connect(port, '127.0.0.1'), 'PING')).toContain('only TLS');
  expect(await talk(connect(port, '127.0.0.1'), 'PRI * HTTP/2.0\r\n\r\nSM\r\n')).toBe('');
  expect((await runKiwi('status', `--config=${path('redis.conf')}`)).code).toBe(0);
});
