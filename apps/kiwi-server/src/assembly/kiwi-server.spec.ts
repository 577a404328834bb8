import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from '@jest/globals';
import { parseConfig } from '@kiwi/cluster-config';
import { memoryDisk } from '@kiwi/data-directory';
import { randomUuid, realClock, realRandomness, silentLogger } from '@kiwi/kernel';
import type { Clock } from '@kiwi/kernel';
import { KiwiServer } from './kiwi-server.ts';
import { realWorld } from './world.ts';

const running: KiwiServer[] = [];
afterEach(() => Promise.all(running.splice(0).map((server) => server.kill())));

/** A machine with a disk in memory, and a clock that counts its timers. */
function machine(wallClock = realClock.wallClock) {
  const timers = new Set<object>();
  const clock: Clock = {
    ...realClock,
    wallClock,
    schedule(delayMs, callback) {
      const cancel = realClock.schedule(delayMs, () => {
        timers.delete(cancel);
        callback();
      });
      timers.add(cancel);
      return () => {
        timers.delete(cancel);
        cancel();
      };
    },
  };
  const real = realWorld();
  const process = { ...real.process, program: null, isOwn: false };
  const world = { ...real, clock, process, disk: memoryDisk(), startThread: null };
  const directory = join(tmpdir(), `kiwi-${randomUuid(realRandomness)}`);
  const argv = ['--server-port=0', '--server-binding=127.0.0.1', `--cluster-data-dir=${directory}`];
  const configuration = parseConfig({ env: {}, argv });
  const start = async () => {
    const server = await KiwiServer.start(configuration, silentLogger, world);
    running.push(server);
    await server.loaded;
    return server;
  };
  return { start, timers, directory };
}

async function ask({ port }: KiwiServer, command: string): Promise<string> {
  const socket = connect(port, '127.0.0.1');
  socket.write(`${command}\r\n`);
  const [reply] = (await once(socket, 'data')) as [Buffer];
  socket.destroy();
  return reply.toString();
}

describe('a node in a world of its own', () => {
  it.each(['stop', 'kill'] as const)(
    'keeps its data over a %s, and leaves nothing',
    async (end) => {
      const { start, timers, directory } = machine();
      const first = await start();
      await ask(first, 'SET saved 1');
      expect(await ask(first, 'SAVE')).toBe('+OK\r\n');
      await ask(first, 'SET logged 2');
      expect(timers.size).toBeGreaterThan(0);
      await (end === 'stop' ? first.stop('spec') : first.kill());
      expect(timers.size).toBe(0);

      expect(await ask(await start(), 'MGET saved logged')).toBe('*2\r\n$1\r\n1\r\n$1\r\n2\r\n');
      expect(existsSync(directory)).toBe(false);
    },
  );

  it('gives a waiting client no answer when it is killed', async () => {
    const server = await machine().start();
    const socket = connect(server.port, '127.0.0.1');
    let received = '';
    socket.on('data', (bytes: Buffer) => (received += bytes.toString()));
    socket.on('error', () => undefined);
    const closed = new Promise((resolve) => socket.on('close', resolve));
    socket.write('BLPOP queue 0\r\n');
    while (!(await ask(server, 'INFO clients')).includes('blocked_clients:1'));
    await server.kill();
    await closed;
    expect(received).toBe('');
  });

  it('takes the time from its clock', async () => {
    const server = await machine(() => 4_000_000_000_000).start();
    await ask(server, 'SET key value EX 10');
    expect(await ask(server, 'EXPIRETIME key')).toBe(':4000000010\r\n');
    expect(await ask(server, 'TIME')).toContain('4000000000');
  });

  it('refuses a directory that a running node uses, and leaves no timer', async () => {
    const { start, timers } = machine();
    const first = await start();
    await expect(start()).rejects.toMatchObject({ code: 'KIWI_STORAGE_LOCKED' });
    expect(await ask(first, 'SET key value')).toBe('+OK\r\n');
    await first.kill();
    expect(timers.size).toBe(0);
  });
});
