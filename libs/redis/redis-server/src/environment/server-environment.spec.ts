import { PassThrough } from 'node:stream';
import { runInNewContext } from 'node:vm';
import { afterEach, describe, expect, it } from '@jest/globals';
import { realClock, realRandomness } from '@kiwi/kernel';
import type { Clock } from '@kiwi/kernel';
import { ManualClock } from '@kiwi/kernel/testing';
import type { Endpoint } from '@kiwi/redis-client';
import { InstantConnection } from '../testing/instant-connection.ts';
import { MemoryServer } from '../testing/memory-server.ts';
import type { MemoryServerOptions } from '../testing/memory-server.ts';
import { realProcess } from './process-view.ts';

const running = new Set<MemoryServer>();
afterEach(async () => {
  await Promise.all([...running].map(stop));
});

const times = new Map<MemoryServer, ManualClock>();

/** A server in virtual time. `ask` sends a command on a new connection. */
async function start({ environment, ...options }: MemoryServerOptions = {}) {
  const time = new ManualClock();
  const clock: Clock = {
    ...realClock,
    now: () => time.now(),
    wallClock: () => 1_000_000_000_000 + time.now(),
    schedule: (delayMs, callback) => time.schedule(delayMs, callback),
  };
  const server = await MemoryServer.start({ ...options, environment: { clock, ...environment } });
  running.add(server);
  times.set(server, time);
  const ask = async (command: string, host?: string): Promise<InstantConnection> => {
    const client = new InstantConnection(server.redis, host);
    client.send(...command.split(' '));
    for (let turn = 0; turn < 20; turn++) await time.advance(1);
    return client;
  };
  return { server, time, ask };
}

async function stop(server: MemoryServer): Promise<void> {
  running.delete(server);
  let isStopped = false;
  const stopped = server.stop().finally(() => (isStopped = true));
  while (!isStopped) await times.get(server)?.advance(1);
  await stopped;
}

describe('A server with an environment', () => {
  it('takes its time from the clock', async () => {
    const { time, ask } = await start();
    expect((await ask('TIME')).received).toContain('1000000000\r\n');
    await ask('CLIENT PAUSE 60000');
    const held = await ask('PING');
    await time.advance(59_000);
    expect(held.received).toBe('');
    await time.advance(1_100);
    expect(held.received).toBe('+PONG\r\n');
  });

  it('takes randomness and the figures of its process from it', async () => {
    const random = { ...realRandomness, bytes: (length: number) => Buffer.alloc(length, 0xab) };
    const process = { ...realProcess, pid: 77, machineMemoryBytes: () => 4096 };
    const { ask } = await start({ environment: { random, process } });
    expect((await ask('ACL GENPASS 16')).received).toBe('$4\r\nabab\r\n');
    expect((await ask('INFO')).received).toMatch(/process_id:77\r.*total_system_memory:4096\r/s);
  });

  it('dials the followed Redis through it', async () => {
    const dialed: Endpoint[] = [];
    const dial = (endpoint: Endpoint) => {
      dialed.push(endpoint);
      return Promise.resolve(new PassThrough());
    };
    const { time, ask } = await start({ environment: { dial } });
    await ask('REPLICAOF 127.0.0.1 1');
    await time.until(() => dialed.length > 0);
    expect(dialed).toEqual([{ host: '127.0.0.1', port: 1, tls: null }]);
  });

  it('leaves no timer when it has stopped, whatever its clients wait for', async () => {
    const dial = () => Promise.reject(new Error('nobody listens'));
    const { server, time, ask } = await start({ environment: { dial } });
    const clients = [await ask('BLPOP k 3600'), await ask('WAIT 5 3600000')];
    await ask('REPLICAOF 127.0.0.1 1');
    await time.advance(300);
    await ask('CLIENT PAUSE 3600000');
    await stop(server);
    expect(time.pendingTimers).toBe(0);
    expect(clients.map(({ isClosed }) => isClosed)).toEqual([true, true]);
  });
});

describe('Servers in one process', () => {
  it('share neither data, nor settings, nor statistics', async () => {
    const [one, other] = [await start(), await start()];
    await one.ask('SET k v');
    await one.ask('CONFIG SET requirepass secret');
    expect((await one.ask('GET k')).received).toMatch(/^-NOAUTH/);
    await stop(one.server);
    expect((await other.ask('GET k')).received).toBe('$-1\r\n');
    expect((await other.ask('INFO commandstats')).received).not.toContain('cmdstat_set');
  });

  it('add no global to the program for MEMORY PURGE', async () => {
    const before: unknown = runInNewContext('typeof gc');
    const { ask } = await start();
    expect((await ask('MEMORY PURGE')).received).toBe('+OK\r\n');
    expect(runInNewContext('typeof gc')).toBe(before);
  });
});

describe('A client in the same process', () => {
  it('is refused in protected mode if its user is on another machine', async () => {
    const process = { ...realProcess, ownAddresses: () => ['192.0.2.7'] };
    const { ask } = await start({ settings: { protectedMode: true }, environment: { process } });
    expect((await ask('PING', '192.0.2.7')).received).toBe('+PONG\r\n');
    const stranger = await ask('PING', '192.0.2.8');
    expect(stranger.received).toMatch(/^-DENIED [^\r]*\r\n$/);
    expect(stranger.isClosed).toBe(true);
  });

  it('counts towards maxclients', async () => {
    const { ask } = await start({ settings: { maxclients: 1 } });
    const first = await ask('CLIENT INFO');
    expect(first.received).toContain('addr=127.0.0.1:4711 ');
    expect((await ask('PING')).received).toBe('-ERR max number of clients reached\r\n');
    first.destroy();
    await Promise.resolve();
    expect((await ask('PING')).received).toBe('+PONG\r\n');
  });
});
