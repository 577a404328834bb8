import { connect as connectPlain } from 'node:net';
import type { Socket } from 'node:net';
import { connect as connectEncrypted } from 'node:tls';
import { transferError } from '@kiwi/kernel';
import { tlsOptions } from './server-address.ts';
import type { ServerAddress } from './server-address.ts';

/** Connects to a server, with TLS if the address says so. */
export async function openSocket(address: ServerAddress): Promise<Socket> {
  const { host, port, isEncrypted } = address;
  const socket = isEncrypted
    ? connectEncrypted({ host, port, ...tlsOptions(address) })
    : connectPlain({ host, port });
  socket.setNoDelay(true);
  await new Promise<void>((resolve, reject) => {
    socket.once(isEncrypted ? 'secureConnect' : 'connect', resolve);
    socket.once('error', (error) =>
      reject(transferError(`Cannot connect to ${host}:${port}: ${error.message}`, error)),
    );
  });
  return socket;
}
