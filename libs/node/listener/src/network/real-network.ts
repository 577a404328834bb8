import { chmod, stat, unlink } from 'node:fs/promises';
import { createServer } from 'node:net';
import type { ListenOptions, Socket } from 'node:net';
import { systemNames } from '@kiwi/kernel/names';
import { systemGrpc } from '@kiwi/raft-transport';
import { connectSocket } from '@kiwi/redis-client';
import { backlog } from './backlog.ts';
import type { ListenPlace, Network, OpenPort } from './network.ts';

/** The sockets of this machine. */
export const realNetwork: Network = {
  listen,
  connect: connectSocket,
  grpc: systemGrpc,
  names: systemNames,
};

async function listen(place: ListenPlace, accept: (socket: Socket) => void): Promise<OpenPort> {
  if (!('path' in place)) return listenAt(place, accept);
  const { path, mode } = place;
  const found = await stat(path).catch(() => null);
  if (found?.isSocket() === true) await unlink(path);
  const opened = await listenAt({ path }, accept);
  await chmod(path, mode);
  return opened;
}

async function listenAt(place: ListenOptions, accept: (socket: Socket) => void): Promise<OpenPort> {
  // Half-open sockets are allowed, so that a client that has ended its side still gets its replies.
  const server = createServer({ allowHalfOpen: true }, accept);
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject).listen({ ...place, backlog }, resolve);
  });
  // A later error means that one connection could not be accepted. Its client gets an error.
  server.on('error', () => undefined);
  const address = server.address();
  return {
    port: typeof address === 'object' && address !== null ? address.port : 0,
    server,
    close: () => new Promise((resolve) => server.close(() => resolve())),
  };
}
