import { expect, it } from '@jest/globals';
import { DetachedServer } from './detached-server.ts';

it('kills a server that ignores SIGTERM', async () => {
  const code = "process.on('SIGTERM', () => {}); console.log('ready'); setTimeout(() => {}, 6e5)";
  const server = new DetachedServer(0, { program: process.execPath, args: ['-e', code] });
  server.launch();
  expect(await new Promise((resolve) => (server.onLine = resolve))).toBe('ready');
  await server.stop(10);
  expect(server.endedBy).toBe('SIGKILL');
});

it('names a program that is missing, and does not wait for its end', async () => {
  const server = new DetachedServer(0, { program: 'no-such-server', args: [] });
  server.launch();
  await server.kill();
  expect(() => server.requireRunning()).toThrow('no-such-server');
});
