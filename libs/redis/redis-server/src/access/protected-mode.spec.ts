import { afterEach, describe, expect, it } from '@jest/globals';
import { realProcess } from '../environment/process-view.ts';
import { MemoryServer } from '../testing/memory-server.ts';
import { isOwnMachine } from './access-control.ts';

describe('protected mode', () => {
  let server: MemoryServer;
  afterEach(() => server.stop());

  it('admits only its own machine while there is no password', async () => {
    server = await MemoryServer.start({ settings: { protectedMode: true } });
    const { access } = server.redis.context;
    expect(access.admits('127.0.0.1')).toBe(true);
    expect(access.admits('192.0.2.1')).toBe(false);
    expect(access.admits(undefined)).toBe(false);
    const client = await server.connect();
    await client.command('CONFIG', 'SET', 'requirepass', 'secret');
    expect(access.admits('192.0.2.1')).toBe(true);
    await client.command('CONFIG', 'SET', 'requirepass', '');
    await client.close();
    expect(access.admits('192.0.2.1')).toBe(false);
    server.settings.protectedMode = false;
    expect(access.admits('192.0.2.1')).toBe(true);
  });

  it('tells others what to do', async () => {
    server = await MemoryServer.start({ settings: { protectedMode: true } });
    server.redis.context.access.admits = () => false;
    const client = await server.connect();
    expect(await client.receive()).toEqual({
      type: 'error',
      line: expect.stringMatching(/^DENIED .*KIWI_REQUIREPASS=.*--protected-mode=no/),
    });
    await client.close();
  });
});

describe('isOwnMachine', () => {
  it.each(['127.0.0.1', '127.8.9.10', '::1', '::ffff:127.0.0.1'])('is true for %s', (address) => {
    expect(isOwnMachine(address, realProcess)).toBe(true);
  });

  it.each(['192.0.2.1', '2001:db8::1', '::ffff:192.0.2.1', '127.0.0.1.example', undefined])(
    'is false for %s',
    (address) => {
      expect(isOwnMachine(address, realProcess)).toBe(false);
    },
  );
});
