import type { Timers } from '@kiwi/kernel';
import type { ClientSocket } from '@kiwi/redis-server';

const request = 'HEAD /readyz HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n';

/** Sends a probe over a dialed socket. Resolves to whether it has got 200 in time. */
export function isReadyOverHttp(
  socket: ClientSocket,
  clock: Timers,
  timeoutMs: number,
): Promise<boolean> {
  return new Promise((resolve) => {
    const cancel = clock.schedule(timeoutMs, () => socket.destroy());
    let response = '';
    socket.once('connect', () => socket.write(request));
    socket.on('data', (bytes: Buffer) => {
      response += bytes.toString('latin1');
      if (response.includes('\n')) socket.destroy();
    });
    socket.on('error', () => socket.destroy());
    socket.on('close', () => {
      cancel();
      resolve(response.startsWith('HTTP/1.1 200 '));
    });
  });
}
