import { afterEach, describe, expect, it } from '@jest/globals';
import { realRandomness } from '@kiwi/kernel';
import { VirtualServers } from '../testing/virtual-servers.ts';
import { realProcess } from './process-view.ts';

const servers = new VirtualServers();
const { start, stop } = servers;
afterEach(() => servers.stopAll());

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

  it('asks its process to collect garbage for MEMORY PURGE', async () => {
    let collections = 0;
    const process = { ...realProcess, collectGarbage: () => void collections++ };
    const { ask } = await start({ environment: { process } });
    expect((await ask('MEMORY PURGE')).received).toBe('+OK\r\n');
    expect(collections).toBe(1);
  });

  it('takes randomness and the figures of its process from it', async () => {
    const random = { ...realRandomness, bytes: (length: number) => Buffer.alloc(length, 0xab) };
    const process = { ...realProcess, pid: 77, machineMemoryBytes: () => 4096 };
    const { ask } = await start({ environment: { random, process } });
    expect((await ask('ACL GENPASS 16')).received).toBe('$4\r\nabab\r\n');
    expect((await ask('INFO')).received).toMatch(/process_id:77\r.*total_system_memory:4096\r/s);
  });
});

describe('Servers in one process', () => {
  it('share neither data, nor settings, nor statistics', async () => {
    const one = await start();
    const other = await start();
    await one.ask('SET k v');
    await one.ask('CONFIG SET requirepass secret');
    expect((await one.ask('GET k')).received).toMatch(/^-NOAUTH/);
    await stop(one.server);
    expect((await other.ask('GET k')).received).toBe('$-1\r\n');
    expect((await other.ask('INFO commandstats')).received).not.toContain('cmdstat_set');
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
