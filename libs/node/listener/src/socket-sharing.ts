// Node.js starts to read a `net.Socket` as soon as a process receives it, and closes it in the
// sender. It does neither with the bare handle, so two processes can take turns at one socket.
import { Socket } from 'node:net';
import type { ClientSocket } from '@kiwi/redis-server';
import { canPassSockets, handleOf, socketOf } from './io-threads/descriptors.ts';

/** Shares the system's sockets between the processes of a machine. */
export const systemSocketSharing = {
  suspend(socket: ClientSocket): object | null {
    const isPlain = socket instanceof Socket && !('encrypted' in socket) && !socket.destroyed;
    if (!canPassSockets || !isPlain || socket.readableLength > 0) return null;
    // This stops the reading at once only if the socket reads into the shared buffer.
    const handle = handleOf(socket.pause());
    return handle.reading ? null : handle;
  },

  open(handle: object): ClientSocket {
    return socketOf(handle, { pauseOnCreate: true });
  },

  discard(handle: object): void {
    (handle as { close(): void }).close();
  },
};
