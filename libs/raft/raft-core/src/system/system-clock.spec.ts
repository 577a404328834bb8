import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import type { AddressInfo } from 'node:net';
import { describe, expect, it } from '@jest/globals';
import { systemClock } from './system-clock.ts';

function pause(ms: number): void {
  const end = performance.now() + ms;
  while (performance.now() < end);
}

describe('The system clock', () => {
  it('reads what arrived during a pause of the process before it runs late timers', async () => {
    const server = createServer((socket) => socket.pipe(socket)).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const client = connect((server.address() as AddressInfo).port, '127.0.0.1');
    const [socket] = await once(server, 'connection');
    await once(client, 'connect');
    const events: string[] = [];
    client.on('data', () => events.push('message'));
    socket.write('heartbeat');
    const timeOut = new Promise<void>((resolve) => {
      systemClock.schedule(10, () => {
        events.push('time-out');
        resolve();
      });
    });
    pause(100);
    await timeOut;
    expect(events).toEqual(['message', 'time-out']);
    client.destroy();
    server.close();
  });

  it('does not run a late timer that is cancelled meanwhile', async () => {
    let hasRun = false;
    const cancel = systemClock.schedule(5, () => (hasRun = true));
    setTimeout(cancel, 5);
    pause(50);
    await new Promise((resolve) => setTimeout(resolve, 10));
    expect(hasRun).toBe(false);
  });
});
