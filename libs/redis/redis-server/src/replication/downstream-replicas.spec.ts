import { connect } from 'node:net';
import type { Socket } from 'node:net';
import { Readable } from 'node:stream';
import { afterEach, expect, it, jest } from '@jest/globals';
import { encodeCommand } from '@kiwi/resp-protocol';
import type { RespClient } from '@kiwi/resp-protocol/testing';
import { plainReply } from '@kiwi/resp-protocol/testing';
import { planFrame } from '@kiwi/state-machine';
import { MemoryServer } from '../testing/memory-server.ts';
import type { MemoryServerOptions } from '../testing/memory-server.ts';
import { until } from '../testing/until.ts';

let server: MemoryServer;
let client: RespClient;
const replicas: Socket[] = [];

afterEach(async () => {
  for (const coordinator of replicas.splice(0)) coordinator.destroy();
  await client.close();
  await server.stop();
});

async function start(options: MemoryServerOptions = {}): Promise<void> {
  server = await MemoryServer.start({ dump: 'all data', ...options });
  client = await server.connect();
}

/** Connects like a replica. Returns a function that waits for the whole text received so far. */
function follow(...commands: string[]): (expected: RegExp) => Promise<RegExpExecArray> {
  const socket = connect({ port: server.port, host: '127.0.0.1' });
  replicas.push(socket);
  let received = '';
  socket.on('data', (bytes) => (received += bytes.toString('latin1')));
  for (const command of commands) socket.write(encodeCommand(command.split(' ')));
  return async (expected) => {
    for (;;) {
      const found = expected.exec(received);
      if (found !== null) return found;
      await new Promise((resolve) => setTimeout(resolve, 5));
    }
  };
}

it('a replica gets all data, then every change, and continues where it was', async () => {
  await start();
  const first = follow('REPLCONF capa psync2', 'PSYNC ? -1');
  const [, id, text] = await first(/^\+OK\r\n\n*\+FULLRESYNC (\w{40}) (\d+)\r\n\$8\r\nall data$/);
  await client.command('SET', 'a', '1');
  await client.command('SET', 'b', '2');
  const shown = String(plainReply(await client.command('INFO', 'replication')));
  expect(shown).toMatch(/slave0:ip=127\.0\.0\.1,port=0,state=online,offset=0,lag=0\r\n/);
  expect(shown).toContain(`master_replid:${id}`);
  const [, changes = ''] = await first(/all data(\*2\r\n\$6\r\nSELECT[^]*b\r\n\$1\r\n2\r\n)$/);

  const skipped = 23;
  const offset = Number(text) + 1 + skipped;
  const second = follow('REPLCONF capa psync2', `PSYNC ${id} ${offset}`);
  const [, rest = ''] = await second(/\+CONTINUE \w{40}\r\n([^]*PING\r\n)$/);
  expect(rest.startsWith(changes.slice(skipped))).toBe(true);

  const third = follow(`PSYNC ${id} 1000000`);
  await third(/\+FULLRESYNC/);
  const counts = String(plainReply(await client.command('INFO', 'stats')));
  expect(counts).toContain('sync_full:2\r\nsync_partial_ok:1\r\nsync_partial_err:1\r\n');
});

it('INFO describes the backlog, and has the other fields that Zabbix reads', async () => {
  await start();
  const info = async () => String(plainReply(await client.command('INFO')));
  expect(await info()).toContain('latest_fork_usec:0\r\nmigrate_cached_sockets:0\r\n');
  expect(await info()).toContain(
    'repl_backlog_active:0\r\nrepl_backlog_size:16777216\r\n' +
      'repl_backlog_first_byte_offset:0\r\nrepl_backlog_histlen:0\r\n',
  );
  await follow('PSYNC ? -1')(/all data$/);
  await client.command('SET', 'key', 'value');
  const text = await info();
  const field = (name: string) => Number(new RegExp(`${name}:(\\d+)`).exec(text)?.[1]);
  expect(field('repl_backlog_active')).toBe(1);
  expect(field('repl_backlog_histlen')).toBeGreaterThan(0);
  expect(field('repl_backlog_first_byte_offset') + field('repl_backlog_histlen')).toBe(
    field('master_repl_offset') + 1,
  );
});

it('a replica confirms an offset beyond a petabyte, which months of load reach', async () => {
  await start();
  await follow('PSYNC ? -1')(/all data$/);
  replicas[0]?.write(encodeCommand(['REPLCONF', 'ACK', String(2 ** 52)]));
  const info = async () => String(plainReply(await client.command('INFO', 'replication')));
  await until(async () => (await info()).includes(`state=online,offset=${2 ** 52},`));
});

it('a replica gets the command in ONCE, and nothing of its retry', async () => {
  await start();
  const received = follow('PSYNC ? -1');
  await received(/all data$/);
  for (const key of ['a', 'a', 'b']) await client.command('ONCE', key, 'INCR', key);
  const [, changes = ''] = await received(/all data([^]*b\r\n)/);
  expect(changes.match(/^(?!PING)\w+/gm)?.join(' ')).toBe('SELECT 0 INCR a SELECT 0 INCR b');
});

