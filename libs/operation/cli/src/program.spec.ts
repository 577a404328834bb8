import { createServer } from 'node:http';
import type { Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { StorageError } from '@kiwi/kernel';
import { runKiwi } from './testing/run-kiwi.ts';

interface Received {
  readonly route: string;
  readonly body: string;
  readonly authorization: string | undefined;
}

const metrics = [
  'kiwi_connected_clients 3',
  'process_resident_memory_bytes 104857600',
  'kiwi_disk_used_bytes 30',
  'kiwi_disk_bytes 120',
  'kiwi_backup_copying 1',
  'kiwi_backup_lag_seconds 4',
  'kiwi_backup_last_success_timestamp_seconds 1700000000',
];

let server: Server;
let address: string;
let received: Received[];
/** Answers by route; others get 404. */
let answers: Record<string, { status?: number; body: unknown }>;

beforeEach(async () => {
  received = [];
  server = createServer((request, response) => {
    const pieces: Buffer[] = [];
    request.on('data', (piece: Buffer) => pieces.push(piece));
    request.on('end', () => {
      const route = `${request.method} ${request.url}`;
      const { authorization } = request.headers;
      received.push({ route, body: Buffer.concat(pieces).toString(), authorization });
      const { status = 200, body } = answers[route] ?? { status: 404, body: {} };
      response.writeHead(status).end(typeof body === 'string' ? body : JSON.stringify(body));
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const member = { node_id: 1, address, role: 'voter', match_index: 7, is_leader: true };
  answers = {
    'GET /cluster/status': {
      body: {
        node_id: 1,
        version: '1.0.0',
        mode: 'cluster',
        role: 'leader',
        term: 4,
        leader_id: 1,
        last_index: 9,
        members: [member],
      },
    },
    'GET /readyz': { body: { status: 'ready' } },
    'GET /metrics': { body: `${metrics.join('\n')}\n` },
  };
});

afterEach(() => new Promise((resolve) => server.close(resolve)));

const kiwi = (...argv: string[]) =>
  runKiwi(argv, { env: { KIWI_URL: `redis://ada:secret@${address}/0` } });

describe('kiwi', () => {
  it('status shows every member in a table', async () => {
    const { exitCode, stdout } = await kiwi('status');
    expect(exitCode).toBe(0);
    expect(stdout).toMatch(/A cluster of 1 member, 1 answering; leader 1, term 4/);
    expect(stdout).toMatch(/1 +127\.0\.0\.1:\d+ +leader +ready +2 +100 MiB +25 % +3 +1\.0\.0/);
    expect(stdout).toMatch(/Backup: 4 s behind, last complete at 2023-11-14T22:13:20/);
  });

  it('status --json is for programs', async () => {
    const { stdout } = await kiwi('status', '--json');
    expect(JSON.parse(stdout)).toMatchObject({
      leader_id: 1,
      members: [{ node_id: 1, state: 'ready', lag_entries: 2, disk_bytes: 120, clients: 3 }],
      backup: { state: 'copying', lag_seconds: 4 },
    });
  });

  it('members lists who votes, and with which version', async () => {
    expect((await kiwi('members')).stdout).toBe(
      'ID  ADDRESS' +
        ' '.repeat(address.length - 5) +
        'ROLE    VOTER  VERSION\n' +
        `1   ${address}  leader  yes    1.0.0\n`,
    );
    expect(JSON.parse((await kiwi('members', '--json')).stdout)).toEqual([
      { node_id: 1, address, role: 'leader', voter: true, version: '1.0.0' },
    ]);
  });

  it('doctor exits with 1 when it finds something', async () => {
    const { exitCode, stdout } = await kiwi('doctor');
    expect([exitCode, stdout]).toEqual([1, expect.stringMatching(/^Warning: .*one voter/)]);
  });

  it('add, remove and transfer change the members, with the credentials of the URL', async () => {
    answers['POST /cluster/join'] = { body: { node_id: 2 } };
    answers['POST /cluster/leave'] = { body: {} };
    answers['POST /cluster/transfer'] = { body: {} };
    expect((await kiwi('add', 'b:1')).stdout).toMatch(/Member 2 \(b:1\) was added/);
    expect((await kiwi('remove', '2')).stdout).toMatch(/Member 2 was removed/);
    expect((await kiwi('transfer', '1')).stdout).toMatch(/The leader is now member 1/);
    const posts = received.filter(({ route }) => route.startsWith('POST'));
    expect(posts.map(({ body }) => JSON.parse(body))).toEqual([
      { address: 'b:1' },
      { node_id: 2 },
      { node_id: 1 },
    ]);
    const basic = `Basic ${Buffer.from('ada:secret').toString('base64')}`;
    expect(received.every(({ authorization }) => authorization === basic)).toBe(true);
  });

  it('takes the password that an address lacks from REDISCLI_AUTH', async () => {
    await runKiwi(['members', '--address', address], { env: { REDISCLI_AUTH: 'secret' } });
    const basic = `Basic ${Buffer.from('default:secret').toString('base64')}`;
    expect(new Set(received.map(({ authorization }) => authorization))).toEqual(new Set([basic]));
  });

  it('takes it from there for the configured node too', async () => {
    const env = { KIWI_SERVER_PORT: address.split(':')[1] ?? '', REDISCLI_AUTH: 'secret' };
    await runKiwi(['members'], { env });
    const basic = `Basic ${Buffer.from('default:secret').toString('base64')}`;
    expect(new Set(received.map(({ authorization }) => authorization))).toEqual(new Set([basic]));
  });

  it('doctor does not take a refused question for a member that is not ready', async () => {
    const error = { code: 'misdirected', message: 'This port serves gRPC only.' };
    answers['GET /readyz'] = { status: 421, body: { error } };
    expect((await kiwi('doctor')).stdout).not.toContain('is not serving clients');
    answers['GET /readyz'] = { status: 503, body: { status: 'loading' } };
    expect((await kiwi('doctor')).stdout).toContain('is not serving clients: loading');
  });

  it('backup asks the leader', async () => {
    const leader = { node_id: 1, address, leader_id: 1, leader_address: address };
    answers['GET /cluster/status'] = { body: leader };
    answers['POST /cluster/backup'] = { body: { target: '/mnt/backup', index: 12 } };
    expect((await kiwi('backup')).stdout).toBe(
      'The backup in /mnt/backup contains everything up to log entry 12.\n',
    );
    answers['GET /cluster/status'] = { body: { ...leader, leader_id: null } };
    expect((await kiwi('backup')).stderr).toMatch(/There is no leader/);
  });

  it('backup says what to do if it reaches only the leader’s port for gRPC', async () => {
    const grpc = createServer((_, response) => response.writeHead(421).end('gRPC only'));
    await new Promise<void>((resolve) => grpc.listen(0, '127.0.0.1', resolve));
    const leader_address = `127.0.0.1:${(grpc.address() as AddressInfo).port}`;
    answers['GET /cluster/status'] = {
      body: { node_id: 1, address: leader_address, leader_id: 2, leader_address },
    };
    const { stderr } = await kiwi('backup').finally(() => grpc.close());
    expect(stderr).toContain(`member 2 is out of reach at http://${address}`);
    expect(stderr).not.toContain('gRPC');
  });

  it('add needs no node id in the configuration', async () => {
    answers['POST /cluster/join'] = { body: { node_id: 8 } };
    const env = { KIWI_CLUSTER_ENABLED: 'true', KIWI_CLUSTER_MEMBERS: `7:${address}` };
    expect(await runKiwi(['add', 'new:7379'], { env })).toMatchObject({ exitCode: 0, stderr: '' });
  });

  it('the member with the highest id can be removed', async () => {
    answers['POST /cluster/leave'] = { body: {} };
    expect((await kiwi('remove', '4294967295')).stdout).toMatch(/Member 4294967295 was removed/);
  });

  it('a refusal is printed with its reason', async () => {
    const error = { code: 'last_voter', message: 'the cluster would have no voter' };
    answers['POST /cluster/leave'] = { status: 409, body: { error } };
    expect(await kiwi('remove', '1')).toEqual({
      exitCode: 1,
      stdout: '',
      stderr: 'kiwi: the cluster would have no voter (last_voter)\n',
    });
  });

  it('a missing password is explained in terms of this program', async () => {
    const message = 'This needs a password. Send it by Basic authentication (curl --user …).';
    answers['POST /cluster/leave'] = { status: 401, body: { error: { code: 'x', message } } };
    expect((await kiwi('remove', '1')).stderr).toBe(
      'kiwi: This needs a password. Set REDISCLI_AUTH, or use --address redis://user:password@host:port, or --config.\n',
    );
  });

  it.each([
    [['remove', 'x'], /"x" is not the id of a member/],
    [['remove'], /missing required argument 'id'/],
    [['status', '--address', 'ftp://x'], /is not an address/],
    [['status', '--nonsense'], /unknown option '--nonsense'/],
  ])('%j is refused', async (argv, message) => {
    const { exitCode, stderr } = await kiwi(...argv);
    expect([exitCode, stderr]).toEqual([1, expect.stringMatching(message)]);
  });

  it('a node that is down is named, and has its own exit code', async () => {
    await new Promise((resolve) => server.close(resolve));
    const { exitCode, stderr } = await kiwi('status');
    expect(stderr).toMatch(/No Kiwi node answers at http:\/\/127\.0\.0\.1/);
    expect(exitCode).toBe(2);
    server.listen(0, '127.0.0.1');
  });

  it('completion knows the commands, their options and the settings of a server', async () => {
    const { stdout } = await kiwi('completion', 'bash');
    expect(stdout).toMatch(/ status\) words='--address --config --json --help'/);
    expect(stdout).toMatch(/ serve\) words='--config .*--server-port .*--backup-target /);
    expect((await kiwi('completion', 'tcsh')).stderr).toMatch(
      /Allowed choices are bash, zsh, fish/,
    );
  });
});

it('a node that cannot use its data prints the code that the manual names', async () => {
  const serve = () => Promise.reject(new StorageError('KIWI_LOG_CORRUPT', 'The log is corrupt.'));
  expect(await runKiwi(['serve'], { serve })).toMatchObject({
    exitCode: 1,
    stderr: 'kiwi: The log is corrupt. (KIWI_LOG_CORRUPT)\n',
  });
});
