import type { Timers } from '@kiwi/kernel';
import type { ClientSocket, ConnectionHandler } from '@kiwi/redis-server';

/** How long the other side has to read the reason. */
const lingerMs = 1_000;

/** Ends a connection whose protocol a port does not serve. gRPC has no place for a reason. */
export const refuseGrpc: ConnectionHandler<ClientSocket> = (socket) => void socket.destroy();

export function refuseResp(clock: Timers, message: string): ConnectionHandler<ClientSocket> {
  return (socket) => end(clock, socket, `-ERR ${message}\r\n`);
}

export function refuseHttp(clock: Timers, message: string): ConnectionHandler<ClientSocket> {
  const body = `${JSON.stringify({ error: { code: 'misdirected', message } }, null, 2)}\n`;
  const head =
    'HTTP/1.1 421 Misdirected Request\r\nContent-Type: application/json; charset=utf-8\r\n' +
    `Content-Length: ${Buffer.byteLength(body)}\r\nConnection: close\r\n\r\n`;
  return (socket) => end(clock, socket, head + body);
}

function end(clock: Timers, socket: ClientSocket, text: string): void {
  socket.on('error', () => socket.destroy());
  socket.end(text);
  // Unread input would keep the connection open.
  socket.resume();
  socket.once(
    'close',
    clock.schedule(lingerMs, () => socket.destroy()),
  );
}