it('the file becomes urgent long before the changes behind it reach the limit', async () => {
  const urgencies: boolean[] = [];
  await start({
    writeDump: async (isUrgent) => {
      for (const kilobytes of [200, 100]) {
        await client.command('SET', 'key', 'v'.repeat(kilobytes * 1024));
        urgencies.push(isUrgent());
      }
    },
  });
  await client.command('CONFIG', 'SET', 'client-output-buffer-limit', 'slave 1mb 0 0');
  await follow('SYNC')(/all data/);
  expect(urgencies).toEqual([false, true]);
});

it('a replica gets no file that is older than the backlog', async () => {
  const file = { bytes: 0, read: () => Readable.from([]), release: () => undefined };
  let position: { id: string; offset: number } | undefined;
  server = await MemoryServer.start({
    fullSync: () => {
      const { id, offset } = server.redis.context.coordinator.stateMachine.effects;
      position ??= { id, offset };
      return Promise.resolve({ ...file, position });
    },
  });
  client = await server.connect();
  await follow('PSYNC ? -1')(/FULLRESYNC/);
  await client.command('CLIENT', 'KILL', 'TYPE', 'replica');
  await client.command('CONFIG', 'SET', 'repl-backlog-size', '16384');
  for (const key of ['a', 'b']) await client.command('SET', key, 'v'.repeat(200_000));
  const [answer] = await follow('PSYNC ? -1')(/[+-].*(?=\r)/);
  expect(answer).toBe('-NOMASTERLINK the backlog no longer reaches back to the file');
});

it('a replica that does not read is disconnected at the limit', async () => {
  await start();
  await client.command('CONFIG', 'SET', 'client-output-buffer-limit', 'slave 30mb 0 0');
  const coordinator = follow('SYNC');
  await coordinator(/^\n*\$8\r\nall data$/);
  const listed = () => client.command('CLIENT', 'LIST', 'TYPE', 'replica').then(plainReply);
  expect(await listed()).toContain('flags=S');
  replicas[0]?.pause();
  const value = 'x'.repeat(10_000_000);
  for (let i = 0; i < 8; i++) await client.command('SET', 'large', value);
  await until(async () => (await listed()) === '');
});

it('a replica that does not read is disconnected before it fills a small node', async () => {
  await start({ memoryCapacity: { heapBytes: 20 * 2 ** 20, totalBytes: 64 * 2 ** 20 } });
  await follow('SYNC')(/all data$/);
  replicas[0]?.pause();
  const { coordinator, statistics } = server.redis.context;
  const value = 'x'.repeat(1_000_000);
  for (let i = 0; i < 60; i++) {
    expect(plainReply(await client.command('SET', 'large', value))).toBe('OK');
    coordinator.memory.refresh();
  }
  expect(statistics.evictedClients).toBe(1);
});

it('a user needs permission for PSYNC', async () => {
  await start();
  await client.command('ACL', 'SETUSER', 'replica', 'on', '>secret', '+psync', '+replconf');
  await client.command('ACL', 'SETUSER', 'other', 'on', '>secret', '+ping');
  await follow('AUTH other secret', 'PSYNC ? -1')(/-NOPERM User other has no permissions/);
  await follow('AUTH replica secret', 'PSYNC ? -1')(/\+FULLRESYNC/);
});

it('only a member of a cluster that knows the stream can be followed', async () => {
  await start();
  server.redis.context.coordinator.logFeatures.isSupported = (feature) => feature !== 'effects';
  await follow('PSYNC ? -1')(/^-ERR This command needs every member of the cluster to run /);
  await client.close();
  await server.stop();
  await start({ view: { isMember: false } });
  await follow('SYNC')(/^-CLUSTERDOWN This node is not a member of a cluster\r\n$/);
});

it('a server without checkpoints says that it cannot be followed', async () => {
  server = await MemoryServer.start();
  client = await server.connect();
  await follow('PSYNC ? -1')(/^\n*-NOMASTERLINK this server keeps no checkpoints\r\n$/);
});

it('an export waits for a read index, because other members may be ahead', async () => {
  await start();
  const { coordinator, statistics } = server.redis.context;
  const read = jest.spyOn(coordinator, 'transaction').mockImplementationOnce(() => undefined);
  const received = follow('REPLCONF rdb-only 1', 'SYNC');
  await until(() => read.mock.calls.length > 0);
  await client.command('PING');
  expect(statistics.synchronizations.full).toBe(0);
  for (const args of read.mock.calls.slice(0, 1)) coordinator.transaction(...args);
  await received(/all data$/);
});

it('no replica and no export begins while the number of shards changes', async () => {
  await start();
  const plan = { serial: 0, from: 1, to: 2, allowsPause: false, slots: 1, heavy: [] };
  await server.redis.context.coordinator.commit(planFrame.of(plan));
  await follow('PSYNC ? -1')(/^-NOMASTERLINK The cluster is changing its shards/);
  await follow('REPLCONF rdb-only 1', 'SYNC')(/^\+OK\r\n-NOMASTERLINK/);
  expect(plainReply(await client.command('INFO', 'stats'))).toContain('sync_full:0');
});
